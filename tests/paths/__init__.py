"""Every path that a case can take, each written once.

A path is a coroutine here that takes only an office and returns nothing: it plays on a real server and asserts its own
outcome. The workflow tests run it. The replay recorder runs it too and stores the histories under its name, so that no
path is tested without being replayed.
"""


def over_time(path):
    """Hours or days pass on this path: it is played where time is skipped."""
    path.is_over_time = True
    return path
