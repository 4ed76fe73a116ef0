"""Request and response models. Many routes return the domain's own dataclasses instead."""
