// The later screens for writing and finding messages.
import { copyMessages } from "./copying.js";
import { SearchResults } from "./search-results.js";
import { MentionSuggestions } from "./suggestions.js";
import { ThreadView } from "./thread-view.js";

export { MentionSuggestions, SearchResults, ThreadView, copyMessages };
