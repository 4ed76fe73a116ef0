"""An object that is built on first use is built once, and again only after a failure."""

import time
from concurrent.futures import ThreadPoolExecutor

import pytest

from suyton.adapters.lazy import build_on_first_use


def test_threads_that_arrive_together_share_one_object():
    built = []

    def build():
        built.append("text")
        time.sleep(0.05)
        return built[-1]

    proxy = build_on_first_use(build)
    assert built == []
    with ThreadPoolExecutor(4) as threads:
        assert set(threads.map(lambda _: proxy.upper(), range(4))) == {"TEXT"}
    assert built == ["text"]


def test_a_failed_build_is_tried_again():
    texts = []
    proxy = build_on_first_use(texts.pop)
    with pytest.raises(IndexError):
        proxy.upper()
    texts.append("text")
    assert proxy.upper() == "TEXT"
