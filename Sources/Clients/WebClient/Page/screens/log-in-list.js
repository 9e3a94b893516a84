// The user's log-ins, which she can end.
import { element } from "../page/elements.js";
import { actionButton } from "../page/forms.js";
import { isolated } from "../page/names.js";
import { t } from "../page/texts.js";
import { dateAndTime } from "../page/times.js";
import { withProof } from "./proof.js";

/**
 * @param {import("./security.js").Security} security
 * @param {import("../client/own-account.js").LogIn[]} logIns
 */
export function logInControls({ client, finish }, logIns) {
  /** @param {import("../client/own-account.js").LogIn} logIn */
  function row({ login, client: app, began, refreshed, ip, current }) {
    async function end() {
      await withProof(client, (proof) => client.account.endLogIn(login, proof)).catch((error) => {
        // It has ended meanwhile.
        if (error.code !== "not_found") throw error;
      });
      await finish(t("The log-in has ended."));
    }
    const name = app?.name || t("Unnamed app");
    const facts = [
      current && t("This log-in"),
      began && t("Since {time}", { time: dateAndTime(began) }),
      refreshed && refreshed !== began && t("Renewed {time}", { time: dateAndTime(refreshed) }),
      ip && isolated(ip),
    ].filter(Boolean).join(" · ");
    const control = !current && actionButton(t("End"), end, "plain", {});
    if (control) control.ariaLabel = `${t("End")}: ${isolated(name)}, ${facts}`;
    const title = element("b.line", isolated(name));
    return element("div.row", element("span.lines", title, element("small", facts)), control);
  }

  async function endOthers() {
    await withProof(client, (proof) => client.account.endOtherLogIns(proof));
    await finish(t("All other log-ins have ended."));
  }

  const others = logIns.some(({ current }) => !current) && [
    element("small", t("If you do not know a log-in, end it and change your password.")),
    element("div.buttons", actionButton(t("End all other log-ins"), endOthers, "plain.danger", {})),
  ];
  return [logIns.map(row), others];
}
