// The later screens for writing and finding messages.
import { findMessages, findPeople } from "./hits.js";
import { ThreadView } from "./thread-view.js";

export { ThreadView, findMessages, findPeople };
