"""Every way that a case can go, each told once.

A path is a coroutine here that takes an office alone and gives nothing back: it plays on a real server
and asserts its own outcome. The workflow tests run it; the replay recorder runs it too and keeps the
histories under its name, so that no path is tested without being replayed.
"""


def over_time(path):
    """Hours or days pass on this path: it is played where time is skipped."""
    path.is_over_time = True
    return path
