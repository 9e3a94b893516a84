// Finds the backslashes, stars and underscores that belong to a path, a name or a formula.
// Deviates: CommonMark §2.4 and §6.2 would show `C:\temp\*.log` as `C:\temp*.log`, and `2*3*4` as
// 234 with an italic 3. Bots often pass such texts on without escaping them.
import { ENCLOSING_SIGNS, isInWord } from "./markup-tokens.js";

/** Each of these signs makes a word a path. An escaped path, such as `C:\\temp`, has none. */
const PATH_SIGNS = [
  // CommonMark has no escape for a letter or a digit.
  /(?<!\\)\\[\p{L}\d]/u,
  // `C:\`, `%TEMP%\`, `..\` and `~\`.
  /(\b[a-z]:|%\w{1,64}%|^[("'*_]{0,4}(\.\.?|~))\\(?!\\)/i,
  // `\\nas\`.
  /^[("'*_]{0,4}\\\\[\w.$-]{1,64}\\/,
  // `logs\*.txt` and `node_modules\@types`.
  /[\p{L}\d]\\(\*\.[\p{L}\d*]|@)/u,
];
/** How the second and the third word of a folder's name begin, as in `Program Files (x86)`. */
const LATER_FOLDER_WORDS = [/^[\p{L}\d(]/u, /^[\p{Lu}\d(]/u];
/** Python's names that also occur alone. Any other `__word__` is bold. */
const SPECIAL_NAME = /^__(init|main|name|file|dict|class|all|doc|str|repr|call|future|pycache)__/;

/** @type {(text: string) => Set<number>} Returns their indices. */
export function backslashesOfPaths(text) {
  const indices = new Set();
  let nextWords = /** @type {RegExp[]} */ ([]);
  for (const { 0: word, index } of text.matchAll(/\S+/g)) {
    const continuesPath = text[index - 1] === " " && nextWords[0]?.test(word);
    nextWords = continuesPath ? nextWords.slice(1) : [];
    if (!word.includes("\\")) continue;
    if (!continuesPath && !PATH_SIGNS.some((sign) => sign.test(word))) continue;
    for (const backslash of word.matchAll(/\\/g)) indices.add(index + backslash.index);
    // A file's name or the end of a clause ends the path.
    nextWords = /\\[\p{L}\d_-]+$/u.test(word) ? LATER_FOLDER_WORDS : [];
  }
  return indices;
}

/** @type {(run: string, before: string, after: string) => boolean} */
export function mayStartEmphasis(run, before, after) {
  if (run === "~~") return true;
  // `2*3`, `C:\_old`, `count(*)` and `"*"`.
  if (isInWord(before.at(-1)) || /(?<!\\)\\$/.test(before) || /^[)\]},;]/.test(after)) return false;
  if (ENCLOSING_SIGNS.test(before.slice(-1) + after.slice(0, 1))) return false;
  // `(a+b)**2` and `src/**/`. Other double stars are nearly always meant, as in `**.env**`.
  if (run.startsWith("**")) return !/^(\)[\d(]|\/\/)/.test(before.slice(-1) + after);
  // `(a)*b`, `src/*` and `a.*`, but not `*yes*/*no*`.
  const followsCode = /([)\]}]|(?<![*_])\/|(?<!\.)\.)$/.test(before);
  // `*.log`, `*.*` and `*/`.
  const isPattern = /^(\/|\.[\p{L}\d*])/u.test(after);
  // `__init__.py` and `__enter__()`.
  const isName = run[0] === "_" && /^[\p{L}\w-]*_([./\\][\p{L}\d]|\()/u.test(after);
  return !followsCode && !isPattern && !isName && !SPECIAL_NAME.test(run + after);
}

/** @type {(run: string, before: string, after: string) => boolean} */
export function mayEndEmphasis(run, before, after) {
  if (run === "~~") return true;
  const around = before.slice(-1) + after.slice(0, 1);
  if (ENCLOSING_SIGNS.test(around)) return false;
  // `2**8` and `src/**/`, but not `**5**kg`.
  if (run.startsWith("**")) return !/^(\d\d|\/\/)/.test(around);
  // `2*3`, `C:\temp\*`, `src/*`, `count(*)` and `*.*`.
  const isInside = isInWord(before.at(-1)) && isInWord(after[0]);
  const followsCode = /((?<!\\)\\|[/([{]|[\s\\/]\*\.)$/.test(before);
  // `__init__.py` and `report*.pdf`.
  return !isInside && !followsCode && !/^\.[a-z\d]/.test(after);
}
