// The forms for a user who is not logged in.
import { element, fill } from "./elements.js";
import { actionButton, button, field, form, problem } from "./forms.js";
import { icon } from "./icons.js";
import { loadScreens } from "./loader.js";
import { isolated } from "./names.js";
import { removeNotifications } from "./notifications.js";
import { setPreference } from "./preferences.js";
import { nameRule, passwordRule, explain } from "./refusals.js";
import { currentRoute, takeArrival } from "./routes.js";
import { t } from "./texts.js";

/** For a node that does not say what it offers. */
const USUAL_WAYS = { registration: true, password_reset: false, providers: [] };

/** Shows the forms until `logIn` succeeds, and resolves to the client. `error` says why. */
export function showLogIn(logIn, logIns, error, arrival) {
  // A link for a new password also opens while somebody is logged in.
  if (!currentRoute().reset) {
    removeNotifications().catch((error) => {
      console.info("This browser gives no access to earlier notifications.", error);
    });
    navigator.clearAppBadge?.().catch(console.info);
  }
  // A browser holds one log-in, so this tab follows when another one logs in.
  const otherTabs = new BroadcastChannel(`login ${location.pathname}`);
  otherTabs.onmessage = () => location.reload();
  return new Promise((resolve) => {
    async function enter(credentials) {
      resolve(await logIn(credentials));
      for (const name of ["account version", "account notice"]) setPreference(name, "");
      onhashchange = null;
      otherTabs.postMessage(null);
      otherTabs.close();
    }
    const door = new Door(enter, logIns);
    onhashchange = () => door.open(null, takeArrival());
    door.open(error, arrival);
  });
}

class Door {
  #enter;
  #logIns;
  /** A promise of what the cluster offers. */
  #ways;

  constructor(enter, logIns) {
    this.#enter = enter;
    this.#logIns = logIns;
    this.#ways = logIns.ways().catch((error) => {
      console.info("The node does not list its ways to log in.", error);
      return USUAL_WAYS;
    });
  }

  async open(error, arrival) {
    const { invite, reset } = currentRoute();
    if (arrival) this.#arrive(arrival).catch((failure) => this.#showLogIn(failure));
    else if (reset) this.#showReset(reset).catch((failure) => this.#showLogIn(failure));
    else if (invite && !error && (await this.#ways).registration) this.#showRegistration();
    else this.#showLogIn(error);
  }

  async #arrive({ assertion, answer }) {
    this.#show(null, element("p", t("One moment …")));
    const screens = await loadScreens();
    if (!assertion) return screens.returnFromProvider(answer, this.#enter);
    const back = button(t("Back to the log-in"), () => this.#showLogIn(), "link");
    return this.#show(null, screens.assertionQuestion(assertion, this.#enter), back);
  }

  async #providerButtons() {
    const { providers } = await this.#ways;
    const buttons = (screens) => providers.map(screens.providerButton);
    return providers.length > 0 && loadScreens().then(buttons, (error) => problem(explain(error)));
  }

  get #typedName() {
    return document.querySelector("[name=name]")?.value;
  }

  #show(title, content, ...others) {
    const header = element("header", icon("rook"), element("h1", "Rookery"));
    const parts = [header, invitationNotice(), title && element("h2", title), content, others];
    fill(document.body, element("main.login", parts));
    content.querySelector("input:not([readonly])")?.focus();
  }

  /** The form does not wait for the node's answer. The other ways appear below it. */
  async #showLogIn(error) {
    const submit = ({ name, ...proof }) => this.#enter({ name: name.trim(), ...proof });
    const hint = element("span");
    // Another account may have no second factor.
    const oninput = () => content.elements.otp?.parentNode.remove();
    const content = form(
      { submit, fieldOf: { wrong_credentials: "password" } },
      error && problem(explain(error)),
      accountNameField({ value: this.#typedName, hint, oninput }),
      passwordControls(t("Password"), { autocomplete: "current-password" }),
      element("button.primary", t("Log in")),
    );
    const others = element("div.stack");
    this.#show(null, content, others);
    const ways = await this.#ways;
    const request = () => this.#showRequest();
    fill(hint, addressHint(ways));
    fill(
      others,
      await this.#providerButtons(),
      ways.registration && button(t("Create account"), () => this.#showRegistration()),
      ways.password_reset && actionButton(t("Forgot your password?"), request, "link"),
      !ways.registration && element("small", t("For an account, ask the operator of this server.")),
    );
  }

  async #showRegistration() {
    const submit = ({ name, password, ...profile }) => {
      const given = Object.entries(profile).filter(([, value]) => value.trim());
      return this.#enter({ name: name.trim(), password, register: Object.fromEntries(given) });
    };
    const words = { not_allowed: t("For an account, ask the operator of this server.") };
    const nameHint = `${t("You log in with it.")} ${nameRule()}`;
    const hint = t("Others see it beside your messages.");
    const ways = await this.#ways;
    const content = form(
      { submit, words, fieldOf: { name_taken: "name" } },
      field(t("Display name"), { name: "display_name", autocomplete: "name", dir: "auto", hint }),
      accountNameField({ value: this.#typedName, hint: nameHint }),
      passwordControls(t("Password"), { autocomplete: "new-password", hint: passwordRule() }),
      (ways.password_reset || ways.email_confirmation) && emailField(ways),
      element("button.primary", t("Create account")),
    );
    const other = button(t("I have an account"), () => this.#showLogIn(), "link");
    const others = element("div.stack", await this.#providerButtons(), other);
    this.#show(t("New account"), content, others);
  }

  async #showRequest() {
    const name = { value: this.#typedName, hint: addressHint(await this.#ways) };
    const content = (await loadScreens()).resetRequestForm(this.#logIns, name);
    const back = button(t("Back to the log-in"), () => this.#showLogIn(), "link");
    this.#show(t("Forgot your password?"), content, back);
  }

  async #showReset(link) {
    const next = { enter: this.#enter, giveUp: (error) => this.#showLogIn(error) };
    const content = (await loadScreens()).resetForm(this.#logIns, link, next);
    const back = button(t("Back to the log-in"), () => location.replace("."), "link");
    this.#show(t("Choose a password"), content, back);
  }
}

function addressHint(ways) {
  return ways.email_confirmation && t("Or your confirmed e-mail address.");
}

/** The title comes from the link. The cluster names the group after the log-in, before joining. */
function invitationNotice() {
  const { invite, title, confirm } = currentRoute();
  if (confirm) return element("p.invitation", t("Log in to confirm your e-mail address."));
  const name = title && element("b", isolated(title));
  return invite && element("p.invitation", t("You are invited to a group"), name);
}

export function accountNameField(attributes) {
  const typing = { autocomplete: "username", autocapitalize: "none", spellcheck: "false" };
  return field(t("Name"), { name: "name", required: true, dir: "ltr", ...typing, ...attributes });
}

export function emailField(ways, value) {
  const hint = ways.password_reset
    ? t("Optional. It helps if you forget your password. Other users do not see it.")
    : t("Optional. Other users do not see it.");
  const typing = { inputmode: "email", autocomplete: "email", autocapitalize: "none", dir: "ltr" };
  return field(t("E-mail address"), { name: "email", value, hint, ...typing });
}

export function passwordControls(label, attributes) {
  const typing = { type: "password", autocapitalize: "none", spellcheck: "false", dir: "ltr" };
  const box = field(label, { name: "password", required: true, ...typing, ...attributes });
  const input = box.querySelector("input");
  const onchange = ({ target }) => (input.type = target.checked ? "text" : "password");
  const choice = element("input", { type: "checkbox", onchange });
  box.append(element("label.reveal", choice, t("Show password")));
  return box;
}
