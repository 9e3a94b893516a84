// The library in Node.js. test_package.py starts the cluster and runs this file.
import assert from "node:assert/strict";
import { createHmac, randomBytes, randomUUID } from "node:crypto";
import { readFileSync } from "node:fs";
import { afterEach, mock, test } from "node:test";
import { isDeepStrictEqual } from "node:util";
import { connect } from "rookery-client";

const { urls, key, secret } = JSON.parse(process.env.ROOKERY_CLUSTER);
const password = "correct horse";
const timeout = 60_000;
const clients = [];

// As in Node.js 20. So all traffic passes `network`, which a test can replace.
delete globalThis.WebSocket;
const keepAliveFetch = fetch;
// A node limits the requests of each connection, and Node.js shares its connections among all
// clients. Each request therefore gets its own, or a fast machine would exceed that limit. The
// limits for a session's frames and signals still apply.
const realFetch = (url, request) =>
  keepAliveFetch(url, { ...request, headers: { ...request.headers, Connection: "close" } });
let network = realFetch;
globalThis.fetch = (url, request) => network(url, request);

afterEach(async () => {
  network = realFetch;
  mock.reset();
  await Promise.all(clients.splice(0).map((client) => client?.close()));
});

const check = (name, work) => test(name, { timeout }, work);
const numbered = (count) => Array.from({ length: count }, (_, index) => String(index));
const texts = (messages) => messages.map(({ text }) => text);
const unreachable = () => Promise.reject(new TypeError("fetch failed"));
const refusal = (status, code, retry = "no") => Response.json({ code, retry }, { status });
const rateLimit = (after_ms) =>
  Response.json({ code: "rate_limited", retry: "same", after_ms }, { status: 429 });
const next = (client, event, isWanted = () => true) =>
  new Promise((resolve) => client.on(event, (value) => isWanted(value) && resolve(value)));

async function open(options) {
  const client = await connect({ url: urls[0], ...options });
  clients.push(client);
  return client;
}

const person = (options) => open({ name: randomUUID(), password, register: true, ...options });

async function pair() {
  const [anna, ben] = await Promise.all([person(), person({ url: urls[1] })]);
  const chat = await anna.chats.createGroup({ members: [ben.user] });
  await ben.chats.refresh(chat);
  return { anna, ben, chat };
}

function sign(sub, signingKey = secret) {
  const parts = [{ alg: "HS256" }, { sub, exp: Math.floor(Date.now() / 1000) + 600 }];
  const text = parts.map((part) => Buffer.from(JSON.stringify(part)).toString("base64url"));
  const signature = createHmac("sha256", signingKey).update(text.join(".")).digest("base64url");
  return [...text, signature].join(".");
}

async function take(inbox, count) {
  const messages = [];
  while (messages.length < count) messages.push((await inbox.next()).value);
  return messages;
}

/** Replaces each frame that a node sends by the list `change(frame)`. */
function rewriteFrames(change) {
  network = async (url, request) => {
    const response = await realFetch(url, request);
    if (!url.includes("?ack=") || !response.ok) return response;
    const answer = await response.json();
    return Response.json({ ...answer, frames: answer.frames?.flatMap(change) });
  };
}

check("an assertion logs in, as a text or from a function", async () => {
  const first = await open({ assertion: async () => sign("Åsa?>") });
  assert.equal((await open({ assertion: sign("Åsa?>") })).user, first.user);
  await assert.rejects(open({ assertion: sign("1", "forged") }), { code: "wrong_credentials" });
  await assert.rejects(open({ assertion: () => "<html>" }), /no JSON Web Token/);
});

check("a log-in that has expired goes on with a new assertion", async () => {
  const [signed, later] = [sign("expired"), Date.now() + 31 * 86_400_000];
  const assertion = mock.fn(() => signed);
  network = (url, request) => {
    if (!/poll|refresh/.test(url) || assertion.mock.callCount() > 1) return realFetch(url, request);
    if (url.endsWith("refresh")) mock.method(Date, "now", () => later);
    return refusal(401, "unauthenticated");
  };
  const client = await open({ assertion });
  assert.equal((await client.account.devices()).length, 1);
  assert.equal(assertion.mock.callCount(), 2);
});

check("a removed device does not return with a new assertion", async () => {
  const assertion = () => sign("removed");
  const [lost, kept] = [await open({ assertion }), await open({ assertion })];
  await lost.account.fetch();
  const ended = assert.rejects(lost.inbox.read().next(), /revoked/);
  await kept.account.removeDevice(lost.session.device);
  await ended;
  assert.equal((await kept.account.devices()).length, 1);
});

check("a key logs in as its bot", async () => {
  assert.equal((await (await open({ key })).call("GET", "/v1/users/me")).name, "echo");
  await assert.rejects(open({ key: "wrong" }), { code: "unauthenticated" });
});

check("registration and log-ins wait for a brief rate limit", async () => {
  const name = randomUUID();
  for (const [path, options] of [
    ["/v1/users", { name, password, register: true }],
    ["/v1/sessions", { name, password }],
    ["/v1/users/me", { key }],
  ]) {
    const waits = [13, 50];
    network = (url, request) =>
      url.endsWith(path) && waits.length > 0 ? rateLimit(waits.pop()) : realFetch(url, request);
    assert.ok((await open(options)).user);
    assert.deepEqual(waits, [], path);
  }
});

check("a log-in throws a long wait at once, and brief ones after 8 seconds", async () => {
  let now = performance.now();
  mock.method(performance, "now", () => now);
  for (const [after_ms, attempts] of [[1000, 1], [undefined, 1], [1, 3]]) {
    const refuse = mock.fn(() => {
      now += 3000;
      return rateLimit(after_ms);
    });
    // The clients of the previous test can still be ending their sessions.
    network = (url, request) => (url.endsWith("/v1/sessions") ? refuse() : realFetch(url, request));
    await assert.rejects(open({ name: "anna", password }), { code: "rate_limited" });
    assert.equal(refuse.mock.callCount(), attempts);
  }
});

check("wrong options throw", async () => {
  for (const [options, message] of [
    [{ token: key }, /unknown option "token"/],
    [{ key, name: "anna" }, /only one of/],
    [{ key: undefined }, /"key" must/],
    [{ key, storage: "bot" }, /never stored/],
    [{ assertion: 7 }, /"assertion" must/],
    [{ key, receipts: "all" }, /"receipts" must/],
    [{ key, url: [] }, /"url" must/],
    [{ key, url: undefined }, /"url" must/],
  ]) {
    await assert.rejects(open(options), { name: "TypeError", message });
  }
});

check("close first sends what waits", async () => {
  const { anna, ben, chat } = await pair();
  for (const text of numbered(8)) await anna.send(chat, text);
  const closed = anna.close();
  await assert.rejects(anna.send(chat, "late"), { code: "offline" });
  await closed;
  assert.deepEqual(texts(await ben.messages.list(chat)), numbered(8));
});

check("close names the messages that it could not send", async () => {
  const { anna, ben, chat } = await pair();
  await ben.send("999999", "refused");
  await assert.rejects(ben.close(), ({ unsent }) => Boolean(unsent[0].error));
  network = unreachable;
  const confirmed = assert.rejects(anna.sendConfirmed(chat, "lost"), { code: "offline" });
  await assert.rejects(anna.close({ timeoutMilliseconds: 1 }), { code: "unsent" });
  await confirmed;
});

check("sendConfirmed awaits the cluster's answer", async () => {
  const { anna, chat } = await pair();
  await anna.send(chat, "first");
  assert.deepEqual(await anna.sendConfirmed(chat, "second"), { chat, seq: 3 });
  await assert.rejects(anna.sendConfirmed("999999", "refused"), { code: "not_found" });
  assert.deepEqual(anna.outbox.list(), []);
});

check("the inbox fetches what was not pushed, and goes on from a position", async () => {
  const { anna, ben, chat } = await pair();
  const received = take(ben.inbox.read(), 10);
  rewriteFrames((frame) => (frame.text === "4" ? [] : [frame]));
  for (const text of numbered(10)) await anna.sendConfirmed(chat, text);
  assert.deepEqual(texts(await received), numbered(10));
  const later = ben.inbox.read({ [chat]: (await received)[7].position });
  assert.deepEqual(texts(await take(later, 2)), ["8", "9"]);
  const end = later.next();
  await ben.close();
  assert.ok((await end).done);
});

check("the inbox has the whole messages of others since the join", async () => {
  const [{ anna, chat }, cleo] = await Promise.all([pair(), person()]);
  await anna.sendConfirmed(chat, "before the join");
  await anna.chats.setMember(chat, cleo.user);
  await anna.messages.delete(await anna.sendConfirmed(chat, "deleted"));
  await cleo.sendConfirmed(chat, "own");
  const long = ["🐦", "🌊", "🌴"].map((letter) => letter.repeat(100_000));
  for (const text of long) await anna.sendConfirmed(chat, text);
  await cleo.call("PUT", `/v1/chats/${chat}/marks`, { read: 99 });
  await cleo.chats.refresh(chat);
  assert.ok(texts(await take(cleo.inbox.read(), 3)).join() === long.join());
  const reading = new AbortController();
  const future = cleo.inbox.read(await cleo.inbox.heads(), { signal: reading.signal });
  await anna.send(chat, "new");
  assert.deepEqual(texts(await take(future, 1)), ["new"]);
  const end = future.next();
  reading.abort();
  assert.ok((await end).done);
  await assert.rejects(cleo.inbox.read({ [chat]: 3 }).next(), /position of chat/);
});

check("the inbox goes on by the time if a restore has lost its position", async () => {
  const { anna, ben, chat } = await pair();
  for (const text of numbered(8)) await anna.sendConfirmed(chat, text);
  const messages = await ben.messages.list(chat);
  const { time } = messages[0];
  for (const seq of [9, 50]) {
    const [first] = await take(ben.inbox.read({ [chat]: `${seq}-${time}-${"0".repeat(16)}` }), 1);
    assert.equal(first.seq, messages.find((message) => message.time > time).seq);
  }
});

check("answerOnce adds one message for each part, whatever its text", async () => {
  const { anna, ben, chat } = await pair();
  await anna.sendConfirmed(chat, "Tea?");
  const [question] = await ben.messages.list(chat);
  for (const text of ["Yes", "Yes", "No"]) {
    assert.deepEqual(await ben.answerOnce(question, text), { chat, seq: 3 });
  }
  await ben.answerOnce(question, "Now", { part: 1 });
  await ben.answerOnce({ ...question, time: question.time - 8 * 86_400_000 }, "Late");
  assert.deepEqual(texts(await anna.messages.list(chat)), ["Tea?", "Yes", "Now", "Late"]);
  await assert.rejects(ben.answerOnce(question, "", { part: -1 }), /"part" must/);
});

check("answerOnce answers in the thread of its message", async () => {
  const { anna, ben, chat } = await pair();
  const { seq: thread } = await anna.sendConfirmed(chat, "Tea");
  await anna.sendConfirmed(chat, "Green?", { thread });
  const question = (await ben.messages.list(chat)).at(-1);
  await ben.answerOnce(question, "Yes");
  await ben.answerOnce(question, "For all", { part: 1, thread: undefined });
  const answers = (await anna.messages.list(chat)).slice(-2);
  assert.deepEqual(answers.map((answer) => answer.thread), [thread, undefined]);
});

check("lists stay the same until a change, and their items never change", async () => {
  const { anna, chat } = await pair();
  const { seq: first } = await anna.sendConfirmed(chat, "Tea");
  const [timeline, thread] = [anna.open(chat), anna.openThread(chat, first)];
  await Promise.all([timeline.jump(), thread.jump()]);
  const lists = () => [
    timeline.entries, timeline.unsent, thread.entries, thread.unsent, anna.outbox.list(),
    anna.outbox.list(chat), anna.chats.list(), anna.people.list(), anna.contacts.list("friend"),
    anna.typing.users(chat),
  ];
  const seen = [];
  timeline.onChange(() => seen.push([lists(), lists(), structuredClone(lists())]));
  const sent = next(anna, "sent");
  const queued = await anna.send(chat, "Hot", { thread: first });
  await sent;
  await anna.messages.edit({ chat, seq: first }, "Coffee");
  await timeline.jump();
  for (const [read, again, copy] of seen) {
    read.forEach((list, index) => assert.equal(again[index], list, `list ${index}`));
    assert.deepEqual(read, copy);
  }
  const [snapshot] = seen.flatMap(([[, unsent]]) => unsent);
  assert.deepEqual([snapshot.seq, queued.seq], [undefined, first + 1]);
  assert.equal(anna.outbox.live(snapshot), queued);
  timeline.entries.reverse();
  assert.equal(timeline.entries[0].seq, 1);
  await anna.chats.changeSettings(chat, { hidden_through: first + 2 });
  assert.deepEqual(seen.at(-1)[0][0], []);
});

check("lists of unsent messages have copies of the object that send has returned", async () => {
  const { anna, chat } = await pair();
  const { seq } = await anna.sendConfirmed(chat, "Tea");
  const [timeline, thread] = [anna.open(chat), anna.openThread(chat, seq)];
  const sent = await anna.send(chat, "Refused", { thread: seq, mentions: "nobody" });
  const [held] = anna.outbox.list();
  await next(anna, "outbox", () => sent.error);
  for (const list of [anna.outbox.list(), anna.outbox.list(chat), timeline.unsent, thread.unsent]) {
    assert.deepEqual(list, [{ ...sent }]);
  }
  assert.deepEqual([held.error, anna.outbox.live(held).error], [undefined, sent.error]);
  await anna.outbox.discard(sent);
  assert.deepEqual(anna.outbox.list(), []);
});

check("polling and files move to another node", async () => {
  const { anna, chat } = await pair();
  network = (url, request) => (url.startsWith(urls[0]) ? unreachable() : realFetch(url, request));
  await Promise.all([next(anna, "sent"), anna.send(chat, "moved")]);
  const { id } = await anna.attachments.upload(new Blob(["a map"]));
  assert.equal(await (await anna.attachments.download(id)).text(), "a map");
});

check("url takes a list, whose first node may be down", async () => {
  network = (url, request) => (url.startsWith(urls[0]) ? unreachable() : realFetch(url, request));
  for (const client of [await person({ url: urls }), await open({ url: urls, key })]) {
    assert.equal((await client.call("GET", "/v1/users/me")).user, client.user);
  }
});

check("polling follows a goaway, and outlasts a rate limit", async () => {
  const { anna, chat } = await pair();
  const goaway = { op: "goaway", reason: "restart", url: urls[2] };
  rewriteFrames((frame) => (frame.text === "second" ? [frame, goaway] : [frame]));
  const moved = next(anna, "status", () => anna.session?.node === 3);
  // The poll that waits already passes the earlier `network`.
  for (const text of ["first", "second"]) await anna.sendConfirmed(chat, text);
  await moved;
  const { session } = anna.session;
  const limited = new Set(["GET", "POST"]);
  network = (url, request) =>
    url.includes(session) && limited.delete(request.method)
      ? refusal(429, "rate_limited", "same")
      : realFetch(url, request);
  for (const text of numbered(2)) await anna.sendConfirmed(chat, text);
  assert.deepEqual([anna.session.session, limited.size], [session, 0]);
});

check("unknown kinds, frames, codes and values are passed over", async () => {
  const disguise = (entry) =>
    entry.text === "1" ? { ...entry, kind: "hologram", target: 2 } : entry;
  rewriteFrames((frame) => [
    { op: "weather" },
    { op: "error", code: "eclipse", retry: "tomorrow" },
    ...(frame.op === "entry" ? [{ op: "chat", chat: frame.chat, change: "painted" }] : []),
    { ...disguise(frame), entries: frame.entries?.map(disguise), novelty: [1] },
  ]);
  const { anna, ben, chat } = await pair();
  const surprises = [];
  for (const name of ["change", "error"]) ben.on(name, () => surprises.push(name));
  ben.on("status", (isOnline) => isOnline || surprises.push("offline"));
  const arrived = next(ben, "chats", () => ben.chats.get(chat).head === 4);
  for (const text of numbered(3)) await anna.send(chat, text);
  await arrived;
  assert.deepEqual(surprises, []);
  assert.deepEqual(texts(await take(ben.inbox.read(), 2)), ["0", "2"]);
});

check("chunks fit a line of 400 kbit/s, and grow on a fast one", async () => {
  const [anna, content] = [await person(), randomBytes(3_000_000)];
  let now = performance.now();
  mock.method(performance, "now", () => now);
  async function chunksAt(bytesPerMillisecond) {
    const sizes = [];
    network = (url, request) => {
      if (request.method === "PUT" && request.body) {
        sizes.push(request.body.byteLength);
        now += request.body.byteLength / bytesPerMillisecond;
      }
      return realFetch(url, request);
    };
    const { id } = await anna.attachments.upload(new Blob([content]));
    const copy = await anna.attachments.download(id);
    assert.ok(content.equals(Buffer.from(await copy.arrayBuffer())));
    return sizes;
  }
  const seconds = Math.max(...(await chunksAt(50))) / 50_000;
  assert.ok(seconds < 6, `a chunk took ${seconds} s`);
  assert.equal((await chunksAt(10_000))[1], 2 << 20);
});

check("a log-in is announced, listed and ended, and a wrong proof ends none", async () => {
  const anna = await person();
  const { name, account_version = 0 } = await anna.account.fetch();
  const announced = next(anna, "account");
  const other = await open({ name, password });
  assert.equal(await announced, "login");
  await anna.account.fetch();
  assert.ok(anna.account.version > account_version);
  const { login } = (await anna.account.logIns()).find(({ current }) => !current);
  const wrong = anna.account.beginTOTP({ password: "not her password" });
  await assert.rejects(wrong, { code: "wrong_credentials" });
  await Promise.all([next(other, "logout"), anna.account.endLogIn(login, { password })]);
  assert.deepEqual((await anna.account.logIns()).map(({ current }) => current), [true]);
});

check("a long wait after wrong codes is thrown at once", async () => {
  const anna = await person();
  const limit = { op: "error", code: "rate_limited", retry: "same", field: "otp", after_ms: 9e5 };
  rewriteFrames((frame) => [frame.code === "wrong_credentials" ? { ...frame, ...limit } : frame]);
  const change = anna.account.changePassword({ old: "a guess", new: "battery staple 7", otp: "1" });
  await assert.rejects(change, { code: "rate_limited", after_ms: 9e5 });
});

check("an identity is linked, gives a new log-in, and is unlinked", async () => {
  const { account } = await person();
  const assertion = sign(randomUUID());
  const id = await account.link({ assertion }, { password });
  assert.deepEqual((await account.identities()).map((identity) => identity.id), [id]);
  const [before] = await account.logIns();
  const foreign = { assertion: sign(randomUUID()) };
  await assert.rejects(account.logInAgain(foreign), { code: "wrong_credentials" });
  const stranger = await open(foreign);
  assert.deepEqual((await stranger.account.logIns()).map(({ current }) => current), [true]);
  await account.logInAgain({ assertion });
  const [after, ...others] = await account.logIns();
  assert.deepEqual([after.current, after.device, others], [true, before.device, []]);
  assert.notEqual(after.login, before.login);
  await account.unlink(id);
  assert.deepEqual(await account.identities(), []);
  await assert.rejects(account.removePassword({ password }), { code: "not_allowed" });
});

check("the calls for the account, own data, friends and receipts work", async () => {
  const { anna, ben, chat } = await pair();
  await anna.account.changePassword({ old: password, new: "battery staple 7" });
  const { name } = await anna.account.fetch();
  await open({ name, password: "battery staple 7" });
  assert.equal((await ben.people.fetch(anna.user)).name, name);
  assert.ok(urls.includes((await anna.account.homeNode()).url));
  const version = await anna.data.set("theme", { dark: true });
  await assert.rejects(anna.data.set("theme", 1, { version: 0 }), { code: "version_conflict" });
  assert.deepEqual(await anna.data.get("theme"), { value: { dark: true }, version });
  assert.deepEqual(await anna.data.list(), [{ key: "theme", version }]);
  await anna.data.delete("theme");
  assert.deepEqual([await anna.data.get("theme"), await anna.data.list()], [undefined, []]);
  await anna.contacts.befriend(ben.user);
  const accepted = next(ben, "contacts", () => ben.contacts.relation(anna.user) === "friend");
  await Promise.all([ben.contacts.accept(anna.user), accepted]);
  assert.equal((await anna.receipts.fetch(chat))[0].user, ben.user);
  assert.equal(await anna.chats.createGroup({ members: [ben.user], reuse: true }), chat);
});

check("a group begins with its settings, and an event names ignored fields", async () => {
  const [anna, app] = await Promise.all([person(), open({ key })]);
  const ignored = [];
  for (const client of [anna, app]) client.on("ignored", ({ fields }) => ignored.push(...fields));
  const chat = await anna.chats.createGroup({ members: [], post: "admins" });
  assert.equal(anna.chats.get(chat).post, "admins");
  await anna.chats.changeSettings(chat, { muted: true });
  await app.backEnd.changeUser(anna.user, { name: "anna" });
  assert.deepEqual(ignored, ["muted", "name"]);
});

check("a key creates users, imports, and acts on behalf of them", async () => {
  const { backEnd } = await open({ key });
  const user = await backEnd.createUser({ external: "a&b" });
  assert.equal((await backEnd.findUser("a&b")).user, user);
  const asUser = (path, body) => backEnd.call("POST", path, body, { onBehalfOf: user });
  const group = { kind: "group", members: [], external: "order", time: 1e12 };
  const { chat } = await asUser("/v1/chats", group);
  const entry = { source: "1", time: 1e12 + 1, from: user, kind: "message", text: "Old" };
  assert.equal((await backEnd.import(chat, [entry])).head, 2);
  assert.equal((await asUser(`/v1/chats/${chat}/messages`, { text: "New" })).seq, 3);
  await assert.rejects(backEnd.call("GET", "v1/chats"), /must begin with/);
  await assert.rejects((await person()).backEnd.findUser("1"), /server key/);
});

check("a profile keeps its `about` through a sync, and loses it once it is cleared", async () => {
  const { anna, ben, chat: group } = await pair();
  await ben.chats.accept(group);
  await ben.people.changeOwn({ about: "At sea" });
  const { name } = await anna.people.fetch(ben.user);
  const chat = await ben.chats.openDirect(anna.user);
  await shows(anna, "chats", () => Boolean(anna.chats.get(chat)), true);
  assert.equal(anna.people.get(ben.user).about, "At sea");
  await ben.people.changeOwn({ about: "" });
  await anna.people.find(name);
  assert.equal(anna.people.get(ben.user).about, undefined);
});

check("a key manages a chat by the app's ids, without being a member", async () => {
  const { backEnd, user: bot } = await open({ key });
  const [customer, order] = [`Åsa/${randomUUID()}`, `order/%?#${randomUUID()}`];
  const [user, id] = [`ext:${customer}`, `ext:${order}`];
  await backEnd.createUser({ external: customer, data: { tier: 1, new: true } });
  await backEnd.changeUser(user, { data: { new: null } });
  const [asa, ben] = await Promise.all([open({ assertion: sign(customer) }), person()]);
  assert.deepEqual((await asa.people.fetch(asa.user)).data, { tier: 1 });
  const group = { kind: "group", members: [user], external: order, data: { total: 5 } };
  const chat = await backEnd.createChat(group);
  await backEnd.changeChat(id, { data: { paid: true } });
  await shows(asa, "chats", () => asa.chats.get(chat)?.data, { total: 5, paid: true });
  assert.equal((await backEnd.fetchChat(id)).external, order);
  await backEnd.setMember(id, user, "admin");
  for (const member of [user, ben.user]) await backEnd.setMember(id, member);
  await backEnd.removeMember(id, ben.user);
  const members = await backEnd.members(id);
  assert.deepEqual(members.map(({ role, external }) => [role, external]), [["admin", customer]]);
  await backEnd.post(id, { text: "Shipped" });
  await backEnd.post(id, { text: "Thanks" }, { onBehalfOf: user });
  assert.deepEqual((await asa.messages.list(chat)).map(({ from }) => from), [bot, asa.user]);
  await backEnd.removeMember(id, ben.user);
  await backEnd.changeChat(id, { frozen: true });
  await shows(asa, "chats", () => asa.chats.get(chat)?.frozen, true);
  const late = backEnd.post(id, { text: "One more thing" }, { onBehalfOf: user });
  await assert.rejects(late, { code: "not_allowed" });
  assert.equal(await backEnd.deleteAllFrom(id, user), 1);
  await Promise.all([next(asa, "removed"), backEnd.deleteChat(id)]);
  await assert.rejects(backEnd.fetchChat(id), { code: "not_found" });
  const empty = await backEnd.createChat({ kind: "group", members: [] });
  assert.deepEqual((await backEnd.call("GET", `/v1/chats/${empty}/messages`)).entries[0].users, []);
});

check("all messages of one sender are deleted, in several requests", async () => {
  const { anna, ben, chat } = await pair();
  const { backEnd } = await open({ key });
  await anna.sendConfirmed(chat, "Kept");
  // An import is not slowed down by the sender's rate limit.
  const [{ time }] = await anna.messages.list(chat);
  const spam = (text) => ({ source: text, time, from: ben.user, kind: "message", text });
  await backEnd.import(chat, numbered(101).map(spam));
  await assert.rejects(ben.messages.deleteAllFrom(chat, anna.user), { code: "not_allowed" });
  assert.equal(await anna.messages.deleteAllFrom(chat, ben.user), 101);
  const messages = await anna.messages.list(chat, { limit: 200 });
  assert.deepEqual(texts(messages.filter(({ deleted }) => !deleted)), ["Kept"]);
});

check("a deleted chat takes its row, counts, threads and drafts with it", async () => {
  const { anna, ben, chat } = await pair();
  const { seq: thread } = await ben.sendConfirmed(chat, "First");
  await anna.sendConfirmed(chat, "Reply", { thread });
  await ben.threads.list({ chat });
  await shows(ben, "chats", () => ben.chats.unreadTotal, 1);
  const places = [chat, `${chat}/${thread}`];
  for (const place of places) ben.drafts.set(place, "Half a thought");
  const mayDelete = async (client) => (await client.properties.fetch(chat)).deletable;
  assert.deepEqual(await Promise.all([anna, ben].map(mayDelete)), [true, false]);
  assert.equal(ben.threads.unreadIn(chat).length, 1);
  await Promise.all([next(ben, "removed"), anna.chats.delete(chat)]);
  assert.deepEqual([anna.chats.list(), ben.chats.list(), ben.chats.unreadTotal], [[], [], 0]);
  assert.deepEqual(places.map((place) => ben.drafts.get(place)), ["", ""]);
  assert.deepEqual(ben.threads.unreadIn(chat), []);
  await assert.rejects(ben.sendConfirmed(chat, "Late"), { code: "not_found" });
});

check("the types declare exactly the members that a client has", async () => {
  const { anna, chat } = await pair();
  const types = readFileSync("node_modules/rookery-client/client.d.ts", "utf8");
  const internal = ["constructor", "restore", "add", "locate"];
  const parts = { ...anna, client: anna, timeline: anna.open(chat) };
  parts.thread = anna.openThread(chat, 1);
  delete parts.user;
  for (const [name, part] of Object.entries(parts)) {
    const [body] = types.match(new RegExp(`interface ${name} {.*?\n}`, "is"));
    const declared = [...body.matchAll(/^ {2}(?:readonly )?(\w+)/gm)].map((match) => match[1]);
    const members = [part, Object.getPrototypeOf(part)].flatMap(Object.getOwnPropertyNames);
    assert.deepEqual(declared.sort(), members.filter((one) => !internal.includes(one)).sort());
  }
});

check("the outbox uploads files in order, and removes a picture's metadata", async () => {
  const { anna, ben, chat } = await pair();
  // The structure of a JPEG of 3 by 2 pixels, with a comment and with data after its end.
  const [start, comment, rest] = ["ffd8", "fffe00044142", "ffc000070800020003ffda000201ff00ffd9"];
  const bytes = Buffer.from(`${start}${comment}${rest}43`, "hex");
  const photo = new Blob([bytes], { type: "image/jpeg" });
  await assert.rejects(anna.sendFiles(chat, "", ["a.jpg"]), { field: "files" });
  await anna.sendFiles(chat, "Files", [photo, new File(["Pier 4"], "a.txt")], { data: { own: 1 } });
  await anna.sendConfirmed(chat, "Later");
  const messages = await ben.messages.list(chat);
  assert.deepEqual(texts(messages), ["Files", "Later"]);
  const [{ attachments, data }] = messages;
  const described = { name: "file", type: "image/jpeg", size: 20, width: 3, height: 2 };
  assert.deepEqual(data, { own: 1, files: [described, { name: "a.txt", type: "", size: 6 }] });
  const stored = await ben.attachments.download(attachments[0]);
  assert.equal(Buffer.from(await stored.arrayBuffer()).toString("hex"), start + rest);
  assert.equal(await (await ben.attachments.download(attachments[1], { offset: 5 })).text(), "4");
});

/** Answers the first chunks of uploads with these temporary errors. Returns those that are left. */
function refuseChunks(codes) {
  network = (url, request) => {
    if (!url.includes("?offset=") || codes.length === 0) return realFetch(url, request);
    return Response.json({ code: codes.shift(), retry: "same", after_ms: 1 }, { status: 503 });
  };
  return codes;
}

check("a file that the cluster keeps refusing fails, and later messages pass it", async () => {
  const { anna, ben, chat } = await pair();
  refuseChunks(Array(8).fill("overloaded"));
  const unsent = await anna.sendFiles(chat, "File", [new File(["Pier 4"], "a.txt")]);
  await anna.sendConfirmed(chat, "Later");
  assert.deepEqual(texts(await ben.messages.list(chat)), ["Later"]);
  assert.deepEqual([unsent.error.code, unsent.error.file], ["overloaded", 0]);
  await anna.outbox.retry(unsent);
  await anna.sendConfirmed(chat, "Last");
  assert.deepEqual(texts(await ben.messages.list(chat)), ["Later", "File", "Last"]);
});

check("a file outlasts a failover, also if an overload follows it", async () => {
  const { anna, ben, chat } = await pair();
  const left = refuseChunks([...Array(12).fill("no_quorum"), ...Array(7).fill("overloaded")]);
  await anna.sendFiles(chat, "File", [new File(["Pier 4"], "a.txt")]);
  await anna.sendConfirmed(chat, "Later");
  assert.deepEqual([texts(await ben.messages.list(chat)), left], [["File", "Later"], []]);
});

check("a file outlasts a failover and an overload before its upload begins", async () => {
  const left = [...Array(3).fill("no_quorum"), "overloaded"];
  rewriteFrames((frame) => {
    if (!frame.body?.attachment || left.length === 0) return [frame];
    return [{ op: "error", id: frame.id, code: left.shift(), retry: "same", after_ms: 1 }];
  });
  const { anna, ben, chat } = await pair();
  await anna.sendFiles(chat, "File", [new File(["Pier 4"], "a.txt")]);
  await anna.sendConfirmed(chat, "Later");
  assert.deepEqual([texts(await ben.messages.list(chat)), left], [["File", "Later"], []]);
});

/** Resolves when the condition holds for a timeline or a thread. */
const until = (view, holds) =>
  new Promise((resolve) => (holds() ? resolve() : view.onChange(() => holds() && resolve())));

/** Stands in for a model. It writes its second word when `gate` resolves. */
async function* model(gate) {
  yield "The";
  await gate;
  yield " ferry";
}

async function chatWithBot(settings) {
  const [anna, bot] = await Promise.all([person(), open({ key })]);
  const chat = await anna.chats.createGroup({ members: [bot.user], ...settings });
  await Promise.all([bot.chats.refresh(chat), anna.people.fetch(bot.user)]);
  return { anna, bot, chat };
}

check("fifty streamed answers at once add fifty entries", async () => {
  const { anna, bot, chat } = await chatWithBot();
  await anna.sendConfirmed(chat, "When?");
  const [[question], timeline] = [await bot.messages.list(chat), anna.open(chat)];
  const refusals = [];
  bot.on("frame", (frame) => frame.op === "error" && refusals.push(frame));
  const gate = until(timeline, () => timeline.partial.length >= 3);
  await Promise.all(numbered(50).map((_, part) => bot.answerOnce(question, model(gate), { part })));
  await until(timeline, () => timeline.entries.at(-1).seq >= question.seq + 50);
  const { entries } = await anna.call("GET", `/v1/chats/${chat}/messages?after=2&limit=99`);
  assert.deepEqual(texts(entries), Array(50).fill("The ferry"));
  assert.deepEqual([timeline.partial, refusals], [[], []]);
});

check("a message ends typing without a frame, and an emptied input with one", async () => {
  const { anna, ben, chat } = await pair();
  const states = [];
  ben.on("frame", (frame) => frame.op === "typing" && states.push(frame.on));
  const showsAnna = (isShown) =>
    next(ben, "typing", () => ben.typing.users(chat).includes(anna.user) === isShown);
  const sendSecondLater = () => {
    const later = performance.now() + 1000;
    const clock = mock.method(performance, "now", () => later);
    const queued = anna.send(chat, "done");
    clock.mock.restore();
    return queued;
  };
  for (const end of [sendSecondLater, () => anna.typing.stop(chat)]) {
    await Promise.all([showsAnna(true), anna.typing.start(chat)]);
    await Promise.all([showsAnna(false), end()]);
  }
  assert.deepEqual(states, [true, true, false]);
});

check("a streamed answer in a thread begins as typing, and a reader stops it", async () => {
  const { anna, bot, chat } = await chatWithBot();
  const { seq: thread } = await anna.sendConfirmed(chat, "Trip");
  await anna.sendConfirmed(chat, "When?", { thread });
  const [[, question], replies] = [await bot.messages.list(chat), anna.openThread(chat, thread)];
  const typing = next(anna, "typing", () => anna.typing.users(chat).includes(bot.user));
  const answered = bot.answerOnce(question, model(new Promise(() => {})));
  await Promise.all([typing, until(replies, () => replies.partial[0]?.stoppable)]);
  assert.equal(replies.partial, replies.partial);
  anna.stopAnswer(replies.partial[0]);
  await Promise.all([answered, until(replies, () => replies.partial.length === 0)]);
  assert.deepEqual(texts(replies.entries), ["Trip", "When?", "The"]);
});

check("nothing is streamed in a sealed chat", async () => {
  const { bot, chat } = await chatWithBot({ sealed: true });
  network = mock.fn(realFetch);
  const question = { chat, time: Date.now(), digest: "0".repeat(16) };
  await assert.rejects(bot.answerOnce(question, model()), { retry: "no" });
  assert.ok(!network.mock.calls.some((call) => call.arguments[1].body?.includes("partial")));
});

check("a back end's answer is streamed into a group of others", async () => {
  const [{ ben, chat }, { backEnd }] = await Promise.all([pair(), open({ key })]);
  const timeline = ben.open(chat);
  await ben.people.find("echo");
  const seen = until(timeline, () => timeline.partial[0]).then(() => timeline.partial[0]);
  await backEnd.post(chat, { text: model(seen) });
  const [{ text, stoppable, client_id }, [stored]] = [await seen, await ben.messages.list(chat)];
  assert.deepEqual([text, stoppable], ["The", false]);
  assert.deepEqual([stored.text, stored.client_id], ["The ferry", client_id]);
});

check("a streamed answer outlasts the refusal of its signals, and many of its message", async () => {
  const { anna, bot, chat } = await chatWithBot();
  let [signals, posts] = [0, 0];
  const refused = new Promise((resolve) => {
    network = (url, request) => {
      if (url.endsWith("/signals")) {
        resolve((signals += 1));
        return refusal(403, "not_allowed");
      }
      if (!url.endsWith("/messages") || ++posts > 5) return realFetch(url, request);
      return rateLimit(80);
    };
  });
  await bot.backEnd.post(chat, { text: model(refused) });
  assert.deepEqual([signals, texts(await anna.messages.list(chat))], [1, ["The ferry"]]);
});

check("a burst of signals is paced, and refusals are reported", async () => {
  const { anna, ben, chat } = await pair();
  const arrived = [];
  const all = next(ben, "frame", ({ op, data }) => op === "signal" && arrived.push(data) === 20);
  for (const number of numbered(20)) anna.signal(chat, "move", number);
  await Promise.race([all, next(anna, "frame", ({ op }) => op === "error")]);
  assert.deepEqual(arrived.sort(), numbered(20).sort());
  anna.signal("999999", "move");
  assert.equal((await next(anna, "error")).code, "not_found");
  for (const number of numbered(120)) anna.signal(chat, "move", number);
  assert.match((await next(anna, "error")).message, /100 signals are waiting/);
});

check("a back end posts although its clock is fast", async () => {
  const [{ ben, chat }, realNow] = [await pair(), Date.now];
  mock.method(Date, "now", () => realNow() + 120_000);
  await (await open({ key })).backEnd.post(chat, { text: "Early" });
  assert.deepEqual(texts(await ben.messages.list(chat)), ["Early"]);
});

check("texts and files travel without the globals that React Native lacks", async (context) => {
  const { anna, chat } = await pair();
  for (const [owner, name] of [
    [globalThis, "crypto"], [AbortSignal, "any"], [AbortSignal, "timeout"],
    [AbortSignal.prototype, "throwIfAborted"], [Response.prototype, "body"],
    [Blob.prototype, "arrayBuffer"],
  ]) {
    const original = Object.getOwnPropertyDescriptor(owner, name);
    context.after(() => Object.defineProperty(owner, name, original));
    delete owner[name];
  }
  await anna.sendConfirmed(chat, "Hello");
  const controller = new AbortController();
  const { signal } = controller;
  const { id } = await anna.attachments.upload(new Blob(["a map"]), { signal });
  const file = await anna.attachments.download(id, { signal, offset: 2 });
  assert.equal(await new Response(file).text(), "map");
  const aborted = anna.attachments.download(id, { signal });
  controller.abort();
  await assert.rejects(aborted, { name: "AbortError" });
});

check("a thread pages, and its count follows pushes, deletions and expiry", async () => {
  const { anna, ben, chat } = await pair();
  const { seq: thread } = await anna.sendConfirmed(chat, "First");
  const reply = (text) => anna.sendConfirmed(chat, text, { thread });
  const [oldest] = await Promise.all(numbered(42).map(reply));
  await ben.chats.refresh(chat);
  // Neither window has all replies.
  const [timeline, replies] = [ben.open(chat, thread), ben.openThread(chat, thread)];
  const counted = (count) => Promise.all([timeline, replies].map((view) => {
    return until(view, () => view.peek(thread)?.replies?.count === count);
  }));
  await counted(42);
  await reply("42");
  await counted(43);
  await anna.messages.delete(oldest);
  await counted(42);
  await anna.chats.setExpiry(chat, 1);
  await anna.sendConfirmed(chat, "Brief", { thread, mentions: [ben.user] });
  await ben.chats.refresh(chat);
  const isGone = () => ben.chats.newestMessage(chat).expired && !ben.chats.get(chat).mentions;
  if (!isGone()) await next(ben, "chats", isGone);
  await counted(42);
  while (replies.hasOlder) await replies.loadOlder();
  assert.deepEqual(texts(replies.entries), ["First", ...numbered(43).slice(1)]);
  assert.deepEqual(texts(await ben.messages.list(chat, { threads: false })), ["First"]);
});

check("a reply notifies only the authors of its thread and those whom it mentions", async () => {
  const name = randomUUID();
  const [anna, ben] = await Promise.all([person(), person({ name })]);
  const chat = await anna.chats.createGroup({ members: [ben.user] });
  const { seq: thread } = await anna.sendConfirmed(chat, "First");
  await anna.sendConfirmed(chat, "Reply", { thread });
  const [reply] = await ben.messages.list(chat, { thread });
  assert.equal(await ben.chats.decideNotify(reply), false);
  assert.equal(ben.chats.shouldNotify({ ...reply, mentions: [ben.user] }), true);
  await ben.sendConfirmed(chat, "Mine", { thread });
  assert.equal(await (await open({ name, password })).chats.decideNotify(reply), true);
});

/** Resolves when `read()` gives this value, at an event of the client. */
async function shows(client, event, read, wanted) {
  const holds = () => isDeepStrictEqual(read(), wanted);
  if (!holds()) await next(client, event, holds);
}

check("a thread has its own position, and a plain mark reads everything", async () => {
  const { anna, ben, chat } = await pair();
  const counts = () => [ben.chats.get(chat).unread, ben.chats.get(chat).replies_unread ?? 0];
  const { seq: thread } = await anna.sendConfirmed(chat, "First");
  const reply = async (text, fields) =>
    ({ ...(await anna.sendConfirmed(chat, text, { thread, ...fields })), thread });
  const foreign = await reply("For others");
  await shows(ben, "chats", () => ben.chats.get(chat).head, foreign.seq);
  assert.deepEqual([counts(), ben.chats.preview(chat).text], [[1, 0], "First"]);
  const mention = await reply("For Ben", { mentions: [ben.user] });
  await shows(ben, "chats", counts, [2, 0]);
  assert.equal(ben.chats.preview(chat).text, "For Ben");

  ben.chats.markMainRead(chat, mention.seq);
  await shows(anna, "receipts", () => anna.receipts.state({ chat, seq: thread }), "read");
  assert.deepEqual([counts(), ben.chats.unreadTotal], [[0, 1], 1]);
  assert.notEqual(anna.receipts.state(mention), "read");
  const [listed] = (await ben.threads.list({ unread: true })).threads;
  assert.deepEqual([listed.first.text, listed.mentions, listed.following], ["First", 1, true]);
  ben.threads.markRead(chat, thread, mention.seq);
  await shows(anna, "receipts", () => anna.receipts.state(mention), "read");
  await shows(ben, "chats", counts, [0, 0]);

  const { seq } = await reply("Followed");
  await shows(ben, "chats", counts, [1, 0]);
  await ben.call("PUT", `/v1/chats/${chat}/marks`, { read: seq, threads: false });
  await shows(ben, "chats", counts, [0, 1]);
  ben.chats.markRead(chat, seq);
  await shows(anna, "receipts", () => anna.receipts.state({ chat, seq, thread }), "read");
  assert.deepEqual([counts(), ben.threads.unreadIn(chat)], [[0, 0], []]);
  await ben.threads.setFollowing(chat, thread, false);
  assert.equal(await ben.chats.decideNotify({ ...foreign, from: anna.user }), false);
});

check("a row loses what expires, and gets back what a block has hidden", async () => {
  const { anna, ben, chat } = await pair();
  const row = () => [ben.chats.get(chat).unread, ben.chats.preview(chat)?.text];
  await anna.sendConfirmed(chat, "Stays");
  await anna.chats.setExpiry(chat, 1);
  const { seq } = await anna.sendConfirmed(chat, "Brief");
  await shows(ben, "chats", () => [ben.chats.get(chat).head, ...row()], [seq, 1, "Stays"]);
  await ben.contacts.block(anna.user);
  await shows(ben, "chats", row, [0, undefined]);
  await ben.contacts.unblock(anna.user);
  await shows(ben, "chats", row, [1, "Stays"]);
});

check("a sealed chat carries commits, welcomes, long messages and edits", async () => {
  const { anna, ben } = await pair();
  const bytes = (count) => new Uint8Array(randomBytes(count));
  const [welcome, long, short] = [100, 90_000, 10].map(bytes);
  const chat = await anna.chats.createGroup({ members: [ben.user], sealed: true });
  const to = [{ user: ben.user, device: ben.session.device }];
  const { seq } = await anna.sealed.commit(chat, 0, short, [{ sealed: welcome, to }]);
  await assert.rejects(ben.sealed.commit(chat, 0, short), { code: "version_conflict", version: 1 });
  assert.deepEqual(await ben.sealed.welcomes(chat), [{ seq, epoch: 0, sealed: welcome }]);
  assert.equal(ben.chats.shouldNotify((await ben.messages.list(chat))[0]), false);
  await assert.rejects(anna.sealed.send(chat, "Plain"), TypeError);
  await assert.rejects(anna.sendConfirmed(chat, "Plain"), { code: "invalid_field" });
  const timeline = ben.open(chat);
  const sent = await anna.sealed.sendConfirmed(chat, long);
  await ben.chats.refresh(chat);
  assert.equal(ben.chats.newestMessage(chat).more, true);
  assert.equal(ben.chats.get(chat).unread, 1);
  assert.deepEqual(await ben.sealed.read(ben.chats.newestMessage(chat)), long);
  for (const content of [short, long]) {
    const edit = await anna.sealed.edit(sent, content);
    await until(timeline, () => timeline.peek(sent.seq)?.edited === edit.seq);
    assert.deepEqual(await ben.sealed.read(timeline.peek(sent.seq)), content);
  }
});

check("the outbox has an overtaken message encrypted again, and keeps its order", async () => {
  const { anna, ben } = await pair();
  const chat = await anna.chats.createGroup({ members: [ben.user], sealed: true });
  const [old, handshake, group_info] = [0, 8, 9].map((byte) => Uint8Array.of(byte));
  const { seq } = await ben.sealed.commit(chat, 0, handshake, [], { group_info });
  assert.deepEqual(await anna.sealed.groupInfos(chat), [{ seq, epoch: 0, sealed: group_info }]);
  const conflict = { code: "version_conflict", field: "in_epoch", version: 1 };
  await assert.rejects(anna.sealed.sendConfirmed(chat, old, { in_epoch: 0 }), conflict);
  let count = 0;
  anna.sealed.encryptAgainWith(async (_, commits) => {
    if (commits === 1) await anna.sealed.commit(chat, 1, handshake);
    return { sealed: Uint8Array.of(++count), in_epoch: 2 };
  });
  await assert.rejects(anna.sealed.propose(chat, 0, handshake), conflict);
  await anna.sealed.send(chat, old, { in_epoch: 0 });
  await anna.sealed.sendConfirmed(chat, old, { in_epoch: 0 });
  await anna.sealed.propose(chat, 2, handshake);
  await ben.sealed.commit(chat, 2, handshake);
  await assert.rejects(anna.sealed.sendConfirmed(chat, old, { in_epoch: 2 }), { version: 3 });
  const entries = await ben.messages.list(chat);
  const bytes = await Promise.all(entries.map((entry) => ben.sealed.read(entry)));
  assert.deepEqual(bytes.map(([byte]) => byte), [8, 8, 1, 2, 8, 8]);
  assert.deepEqual([entries[4].proposal, ben.chats.shouldNotify(entries[4])], [true, false]);
});

check("a key package is claimed once, and then that of last resort", async () => {
  const { anna, ben, chat } = await pair();
  await ben.chats.accept(chat);
  const [once, last_resort] = [Uint8Array.of(1), Uint8Array.of(2, 255)];
  const stock = await ben.sealed.storeKeys({ packages: [once], last_resort });
  assert.deepEqual(stock, { key_packages: 1, last_resort: true });
  for (const wanted of [once, last_resort]) {
    assert.deepEqual((await anna.sealed.claimKeys([ben.user]))[0].package, wanted);
  }
  const other = Uint8Array.of(3);
  await ben.sealed.storeKeys({ packages: [other], suite: 2, expires: Date.now() + timeout });
  assert.deepEqual((await anna.sealed.claimKeys([ben.user], { suite: 2 }))[0].package, other);
});

check("only a directory that a search has found turned off is not supported", async () => {
  const { anna, ben } = await pair();
  const { name } = await ben.call("GET", "/v1/users/me");
  const answers = [];
  anna.on("features", () => answers.push(anna.supports("directory")));
  assert.ok(anna.supports("directory"));
  assert.deepEqual((await anna.people.search(name)).map(({ user }) => user), [ben.user]);
  assert.deepEqual([answers, anna.supports("edit")], [[false], true]);
});
