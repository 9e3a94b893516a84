// A video loses its place and keeps every offset, whatever sizes its boxes claim.
import assert from "node:assert/strict";
import { prepareFile } from "./client/pictures.js";

const PLACE = Buffer.from("+52.5163+013.3777/");
const BLANK = Buffer.alloc(PLACE.length);

function header(size, type) {
  const bytes = Buffer.alloc(8, type, "latin1");
  bytes.writeUInt32BE(size);
  return bytes;
}

function longHeader(size, type) {
  const bytes = Buffer.alloc(8);
  bytes.writeBigUInt64BE(BigInt(size));
  return Buffer.concat([header(1, type), bytes]);
}

const join = (...parts) => Buffer.concat(parts);
const box = (type, ...parts) => join(header(8 + join(...parts).length, type), ...parts);
const longBox = (type, body) => join(longHeader(16 + body.length, type), body);
const frames = box("mdat", box("udta", Buffer.from("frames that look like a box")));

async function prepared(bytes, type = "video/mp4") {
  const file = await prepareFile(new Blob([bytes], { type }));
  assert.equal(file.type, type);
  return Buffer.from(await file.blob.arrayBuffer());
}

for (const make of [box, longBox]) {
  const video = (type, body) => {
    const track = make("trak", join(box("tkhd"), make(type, body), Buffer.alloc(4)));
    return join(box("ftyp"), make(type, body), frames, make("moov", join(track, make(type, body))));
  };
  for (const type of ["udta", "meta", "uuid", "free", "skip"]) {
    assert.deepEqual(await prepared(video(type, PLACE)), video("free", BLANK));
  }
  assert.deepEqual(await prepared(video("udta", PLACE), "video/quicktime"), video("free", BLANK));
  assert.deepEqual(await prepared(video("udta", PLACE), "video/webm"), video("udta", PLACE));
}

// A box of size 0 reaches to the end of the file.
const open = (type, body) => join(frames, header(0, type), body);
assert.deepEqual(await prepared(open("uuid", PLACE)), open("free", BLANK));
const movie = (type, body) => open("moov", box(type, body));
assert.deepEqual(await prepared(movie("udta", PLACE)), movie("free", BLANK));
assert.deepEqual(await prepared(open("mdat", PLACE)), open("mdat", PLACE));

const large = Buffer.alloc(2_500_000, PLACE);
assert.ok((await prepared(box("uuid", large))).equals(box("free", Buffer.alloc(large.length))));

for (const broken of [
  join(header(7, "udta"), PLACE),
  join(header(2 ** 32 - 1, "mdat"), PLACE),
  join(header(1, "udta"), Buffer.alloc(4)),
  ...[0, 15, 2 ** 32 + 34, 2n ** 64n - 1n].map((size) => join(longHeader(size, "udta"), PLACE)),
  box("moov", header(0, "mvhd"), box("udta", PLACE)),
  join(box("moov", header(16, "trak")), frames),
  Buffer.alloc(8 * 50_001, box("moof")),
]) {
  await assert.rejects(prepared(broken), { code: "unreadable" });
}

// Of a video of 3 GiB, only the headers are read.
const mebibyte = new Blob([Buffer.alloc(1 << 20)]);
const size = 3 * 2 ** 30;
const parts = [longHeader(16 + size, "mdat"), ...Array(3072).fill(mebibyte), box("udta", PLACE)];
const { blob } = await prepareFile(new Blob(parts, { type: "video/mp4" }));
assert.ok(process.memoryUsage().rss < 2 ** 30);
const rest = await blob.slice(blob.size - 8 - PLACE.length).arrayBuffer();
assert.deepEqual([blob.size, Buffer.from(rest)], [size + 42, box("free", BLANK)]);
