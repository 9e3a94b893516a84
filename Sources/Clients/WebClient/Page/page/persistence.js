// Keeps the log-in when the browser evicts the page's storage.
import { preference, setPreference } from "./preferences.js";

/**
 * Scripts can neither see nor delete the refresh cookie, and a log-out without a connection leaves
 * it valid. So this second cookie says whether the page may use it.
 */
const LOG_IN_COOKIE = "rookery_logged_in=1";
const LOG_IN_SECONDS = 30 * 86_400;

export function wasLoggedIn() {
  return document.cookie.split("; ").includes(LOG_IN_COOKIE);
}

export function rememberLogIn() {
  document.cookie = `${LOG_IN_COOKIE}; Max-Age=${LOG_IN_SECONDS}; SameSite=Strict`;
  // Firefox passes the question on to its user, so the page asks only once.
  if (preference("persistence")) return;
  setPreference("persistence", "asked");
  navigator.storage?.persist?.().catch(console.info);
}

export function forgetLogIn() {
  document.cookie = `${LOG_IN_COOKIE}; Max-Age=0; SameSite=Strict`;
}
