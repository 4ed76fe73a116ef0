"""Uploads: file type detection, file naming, virus scanning, storage and previews."""
