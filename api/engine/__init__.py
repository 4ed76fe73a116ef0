"""The API's side of Temporal, and all that brings workflows and register together again.

``sender`` takes an act to its workflow, ``starts`` begins workflows, and ``absences`` tells Temporal's
faults apart. ``repairs`` finds and mends what the engine has lost, also for an act that was not done;
``forgotten`` looks for acts that stand in the book alone (docs/architecture.md, “Why two truths”).
"""
