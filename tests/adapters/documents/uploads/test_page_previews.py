"""Uploads are previewed as images."""

from io import BytesIO

from PIL import Image

from suyton.adapters.documents.store import FolderStore
from suyton.adapters.documents.uploads.previews import PagePreviews


def test_a_photo_of_200_megapixels_is_shown_smaller(tmp_path):
    photo, store = BytesIO(), FolderStore(tmp_path)
    Image.new("L", (16_320, 12_240), 100).save(photo, "JPEG")
    photo.seek(0)
    stored = store.put(photo, "image/jpeg", "anh.jpg", "evidence")
    with Image.open(BytesIO(PagePreviews(store).picture(stored.sha256, 1))) as preview:
        assert preview.width < 2400
        assert preview.convert("L").getpixel((50, 50)) == 100
