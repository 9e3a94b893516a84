// The elements `<rookery-chat>` and `<rookery-chats>`, which show the web client's views in any
// page. The manual's page "Embedding a chat" describes them.
import { connect } from "./client.js";
import { followLanguage, setTexts } from "./embed/app-texts.js";
import { ChatPane } from "./embed/chat-pane.js";
import { RookeryElement } from "./embed/custom-element.js";
import { ListPane } from "./embed/list-pane.js";
import { SharedLogIns } from "./embed/shared-log-ins.js";

export { setTexts };

const sharedLogIns = new SharedLogIns(connect);
followLanguage(RookeryElement.redrawAll);

for (const [tag, Pane] of Object.entries({ "rookery-chat": ChatPane, "rookery-chats": ListPane })) {
  // A page may load this file from several nodes.
  if (customElements.get(tag)) continue;
  customElements.define(tag, class extends RookeryElement {
    constructor() {
      super(Pane, sharedLogIns);
    }
  });
}
