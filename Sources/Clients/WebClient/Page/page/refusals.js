import { isolated } from "./names.js";
import { t } from "./texts.js";

const commonRefusals = () => ({
  already_friends: t("You are friends already."),
  disabled: t("This account is disabled. Ask the operator of this server."),
  erased: t("The data of this site was deleted from this browser. Log in again."),
  limit_reached: t("The limit is reached. Remove something first."),
  name_taken: t("This name is taken. Choose another one."),
  not_allowed: t("You are not allowed to do this."),
  not_found: t("This is no longer available."),
  not_member: t("This person is no longer in the group."),
  offline: t("No server answers. Check your connection and try again."),
  revoked: t("This device was logged out. Log in again."),
  too_large: t("This is too long. Shorten it."),
  too_long: t("This is too long. Shorten it."),
  unknown_op: t("This server does not have that feature yet. It comes with an upgrade."),
  wrong_credentials: t("The name or the password is wrong."),
});

export const nameRule = () => t("Up to 64 letters a to z, digits, dots, hyphens and underscores.");
export const passwordRule = () => t("8 to 128 characters, and not a common password.");
const fieldRefusals = () => ({
  attachments: t("A file is gone. Attach it again."),
  email: t("This is not an e-mail address."),
  name: t("This name has other characters, or too many."),
  password: t("This password is too short, too long or too common."),
  new: t("This password is too short, too long or too common."),
  seq: t("This message has been deleted."),
  thread: t("This thread is not available."),
});

/** Says in words why something failed. `special` has better words for some codes. */
export function explain(error, special = {}) {
  if (error.field === "otp" && error.retry === "no") return t("This code is wrong or used up.");
  // The app's check has refused a message in its own words.
  if (isolated(error.reason)) return isolated(error.reason);
  const known = error.explanation ?? special[error.code] ?? commonRefusals()[error.code];
  if (typeof known === "string") return known;
  if (error.code === "invalid_field") {
    return fieldRefusals()[error.field] ?? t("This is too long or not valid. Change it.");
  }
  if (error.code === "rate_limited") {
    const seconds = Math.ceil((error.after_ms ?? 1) / 1000);
    return t("Too many attempts. Try again in {seconds} s.", { seconds });
  }
  if (error.retry === "same") return t("The server is busy. Try again in a moment.");
  if (error.name !== "RookeryError") console.error(error);
  return t("That did not work ({reason}).", { reason: error.message });
}
