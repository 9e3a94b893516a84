// The web client. It knows the client library, and no frames.
import { LogIns, connect } from "./client.js";
import { guardComposition } from "./page/composition.js";
import { withScreens } from "./page/loader.js";
import { showLogIn } from "./page/login.js";
import { Messenger } from "./page/messenger.js";
import { forgetLogIn, rememberLogIn, wasLoggedIn } from "./page/persistence.js";
import { applyAppearance } from "./page/preferences.js";
import { currentRoute, fullAddress, goToAddress, takeArrival } from "./page/routes.js";
import { followHistory } from "./page/steps.js";
import { addSurface, isBrowserSupported, isEmbedded } from "./page/surface.js";
import { pageDirection, pageLanguage, t } from "./page/texts.js";

const CLIENT_OPTIONS = {
  cookie: true, receipts: "summary", app: { name: describeBrowser(), version: "1" },
};

/** Such as "Firefox on Linux". User agents also name other browsers, so the order counts. */
function describeBrowser() {
  const first = (names) => names.find((name) => navigator.userAgent.includes(name));
  const browser = first(["Firefox", "Edg", "Chrome", "Safari"])?.replace("Edg", "Edge");
  const system = first(["Android", "iPhone", "iPad", "Windows", "Mac", "Linux"]);
  if (!browser || !system) return browser ?? system ?? "Browser";
  return t("{browser} on {system}", { browser, system });
}

function findClient(arrival) {
  const logIn = (credentials) => connect({ ...CLIENT_OPTIONS, ...credentials });
  const ask = (error) => showLogIn(logIn, new LogIns(fullAddress(".")), error, arrival);
  if (currentRoute().reset) return ask();
  const stored = logIn({ resume: wasLoggedIn() });
  return stored.then((client) => client ?? ask(history.state?.logout), ask);
}

async function start() {
  const arrival = takeArrival();
  const client = await findClient(arrival);
  rememberLogIn();
  // Each change of the history costs the browser milliseconds.
  if (history.state?.logout) history.replaceState(null, "");
  client.on("logout", (reason) => {
    if (reason !== "erased") forgetLogIn();
    // A new page holds nothing of the last user.
    history.replaceState({ logout: reason === "logout" ? null : { code: reason } }, "", ".");
    location.reload();
  });
  addEventListener("hashchange", takeArrival);
  new Messenger(client).show();
  if (arrival) withScreens((screens) => screens.finishVisit(client, arrival.answer));
}

function setUpPage() {
  const { signal } = new AbortController();
  addSurface({ root: document.body, signal, isInView: true, goTo: goToAddress });
  addEventListener("popstate", followHistory);
  document.documentElement.lang = pageLanguage;
  document.dir = pageDirection;
  start();
  applyAppearance();
  guardComposition(window);
  if (navigator.serviceWorker?.controller?.scriptURL !== fullAddress("worker.js")) {
    navigator.serviceWorker?.register("worker.js").catch((error) => {
      console.warn("The page will need a network to open.", error);
    });
  }
}

if (!isEmbedded && isBrowserSupported) setUpPage();
