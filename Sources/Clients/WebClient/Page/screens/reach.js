// Words for the refusals of a new chat or friendship.
import { t } from "../page/texts.js";

/** No refusal tells whether a block, a choice of the other user or the server is the reason. */
export const reachRefusals = () => ({
  not_allowed: t(
    "You cannot reach this person now. They may not take requests from you, " +
      "or this server may let only its app connect people.",
  ),
  limit_reached: t(
    "One of you has too many chats, friends or open requests, or the group is full.",
  ),
});
