"""What the four case workflows share. Begin with `case_workflow.py`."""
