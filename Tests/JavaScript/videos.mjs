// A video loses its place and keeps every offset, whatever sizes its boxes claim. A picture or a
// video that would keep its place is refused.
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
const media = box("mdia", box("hdlr", Buffer.alloc(8), Buffer.from("vide")));

async function prepared(bytes, type = "video/mp4") {
  const file = await prepareFile(new Blob([bytes], { type }));
  assert.equal(file.type, type);
  return Buffer.from(await file.blob.arrayBuffer());
}

for (const make of [box, longBox]) {
  const video = (type, body) => {
    const track = make("trak", join(media, make(type, body), Buffer.alloc(4)));
    return join(box("ftyp"), make(type, body), frames, make("moov", join(track, make(type, body))));
  };
  for (const type of ["udta", "meta", "uuid", "free", "skip"]) {
    assert.deepEqual(await prepared(video(type, PLACE)), video("free", BLANK));
  }
  assert.deepEqual(await prepared(video("udta", PLACE), "video/quicktime"), video("free", BLANK));
  // The content decides, and not the type.
  assert.deepEqual(await prepared(video("udta", PLACE), "video/webm"), video("free", BLANK));
}

// A box of size 0 reaches to the end of the file.
const start = join(frames, box("moov"));
const open = (type, body) => join(start, header(0, type), body);
assert.deepEqual(await prepared(open("uuid", PLACE)), open("free", BLANK));
const movie = (type, body) => open("moov", box(type, body));
assert.deepEqual(await prepared(movie("udta", PLACE)), movie("free", BLANK));
assert.deepEqual(await prepared(open("mdat", PLACE)), open("mdat", PLACE));

// A camera's own box.
assert.deepEqual(await prepared(open("gps0", PLACE)), open("free", BLANK));

const large = Buffer.alloc(2_500_000, PLACE);
const emptied = join(start, box("free", Buffer.alloc(large.length)));
assert.ok((await prepared(join(start, box("uuid", large)))).equals(emptied));

function track(handler, offsets, table = "stco") {
  const number = (value) => header(value, "\0").subarray(0, 4);
  const high = Buffer.alloc(table === "co64" ? 4 : 0);
  const entries = offsets.map((offset) => join(high, number(offset)));
  const chunks = box(table, number(0), number(offsets.length), ...entries);
  // QuickTime has a second handler, which names the kind of storage.
  const hdlr = (type) => box("hdlr", Buffer.alloc(8), Buffer.from(type));
  return box("trak", box("mdia", hdlr(handler), box("minf", hdlr("alis"), box("stbl", chunks))));
}

// A route lies between the frames and the sound, and at the end. Its first chunk is empty.
const samples = (place) => box("mdat", Buffer.from("frames"), place, Buffer.from("sound"), place);
for (const table of ["stco", "co64"]) {
  const played = join(track("vide", [8], table), track("soun", [32], table));
  for (const handler of ["meta", "camm", "sbtl", "text"]) {
    const route = track(handler, [8, 14, 37], table);
    const blank = box("free", Buffer.alloc(route.length - 8));
    const result = await prepared(join(samples(PLACE), box("moov", played, route)));
    assert.deepEqual(result, join(samples(BLANK), box("moov", played, blank)));
  }
}

const code = "unremovable_metadata";
for (const [refused, message] of [
  [frames, /incomplete/],
  [join(frames, box("moov", box("cmov"))), /cmov/],
  [join(frames, box("moov", box("gps "))), /gps/],
  [join(frames, box("moov", track("meta", [])), box("moof")), /fragmented/],
  [join(frames, box("moov", track("meta", [0]))), /no data at byte 0/],
  [join(frames, box("moov", track("meta", [999]))), /no data at byte 999/],
  [join(frames, box("moov", track("meta", [8], "none"))), /without a table/],
  [Buffer.from("RIFF....AVI LIST"), /no MP4/],
]) {
  await assert.rejects(prepared(refused), { code, message });
}

const tiff = join(Buffer.from("II*\0"), PLACE);
for (const [name, type] of [["a", "image/tiff"], ["a.NEF", ""], ["a.dng", "x/y"], ["a.avi", ""]]) {
  const message = /To send the file unchanged, pass \{blob, name, type\}/;
  await assert.rejects(prepareFile(new File([tiff], name, { type })), { code, message });
}
const huge = new Blob(Array(129).fill(new Blob([Buffer.alloc(1 << 20)])), { type: "image/jpeg" });
await assert.rejects(prepareFile(huge), { code, message: /over 128 MiB/ });
for (const [name, type] of [["a.pdf", "application/pdf"], ["a.svg", "image/svg+xml"]]) {
  const file = new File([PLACE], name, { type });
  assert.equal((await prepareFile(file)).blob, file);
}
const gone = new Blob([], { type: "image/png" });
gone.arrayBuffer = () => Promise.reject(new DOMException("changed", "NotReadableError"));
await assert.rejects(prepareFile(gone), { code: "unreadable" });

for (const broken of [
  join(header(7, "udta"), PLACE),
  join(header(2 ** 32 - 1, "mdat"), PLACE),
  join(header(1, "udta"), Buffer.alloc(4)),
  ...[0, 15, 2 ** 32 + 34, 2n ** 64n - 1n].map((size) => join(longHeader(size, "udta"), PLACE)),
  box("moov", header(0, "mvhd"), box("udta", PLACE)),
  join(box("moov", header(16, "trak")), frames),
  Buffer.alloc(8 * 50_001, box("moof")),
]) {
  await assert.rejects(prepared(join(start, broken)), { code, message: /size|50000 boxes/ });
}

// Of a video of 3 GiB, only the headers are read.
const mebibyte = new Blob([Buffer.alloc(1 << 20)]);
const size = 3 * 2 ** 30;
const last = box("moov", box("udta", PLACE));
const parts = [longHeader(16 + size, "mdat"), ...Array(3072).fill(mebibyte), last];
const { blob } = await prepareFile(new Blob(parts, { type: "video/mp4" }));
assert.ok(process.memoryUsage().rss < 2 ** 30);
const rest = await blob.slice(blob.size - 8 - PLACE.length).arrayBuffer();
assert.deepEqual([blob.size, Buffer.from(rest)], [size + 50, box("free", BLANK)]);
