// A HEIC photo that cannot be decoded loses its place, and keeps its pixels and every offset.
import assert from "node:assert/strict";
import { prepareFile } from "./client/pictures.js";

const PLACE = Buffer.from("+52.5163+013.3777/");
const BLANK = Buffer.alloc(PLACE.length);
const PIXELS = Buffer.from("pixels");

const join = (...parts) => Buffer.concat(parts.map((part) => Buffer.from(part)));
const number = (value, count) => Buffer.from(value.toString(16).padStart(2 * count, "0"), "hex");
const box = (type, ...parts) => join(number(8 + join(...parts).length, 4), type, ...parts);
const full = (type, version, ...parts) => box(type, [version, 0, 0, 0], ...parts);

/** The pixels are item 1, and the metadata is item 2. */
function photo({ type, body, version = 1, method = 0, length = body.length, trailer = [] }) {
  const idBytes = version < 2 ? 2 : 4;
  const head = box("ftyp", "heic");
  const entry = (id, kind) => full("infe", idBytes / 2 + 1, number(id, idBytes), [0, 0], kind, [0]);
  const location = (id, how, offset, size) => join(
    number(id, idBytes), version > 0 ? number(how, 2) : [], number(0, 2),
    number(how === 1 ? 0 : head.length, 4), number(1, 2), number(offset, 4), number(size, 4),
  );
  const [inFile, inMeta] = method === 1 ? [[], body] : [body, []];
  const locations = [
    location(1, 0, 8, PIXELS.length),
    location(2, method, method === 1 ? 0 : 8 + PIXELS.length, length),
  ];
  const meta = full(
    "meta", 0,
    full("iinf", 0, number(2, 2), entry(1, "hvc1"), entry(2, type)),
    full("iloc", version, [0x44, 0x40], number(2, idBytes), ...locations),
    box("iprp", box("ipco", full("ispe", 0, number(40, 4), number(30, 4)))),
    box("idat", inMeta),
  );
  return join(head, box("mdat", PIXELS, inFile), meta, trailer);
}

async function prepared(bytes, type = "image/heic") {
  const file = await prepareFile(new File([bytes], "IMG_0001.HEIC", { type }));
  assert.equal(file.type, "application/octet-stream");
  return Buffer.from(await file.blob.arrayBuffer());
}

const clean = { type: "free", body: BLANK };
const exif = { type: "Exif", body: PLACE };
for (const layout of [{ version: 0 }, { version: 1 }, { version: 2 }, { method: 1 }]) {
  for (const type of ["Exif", "mime"]) {
    const result = await prepared(photo({ type, body: PLACE, ...layout }));
    assert.deepEqual(result, photo({ ...clean, ...layout }));
  }
}
const twoPictures = photo({ type: "hvc1", body: PIXELS });
assert.deepEqual(await prepared(twoPictures), twoPictures);

const moving = await prepared(photo({ ...exif, trailer: box("mpvd", PLACE) }));
assert.deepEqual(moving, photo({ ...clean, trailer: box("free", BLANK) }));

// A browser gives no type if its system does not know the ending.
assert.deepEqual(await prepared(photo(exif), ""), photo(clean));

for (const broken of [
  photo({ ...exif, method: 2 }),
  photo({ ...exif, length: 0 }),
  photo({ ...exif, length: 2 ** 32 - 1 }),
  photo({ ...exif, trailer: box("moov", box("udta", PLACE)) }),
  photo(exif).subarray(0, -1),
]) {
  await assert.rejects(prepared(broken), { code: "unremovable_metadata" });
}
