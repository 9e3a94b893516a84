// Unsent messages after a refused token, with a stand-in for IndexedDB and for the node.
import assert from "node:assert/strict";
import { beforeEach, test } from "node:test";
import { Account } from "./client/account.js";
import { Outbox } from "./client/outbox.js";
import { openStore } from "./client/store.js";

let rows, connections, accounts;

const range = (lower, upper) => ({ includes: (key) => key >= lower && key <= upper });
globalThis.IDBKeyRange = {
  bound: range,
  lowerBound: (lower) => range(lower, "\uffff"),
  upperBound: (upper) => range("", upper),
};

/** Does the work at once, and reports its result later. */
function requestFor(result, transaction) {
  const request = { result: structuredClone(result), transaction, addEventListener() {} };
  queueMicrotask(() => request.onsuccess?.({ target: request }));
  return request;
}

function beginTransaction() {
  const transaction = { commit() {}, objectStore: () => values };
  const keys = (wanted) =>
    [...rows.keys()].filter((key) => (wanted.length ? key === wanted : wanted.includes(key)));
  const values = {
    transaction,
    get: (key) => requestFor(rows.get(key), transaction),
    getAll: (wanted) => requestFor(keys(wanted).map(rows.get, rows), transaction),
    getAllKeys: (wanted) => requestFor(keys(wanted), transaction),
    put: (value, key) => rows.set(key, structuredClone(value)),
    delete: (wanted) => keys(wanted).forEach((key) => rows.delete(key)),
    clear: () => rows.clear(),
  };
  setImmediate(() => transaction.oncomplete?.());
  return transaction;
}

globalThis.indexedDB = {
  open() {
    const database = { transaction: beginTransaction, close: () => connections.delete(database) };
    connections.add(database);
    return Object.assign(requestFor(), { result: database });
  },
  deleteDatabase() {
    for (const database of connections) database.onversionchange();
    rows.clear();
    return requestFor();
  },
};

// A token is its account's name.
globalThis.fetch = async (url, { body, headers }) => {
  const isLogIn = url.endsWith("/v1/sessions");
  const given = isLogIn ? JSON.parse(body).name : headers.Authorization.split(" ")[1];
  const own = accounts.find(({ name, email }) => given === name || given === email);
  return Response.json(isLogIn ? { user: own.user, device: "1", token: own.name } : own);
};

beforeEach(() => {
  [rows, connections] = [new Map(), new Set()];
  accounts = [
    { user: "1", name: "anna", email: "anna@mail.example" },
    { user: "2", name: "ben" },
  ];
});

async function logIn(credentials) {
  const store = await openStore("chat");
  const account = new Account({ urls: ["http://127.0.0.1:1"], store, cookie: false });
  await account.logIn(credentials);
  store.user = account.user;
  return store;
}

const write = (store, text) => {
  const key = `outbox/${text}`;
  return store.put(key, { key, chat: "7", time: 1, content: { text } });
};

async function refuseAnnasToken() {
  const store = await logIn({ name: "anna" });
  await write(store, "Kept");
  await store.put("file/1", "bytes");
  await store.put("chats", { cursor: "c" });
  await store.put("history/7", "read");
  await store.keepUnsent();
  store.close();
}

/** Resolves to the outbox, and to the texts that it sends, once it has sent or held one. */
async function drain(store, page) {
  const sent = [];
  let settle;
  const settled = new Promise((resolve) => (settle = resolve));
  const events = {
    on() {},
    onSession() {},
    background: (work) => work,
    emit: (name) => (name === "sent" || outbox.list()[0]?.error) && settle(),
  };
  const link = {
    isHolder: true,
    isOnline: true,
    session: { clockOffset: 0, limits: { message_bytes: 1000 } },
    broadcast() {},
    request: async ({ text }) => ({ seq: sent.push(text) }),
  };
  const outbox = new Outbox({ store, events, link, server: { request: async () => page } });
  await outbox.restore();
  await settled;
  return { outbox, sent };
}

test("a refused token leaves only the unsent messages and their files", async () => {
  await refuseAnnasToken();
  assert.deepEqual([...rows.keys()].sort(), ["file/1", "kept", "outbox/Kept"]);
});

for (const name of ["anna", "anna@mail.example"]) {
  test(`their writer sends them after a log-in as ${name}`, async () => {
    await refuseAnnasToken();
    const { sent } = await drain(await logIn({ name }), {});
    assert.deepEqual(sent, ["Kept"]);
  });
}

test("they wait if the cluster has lost data", async () => {
  await refuseAnnasToken();
  const { outbox, sent } = await drain(await logIn({ name: "anna" }), { reset: true });
  assert.deepEqual([sent, outbox.list()[0].error.code], [[], "version_conflict"]);
});

test("a new message follows the stored ones, even if the clock has gone back", async () => {
  const store = await logIn({ name: "anna" });
  const time = Date.now() + 3_600_000;
  await store.put("outbox/1", { key: "outbox/1", chat: "7", time, content: { text: "First" } });
  const events = { on() {}, onSession() {}, background() {}, emit() {} };
  const outbox = new Outbox({ store, events, link: { broadcast() {} } });
  const texts = (chat) => outbox.list(chat).map(({ content }) => content.text);
  await outbox.restore();
  const elsewhere = await outbox.add("8", { text: "Elsewhere" });
  await outbox.add("7", { text: "Second" });
  assert.deepEqual(texts(), ["First", "Elsewhere", "Second"]);
  await outbox.discard(elsewhere);
  assert.deepEqual([texts("7"), texts("8")], [["First", "Second"], []]);
});

for (const [who, user] of Object.entries({ "another user": "2", "a new owner of the id": "1" })) {
  for (const way of ["name", "key"]) {
    test(`${who} finds none of them, with a ${way}`, async () => {
      await refuseAnnasToken();
      accounts = [{ user, name: "cleo" }];
      await logIn({ [way]: "cleo" });
      assert.deepEqual([...rows.keys()], way === "name" ? ["account"] : []);
    });
  }
}

test("a late tab writes nothing into the next user's outbox", async () => {
  const late = await logIn({ name: "anna" });
  await refuseAnnasToken();
  await logIn({ name: "ben" });
  await write(late, "Late");
  assert.deepEqual([...rows.keys()], ["account"]);
});

test("a late tab does not take the next user's messages for its own", async () => {
  const late = await logIn({ name: "anna" });
  await (await logIn({ name: "anna" })).keepUnsent();
  await write(await logIn({ name: "ben" }), "Of Ben");
  await late.keepUnsent();
  assert.deepEqual([...rows.keys()], ["account", "outbox/Of Ben"]);
});
