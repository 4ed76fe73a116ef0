"""The names of the environment variables that the service reads."""

from dataclasses import fields

from suyton.settings import Settings, to_env_var_name

SETTINGS = {to_env_var_name(setting.name) for setting in fields(Settings)}
