// The service worker. It opens the page without a network, and shows notifications.
import { showNotice, showPush } from "./worker/notices.js";
import { registerSuccessor } from "./worker/renewal.js";

const { scope } = registration;
const CACHE = `rookery ${scope}`;
const FILES = ["", "app.js", "client.js", "style.css", "icon.svg", "manifest.json"];
const FIRST_ADDRESSES = FILES.map((file) => scope + file);
/** Not part of the first load. The page asks to store them when a user has logged in. */
const SCREENS = [`${scope}screens.css`, `${scope}screens.js`];
const ADDRESSES = [...FIRST_ADDRESSES, ...SCREENS];
/** The page also asks to store the table of its language. */
const TABLES = `${scope}languages/`;
/** A page that is loading takes all its files from one version. */
const UPDATE_DELAY_MILLISECONDS = 3000;

function storedFile(address) {
  return caches.match(address, { cacheName: CACHE, ignoreVary: true });
}

/** Stores all files or none. */
async function storeFiles(addresses, cacheMode) {
  const cache = await caches.open(CACHE);
  await cache.addAll(addresses.map((address) => new Request(address, { cache: cacheMode })));
}

async function isCurrent(address) {
  const responses = [storedFile(address), fetch(address, { cache: "no-cache" })];
  const [stored, served] = await Promise.all(responses);
  // The policy names the nodes and the providers, so it changes without a new version.
  const policy = (response) => response?.headers.get("Content-Security-Policy");
  if (address === scope && policy(stored) !== policy(served)) return false;
  return (await stored?.text()) === (await served.text());
}

/** Storing a script again discards its compiled code, so only a new version is stored. */
async function updateFiles() {
  await new Promise((resolve) => setTimeout(resolve, UPDATE_DELAY_MILLISECONDS));
  try {
    const stored = (await (await caches.open(CACHE)).keys()).map(({ url }) => url);
    const addresses = [...ADDRESSES, ...stored.filter((url) => url.startsWith(TABLES))];
    const areCurrent = await Promise.all(addresses.map(isCurrent));
    if (areCurrent.includes(false)) await storeFiles(addresses, "no-cache");
  } catch (error) {
    console.info("The node does not answer, so the stored page stays.", error);
  }
}

async function storeScreens(table) {
  try {
    for (const address of table ? [TABLES + table, ...SCREENS] : SCREENS) {
      if (!(await storedFile(address))) await storeFiles([address], "force-cache");
    }
  } catch (error) {
    console.info("The node does not answer, so the next session stores the screens.", error);
  }
}

async function findTab() {
  const tabs = await clients.matchAll({ type: "window", includeUncontrolled: true });
  // The manual's pages have the same scope.
  return tabs.find(({ url }) => url.split(/[?#]/)[0] === scope);
}

async function openChat(chat) {
  const tab = await findTab();
  if (!tab) return clients.openWindow(`${scope}#/${chat}`);
  if (chat) tab.postMessage({ chat });
  return tab.focus();
}

function tellTabs(news) {
  const channel = new BroadcastChannel(`notices ${scope}`);
  channel.postMessage(news);
  channel.close();
}

addEventListener("install", (event) => {
  // On the first visit the browser has just loaded the files.
  if (registration.active) event.waitUntil(storeFiles(ADDRESSES, "no-cache"));
  else event.waitUntil(storeFiles(FIRST_ADDRESSES, "force-cache"));
  // Where it can, the browser reads the cache itself and does not wait for this script.
  const conditions = ADDRESSES.slice(1).map((urlPattern) => ({ urlPattern }));
  event.addRoutes?.({ condition: { or: conditions }, source: { cacheName: CACHE } });
  skipWaiting();
});

addEventListener("activate", (event) => event.waitUntil(clients.claim()));

addEventListener("message", (event) => {
  const { notice, table } = event.data;
  if (notice) event.waitUntil(showNotice(registration, notice).then(() => tellTabs("shown")));
  else event.waitUntil(storeScreens(table));
});

addEventListener("fetch", (event) => {
  const [address] = event.request.url.split(/[?#]/);
  const isOwnFile = ADDRESSES.includes(address) || address.startsWith(TABLES);
  if (event.request.method !== "GET" || !isOwnFile) return;
  event.respondWith(storedFile(address).then((response) => response ?? fetch(event.request)));
  if (event.request.mode === "navigate") event.waitUntil(updateFiles());
});

addEventListener("push", (event) => {
  event.waitUntil(showPush(registration, event.data).then(() => tellTabs("shown")));
});

addEventListener("pushsubscriptionchange", (event) => {
  const renew = (tab) => (tab ? tellTabs("changed") : registerSuccessor(registration, event));
  event.waitUntil(findTab().then(renew));
});

addEventListener("notificationclick", (event) => {
  const { tag, data: seq } = event.notification;
  event.notification.close();
  event.waitUntil(openChat(seq ? tag : ""));
});
