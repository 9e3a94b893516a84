// One device of the JavaScript library. `drivers.py` describes the commands.
import { createInterface } from "node:readline";

const { WebSocket: RealSocket, fetch: realFetch } = globalThis;
const [timelines, sockets, problems] = [new Map(), new Set(), []];
let [client, isPaused] = [null, false];

// The library has no pause, so the driver takes its network away.
globalThis.fetch = (...request) =>
  isPaused ? Promise.reject(new TypeError("paused")) : realFetch(...request);
globalThis.WebSocket = class extends RealSocket {
  constructor(...target) {
    if (isPaused) throw new TypeError("paused");
    super(...target);
    sockets.add(this);
  }
};

const { connect } = await import(process.argv[2]);

function timeline(chat) {
  if (!timelines.has(chat)) timelines.set(chat, client.open(chat));
  return timelines.get(chat);
}

function shown(entries) {
  const messages = entries.filter((entry) => entry.kind === "message" && !entry.deleted);
  return messages.map(({ seq, text }) => ({ seq, text }));
}

/** A long message is pushed as a preview, whose whole text an app asks for. */
function wholeEntries(window) {
  return Promise.all(window.entries.map((entry) => (entry.more ? window.entry(entry.seq) : entry)));
}

const commands = {
  async log_in({ urls, name, password, ahead = 0 }) {
    const { now } = Date;
    Date.now = () => now() + ahead * 1000;
    client = await connect({ url: urls, name, password, storage: null });
    client.on("error", (error) => problems.push(String(error)));
  },
  async send({ chat, texts }) {
    await Promise.all(texts.map((text) => client.send(chat, text)));
  },
  async edit({ chat, seq, text }) {
    await client.messages.edit({ chat, seq }, text);
  },
  async delete({ chat, seq }) {
    await client.messages.delete({ chat, seq });
  },
  mark: ({ chat, seq }) => client.chats.markRead(chat, seq),
  pause() {
    isPaused = true;
    for (const socket of sockets) socket.close();
  },
  unpause() {
    isPaused = false;
  },
  async view({ chat }) {
    const counts = ({ unread, request = false, declined = false }) => ({ unread, request, declined });
    const connection = client.isOnline ? "online" : "offline";
    return {
      status: client.isClosed ? "logged_out" : connection,
      rows: Object.fromEntries(client.chats.list().map((row) => [row.chat, counts(row)])),
      messages: chat ? shown(await wholeEntries(timeline(chat))) : [],
      unsent: client.outbox.list().map(({ content, error }) => {
        return { text: content.text, refusal: error?.code ?? null };
      }),
      problems,
    };
  },
  /** The window moves while it pages, so this collects what passes through it. */
  async history({ chat }) {
    const window = client.open(chat);
    await window.jump();
    let entries = window.entries;
    while (window.hasOlder && !window.error) {
      await window.loadOlder();
      entries = [...window.entries.filter(({ seq }) => seq < entries[0].seq), ...entries];
    }
    window.close();
    return { messages: shown(entries) };
  },
};

for await (const line of createInterface({ input: process.stdin })) {
  const command = JSON.parse(line);
  try {
    console.log(JSON.stringify((await commands[command.op](command)) ?? {}));
  } catch (error) {
    console.log(JSON.stringify({ error: `${error.code}: ${error.message}` }));
  }
}
await client?.close();
