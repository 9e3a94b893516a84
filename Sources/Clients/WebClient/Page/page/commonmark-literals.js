// Finds the backslashes, stars and underscores that belong to a path, a name or a formula.
// Deviates: CommonMark §2.4 and §6.2 would show `C:\temp\*.log` as `C:\temp*.log`, and `2*3*4` as
// 234 with an italic 3. Bots often pass such texts on without escaping them.
import { ENCLOSING_SIGNS, UNDERSCORED_NAME, isInWord } from "./markup-tokens.js";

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
  // `src\.env`.
  /\p{L}\\\.\p{L}/u,
];
/** How the second and the third word of a folder's name begin, as in `Program Files (x86)`. */
const LATER_FOLDER_WORDS = [/^[\p{L}\d(]/u, /^[\p{Lu}\d(]/u];
/** A word whose only backslash escapes the end of a sentence or a decimal point. */
const ESCAPED_PROSE = /^[^\\]*\\[!.]\d*$/;
/** Arabic and Hebrew attach "and" to the next word, so emphasis may begin after their letters. */
const ATTACHED_PREFIX = /[\p{sc=Arab}\p{sc=Hebr}]$/u;

/** @type {(text: string) => Set<number>} Returns their indices. */
export function backslashesOfPaths(text) {
  const indices = new Set();
  let nextWords = /** @type {RegExp[]} */ ([]);
  for (const { 0: word, index } of text.matchAll(/\S+/g)) {
    const mayContinue = text[index - 1] === " " && nextWords[0]?.test(word);
    const continuesPath = mayContinue && !ESCAPED_PROSE.test(word);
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
  const followsWord = isInWord(before.at(-1)) && !ATTACHED_PREFIX.test(before);
  // `2*3`, `C:\_old`, `count(*)` and `"*"`.
  if (followsWord || /(?<!\\)\\$/.test(before) || /^[)\]},;]/.test(after)) return false;
  if (ENCLOSING_SIGNS.test(before.slice(-1) + after.slice(0, 1))) return false;
  // `(a+b)**2` and `src/**/`. Other double stars are nearly always meant, as in `**.env**`.
  if (run.startsWith("**")) return !/^(\)[\d(]|\/\/)/.test(before.slice(-1) + after);
  // `(a)*b`, `src/*` and `a.*`, but not `*yes*/*no*`.
  const followsCode = /([)\]}]|(?<![*_])\/|(?<!\.)\.)$/.test(before);
  // `*.log`, `*.*` and `*/`.
  const isPattern = /^(\/|\.[\p{L}\d*])/u.test(after);
  // `__init__.py` and `__enter__()`.
  const isName = run[0] === "_" && /^[\p{L}\w-]*_([./\\][\p{L}\d]|\()/u.test(after);
  return !followsCode && !isPattern && !isName && !UNDERSCORED_NAME.test(run + after);
}

/** @type {(run: string, before: string, after: string) => boolean} */
export function mayEndEmphasis(run, before, after) {
  if (run === "~~") return true;
  const around = before.slice(-1) + after.slice(0, 1);
  if (ENCLOSING_SIGNS.test(around)) return false;
  // `2**8`, `x**2` and `src/**/`, but not `**5**kg`.
  if (run.startsWith("**")) return !/^([a-z\d]\d|\/\/)/i.test(around);
  // `2*3`, `2*(3+4)` and `(a)*(b)`.
  const followsOperand = isInWord(before.at(-1)) || /[)\]]$/.test(before);
  const isInside = followsOperand && (isInWord(after[0]) || after[0] === "(");
  // `C:\temp\*`, `src/*`, `count(*)` and `*.*`.
  const followsCode = /((?<!\\)\\|[/([{]|[\s\\/]\*\.)$/.test(before);
  // `__init__.py` and `report*.pdf`.
  return !isInside && !followsCode && !/^\.[a-z\d]/.test(after);
}
