"""Suy Tôn's domain rules, adapters, command line and client."""

from suyton import compatibility

compatibility.install_moved_module_finder()
