"""Photos as a phone takes them, written and read by Pillow."""

import contextlib
import functools
import http.client
import io
import random

from PIL import ExifTags, Image, ImageChops

CAMERA = b"Camera of Anna"


@functools.cache
def photo(size=(4000, 3000), kind="jpeg", orientation=1):
    """Has fine and coarse detail, a position, and the camera's name in Exif and XMP."""

    def noise(grain):
        small = (size[0] // grain + 1, size[1] // grain + 1)
        content = random.Random(grain).randbytes(small[0] * small[1] * 3)
        return Image.frombytes("RGB", small, content).resize(size, Image.Resampling.BILINEAR)

    exif = Image.Exif()
    exif[ExifTags.Base.Make] = CAMERA.decode()
    exif[ExifTags.Base.Orientation] = orientation
    exif[ExifTags.IFD.GPSInfo] = {1: "N", 2: (59.0, 19.0, 46.0), 3: "E", 4: (18.0, 4.0, 7.0)}
    content = io.BytesIO()
    picture = ImageChops.blend(noise(700), noise(6), 0.25)
    picture.save(content, kind, exif=exif, xmp=CAMERA, quality=92)
    return {"name": f"pier.{kind}", "mimeType": f"image/{kind}", "buffer": content.getvalue()}


def facts_of(content):
    """The size of the decoded picture, and whether it tells its position or camera."""
    picture = Image.open(io.BytesIO(content))
    picture.load()
    return picture.size, bool(picture.getexif().get_ifd(ExifTags.IFD.GPSInfo)) or CAMERA in content


def download(user, attachment):
    """The bytes as the cluster stores them."""
    address = next(node.address for node in user.cluster.nodes if node.process)
    with contextlib.closing(http.client.HTTPConnection(*address)) as connection:
        return user.exchange(connection, "GET", f"/v1/attachments/{attachment}", None).read()


def with_palette(screenshot):
    picture, content = Image.open(io.BytesIO(screenshot)).convert("RGB"), io.BytesIO()
    reduced = picture.quantize(method=Image.Quantize.MAXCOVERAGE, kmeans=3)
    reduced.save(content, "png", optimize=True)
    return content.getvalue()
