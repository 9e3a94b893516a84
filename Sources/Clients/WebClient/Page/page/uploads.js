import { element } from "./elements.js";
import { fileSize } from "./names.js";
import { t } from "./texts.js";

export function uploadRefusals(client) {
  const bytes = client.session?.limits.attachment_bytes;
  // Operators set limits in MiB, and a file of as many MB fits.
  const limit = fileSize(bytes % 2 ** 20 === 0 ? (bytes / 2 ** 20) * 1e6 : bytes);
  return {
    too_large: limit
      ? t("This file is too large. The limit is {limit}.", { limit })
      : t("This file is too large."),
    invalid_field: t("This server does not take files of this type."),
    limit_reached: t("Your space for files is full."),
    not_allowed: t("This server takes no files."),
    overloaded: t("This server takes no files at the moment."),
    unreadable: t("This file cannot be read."),
    unremovable_metadata: t("This file may tell where it was made. Use “Send as files”."),
  };
}

/** A hidden input. Its `click()` lets the user choose files. */
export function fileInput(attributes, take) {
  const input = element("input", { type: "file", hidden: true, ...attributes });
  input.onchange = () => {
    if (input.files.length > 0) take([...input.files]);
    input.value = "";
  };
  return input;
}
