"""Suy Tôn's domain rules, adapters, command line and client."""

from suyton import moved_modules

moved_modules.install_moved_module_finder()
