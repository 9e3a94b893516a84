"""Screenshots, logos and sounds, and messages that have them."""

import contextlib
import functools
import http.client
import io
import random
import wave

from PIL import Image, ImageDraw

# Counts the notes of the sound for a message that have played to their end.
NOTE_TONES = """void (self.tones = 0, self.OscillatorNode = class extends OscillatorNode {
    listener = this.addEventListener("ended", () => { self.tones += 1 });
})"""
# Keeps how far any sound has played. A short one could end between two looks at the page.
NOTE_PLAYED = """void (Audio.prototype.play = function () {
    this.addEventListener("timeupdate", () => {
        self.playedSeconds = Math.max(self.playedSeconds ?? 0, this.currentTime);
    });
    return HTMLMediaElement.prototype.play.call(this);
})"""


def picture_file(picture, name, **options):
    content, kind = io.BytesIO(), name.split(".")[-1]
    picture.save(content, kind, **options)
    return {"name": name, "mimeType": f"image/{kind}", "buffer": content.getvalue()}


@functools.cache
def long_screenshot():
    picture = Image.new("L", (1170, 9000), "white")
    for line in range(100):
        text = f"{line + 1}. The ferry leaves from pier {line % 7 + 1} in any weather"
        ImageDraw.Draw(picture).text((40, 20 + 90 * line), text, fill="black", font_size=48)
    return picture_file(picture, "timetable.png")


@functools.cache
def transparent_logo(kind="png"):
    """White letters, and noise that makes it too large for a thumbnail."""
    picture = Image.new("RGBA", (1000, 600))
    noise = Image.frombytes("RGB", (200, 50), random.Random(1).randbytes(30_000))
    picture.paste(noise.resize((800, 220)), (100, 330))
    ImageDraw.Draw(picture).text((100, 40), "Harbour", fill="white", font_size=210)
    return picture_file(picture, f"logo.{kind}", lossless=True)


def voice_note(seconds):
    content = io.BytesIO()
    with wave.open(content, "wb") as sound:
        sound.setparams((1, 1, 8000, 0, "NONE", ""))
        sound.writeframes(b"\x80" * 8000 * seconds)
    return {"name": "voice.wav", "mimeType": "audio/wav", "buffer": content.getvalue()}


def upload(user, file):
    """Uploads a file of up to 2 MiB. Returns its id, and the facts that a message has of it."""
    facts = {"name": file["name"], "type": file["mimeType"], "size": len(file["buffer"])}
    attachment = user.call("POST", "/v1/attachments", facts)["attachment"]
    address = next(node.address for node in user.cluster.nodes if node.process)
    with contextlib.closing(http.client.HTTPConnection(*address)) as connection:
        headers = {"Authorization": f"Bearer {user.token}"}
        connection.request("PUT", f"/v1/attachments/{attachment}?offset=0", file["buffer"], headers)
        answer = connection.getresponse()
        assert answer.status == 200, answer.read()
    return attachment, facts


def send_file(user, chat, file, **description):
    """Sends a file as another app would. Returns the message's `seq`."""
    attachment, facts = upload(user, file)
    return user.send(chat, "", attachments=[attachment], data={"files": [facts | description]})
