import { element } from "../page/elements.js";
import { actionButton, loading } from "../page/forms.js";
import { icon } from "../page/icons.js";
import { t } from "../page/texts.js";
import { dayName } from "../page/times.js";
import { withProof } from "./proof.js";

export function deviceList(client) {
  function row({ device, client: app, last_seen }, reload) {
    const isThis = device === client.session?.device;
    const lastUse = last_seen && t("Last used: {day}", { day: dayName(last_seen) });
    const use = isThis ? t("This device") : lastUse;
    const name = app?.name ?? t("Unnamed app");
    const removeDevice = (proof) => client.account.removeDevice(device, proof);
    const remove = () => withProof(client, removeDevice).then(reload);
    return element(
      "div.row.option",
      icon("device"),
      element("span.lines", element("b.line", name), element("small", use)),
      !isThis && actionButton(t("Remove"), remove),
    );
  }

  return loading(async (reload) => {
    const { devices } = await client.call("GET", "/v1/devices");
    return devices.map((device) => row(device, reload));
  });
}
