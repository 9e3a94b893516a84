// The later screens for files, voice notes and notifications.
import { installAlerts } from "./alerts.js";
import { FileView } from "./file-view.js";
import { openRecorder } from "./recorder.js";
import { FileTray } from "./tray.js";

export { FileTray, installAlerts, openRecorder };

// After a failure, this file can load under two addresses.
if (!customElements.get("rookery-file")) customElements.define("rookery-file", FileView);
