"""Nobody approves words, prizes or warnings that their account was not shown, even with the plainest request."""

import pytest

pytestmark = pytest.mark.slow
