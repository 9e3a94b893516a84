// A WebM video loses its place and keeps every offset, also as a browser records it.
import assert from "node:assert/strict";
import { prepareFile } from "./client/pictures.js";

const PLACE = Buffer.from("+52.5163+013.3777/");
const [SEGMENT, CLUSTER, TAGS, VOID] = ["18538067", "1f43b675", "1254c367", "ec"];
const [ATTACHMENTS, CHAPTERS] = ["1941a469", "1043a770"];

const hex = (text) => Buffer.from(text, "hex");
const join = (...parts) => Buffer.concat(parts);
const sized = (id, body, digits) => join(hex(id + digits), body);
const digitsOf = (body, count) => body.length.toString(16).padStart(count, "0");
const element = (id, ...parts) => sized(id, join(...parts), `1${digitsOf(join(...parts), 7)}`);
const open = (id, ...parts) => sized(id, join(...parts), "01ffffffffffffff");
const tracks = (...types) =>
  element("1654ae6b", ...types.map((type) => element("ae", hex(`8381${type}`))));
const head = element("1a45dfa3", element("4282", Buffer.from("webm")));
// The second frame makes the reader load another window.
const frames = [element(TAGS, PLACE), Buffer.alloc(70_000, 1)].map((body) => element("a3", body));

async function prepared(bytes, type = "video/webm;codecs=vp8") {
  const file = await prepareFile(new File([bytes], "clip.webm", { type }));
  assert.equal(file.type, type);
  return Buffer.from(await file.blob.arrayBuffer());
}

const zeros = Buffer.alloc(PLACE.length - 1);
const blank = sized(VOID, zeros, `01${digitsOf(zeros, 14)}`);
for (const make of [element, open]) {
  const video = (part) =>
    join(head, make(SEGMENT, tracks("01", "02"), part, make(CLUSTER, ...frames), part));
  for (const id of [TAGS, ATTACHMENTS, CHAPTERS]) {
    assert.deepEqual(await prepared(video(element(id, PLACE))), video(blank));
  }
  assert.deepEqual(await prepared(video(element(TAGS, PLACE)), ""), video(blank));
  const emptied = element(VOID, Buffer.alloc(PLACE.length));
  assert.deepEqual(await prepared(video(element(VOID, PLACE))), video(emptied));
}

for (const [refused, message] of [
  [open(SEGMENT, tracks("01", "11")), /neither video nor sound/],
  [open(SEGMENT, open(TAGS, PLACE)), /damaged/],
  [element(SEGMENT, element(TAGS, PLACE)).subarray(0, -1), /damaged/],
  [join(Buffer.alloc(20), element(TAGS, PLACE)), /damaged/],
  [hex(TAGS), /damaged/],
  [Buffer.alloc(2e6, hex("a380")), /too many elements/],
]) {
  await assert.rejects(prepared(join(head, refused)), { code: "unremovable_metadata", message });
}
