import { showFailure } from "./dialogs.js";
import { arrange, element, fillIfChanged, focusedElement, setAttributes } from "./elements.js";
import { button } from "./forms.js";
import { nameList, reactionName } from "./names.js";

export function hasReacted(client, message, emoji) {
  return Boolean(client.messages.reaction(message, emoji)?.users?.includes(client.user));
}

export function toggleReaction(client, message, emoji) {
  showFailure(() => client.messages.react(message, emoji, !hasReacted(client, message, emoji)));
}

/** The reactions below a message. Each is a button that adds or removes the user's own. */
export class Reactions {
  node = element("div.reactions", { "aria-live": "off" });
  #client;
  #message;
  #buttons = new Map();

  constructor(client) {
    this.#client = client;
  }

  draw(message, { isReadOnly }) {
    const client = this.#client;
    const hadFocus = this.node.contains(focusedElement());
    const buttons = new Map();
    this.#message = message;
    for (const { emoji, count, users = [] } of message.reactions ?? []) {
      const name = reactionName(emoji);
      if (!name) continue;
      const toggle = () => toggleReaction(client, this.#message, emoji);
      const node = this.#buttons.get(emoji) ?? button([], toggle, "reaction");
      const names = nameList(client, users, count);
      setAttributes(node, {
        "aria-pressed": `${hasReacted(client, message, emoji)}`,
        "aria-label": `${name} ${count}: ${names}`,
        title: names,
        disabled: isReadOnly,
      });
      fillIfChanged(node, count, () => [element("bdi.line", name), `${count}`]);
      buttons.set(emoji, node);
    }
    this.#buttons = buttons;
    arrange(this.node, [...buttons.values()]);
    if (hadFocus && !this.node.contains(focusedElement())) {
      this.node.closest(".message").focus({ preventScroll: true });
    }
  }
}
