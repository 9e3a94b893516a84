// Prints a direct chat as `terminalchat` does, with any release's /client.js. It also opens all
// other chats of its user, and ends at the first error.
//
// usage: PASSWORD=... node reader.mjs LIBRARY URL NAME PARTNER PARTNER_ID

const [library, url, name, partner, partnerID] = process.argv.slice(2);
const { connect } = await import(library);
const client = await connect({ url, name, password: process.env.PASSWORD, storage: null });

function fail(problem) {
  console.log(problem);
  process.exit(1);
}

/** Resolves when `isReached` holds. `subscribe` says when to look again. */
function until(subscribe, isReached) {
  return new Promise((resolve) => {
    subscribe(() => isReached() && resolve());
    if (isReached()) resolve();
  });
}

const timelines = new Map();

async function open(chat) {
  if (!timelines.has(chat)) timelines.set(chat, client.open(chat));
  const timeline = timelines.get(chat);
  const isLoaded = () => (timeline.error ? fail(timeline.error) : timeline.isLoaded);
  await until((look) => timeline.onChange(look), isLoaded);
  return timeline;
}

const openAll = () => Promise.all(client.chats.list().map((row) => open(row.chat)));

client.on("error", fail);
await until((look) => client.on("chats", look), () => client.chats.isLoaded);
client.on("status", (isOnline) => isOnline || fail("the connection ended"));
client.on("chats", openAll);
await openAll();

const direct = await open(await client.chats.openDirect(partnerID));
let printedSeq = 0;

function print() {
  for (const { seq, kind, from, text } of direct.entries) {
    if (seq <= printedSeq || kind !== "message" || from !== partnerID || !text) continue;
    console.log(`${partner}: ${text}`);
    printedSeq = seq;
  }
}

direct.onChange(print);
print();
console.log("* chatting");
