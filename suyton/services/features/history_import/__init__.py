"""The acts and workflows of an import of earlier awards. `suyton.imports` reads its spreadsheet."""
