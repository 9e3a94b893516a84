// The web client's parser. test_markup.py puts its modules beside this file.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { withoutMarkdownMarks } from "./markdown-marks.js";
import { parseText } from "./markup.js";

const TARGETS = new Map([["anna", "1"], ["ben.ode", "2"], ["anna maria", "3"]]);
const parse = (text) => parseText(text, TARGETS);
const parseOfBot = (text) => parseText(text, TARGETS, { isOfBot: true });
const shape = (part) => (part.tag ? `‹${part.tag} ${part.href ?? outline(part.parts)}›` : part);
const outline = (parts) => parts.map(shape).join("");

const PARSED = {
  "*a* **b** _c_ ~d~ ~~e~~": "‹strong a› ‹strong b› ‹em c› ‹s d› ‹s e›",
  "**a _b_ *c***": "‹strong a ‹em b› ‹strong c››",
  "*a _b* c_": "‹strong a _b› c_",
  "这是**粗体**字": "这是‹strong 粗体›字",
  "\\*a\\* `*b*` `` c`d ``": "*a* ‹code *b*› ‹code c`d›",
  "a\n```js\n`b`\n> c\n```\nd": "a‹code.block `b`\n> c›d",
  "````\n```\n````": "‹code.block ```›",
  "see ```a b\nc```": "see ‹code.block a b\nc›",
  "```a\nb``` then *c*": "‹code.block b› then ‹strong c›",
  "```a```": "‹code.block a›",
  "```\ncut off": "‹code.block cut off›",
  "> a\n>> b\nc": "‹blockquote a‹blockquote b››c",
  "1. a\n   - b\n2. c": "‹ol ‹li a‹ul ‹li b›››‹li c››",
  "_@anna_, @ben.ode.": "‹em ‹bdi.mention @anna››, ‹bdi.mention @ben.ode›.",
  "_www.a.org/b_c_.": "‹em ‹a https://www.a.org/b_c››.",
  "**https://a.org**,b": "‹strong ‹a https://a.org/››,b",
  "https://a.org/@b_": "‹a https://a.org/@b_›",
  "看https://a.org然后": "看‹a https://a.org/›然后",
  "„https://a.org/b“ https://a.org/c🎉": "„‹a https://a.org/b›“ ‹a https://a.org/c›🎉",
  "https://a.org/東。": "‹a https://a.org/%E6%9D%B1›。",
  "http://[::1]:80/?a[]=1!": "‹a http://[::1]/?a[]=1›!",
  "a_b+c@d.org.": "‹a mailto:a_b+c@d.org›.",
  "[bank.org](https://a.org)": "‹span bank.org ›(‹a https://a.org/›)",
  "@Anna Maria, @Anna Marias": "‹bdi.mention @Anna Maria›, ‹bdi.mention @Anna› Marias",
  "\\*\\*a\\*\\* \\_b_ *c\\* d*": "**a** _b_ ‹strong c* d›",
  "\\> \\`a\\` \\@anna \\[b](http://c.org)": "> `a` @anna [b](‹a http://c.org/›)",
  "*del C:\\temp\\* now*": "‹strong del C:\\temp\\* now›",
  "**.env** *a.txt* __a b__ ...*c*": "‹strong .env› ‹strong a.txt› ‹strong a b› ...‹strong c›",
  "*https://a.org/* **$5**/month": "‹strong ‹a https://a.org/›› ‹strong $5›/month",
  "@annas @all": "‹bdi @annas› ‹bdi @all›",
};
const PLAIN = [
  "2*3*4, 2 ** 3, snake_case_name, src/*/*.c", "~5 or ~6", "¯\\_(ツ)_/¯", ">_<", "-5", "*a\nb*",
  "```", "a\n\n\nb", "[a](javascript:b) data:text/html,c ftp://www.d.org", "https://bank.org@a.org",
  "https:// www.", "<b>a</b>", "01. May", "[a](mailto:b)", "a \\* b \\` \\[c] \\>",
  "if __name__ == self.__dict__", "_draft_(1).pdf", "*_*", "(a)*(b)*(c)", "a.*b.*", "**/lib/**",
  "copy *2024 backup\\*", "move _old build\\_", "del ~tmp cache\\~",
];

test("marks, links and mentions", () => {
  for (const [text, parts] of Object.entries(PARSED)) assert.equal(outline(parse(text)), parts);
});

test("other text stays as it is", () => {
  for (const text of PLAIN) assert.equal(outline(parse(text)), text);
});

test("a host in another script shows its real name", () => {
  assert.deepEqual(parseText("https://\u0430pple.com")[1].parts, ["https://xn--pple-43d.com/"]);
});

/** Yields texts of up to twelve random pieces. `ROOKERY_WEB_SEED` picks other ones. */
function* randomTexts(pieces, separator, count) {
  let state = Number(process.env.ROOKERY_WEB_SEED ?? 1);
  const below = (bound) => (state = (state * 48_271 + 1) % 2_147_483_647) % bound;
  const piece = () => pieces[below(pieces.length)];
  while (count-- > 0) yield Array.from({ length: 1 + below(12) }, piece).join(separator);
}

test("paths, patterns and faces stay as they are, in any order", () => {
  const pieces = readFileSync("literal-texts.txt", "utf8").trim().split("\n");
  const words = (part) => part.parts?.map(words).join("") ?? part;
  for (const text of randomTexts(pieces, " ", 3000)) {
    assert.equal(parse(text).map(words).join(""), text);
    assert.equal(parseOfBot(text).map(words).join(""), text);
  }
});

const SIGNS = [..."***__~``[]()>-./:@ab1é字😀    \n", "**", "```", "\n> ", "\n- ", "\n1. ", "@anna"];
const LINKS = [" https://a.org/", "](http://a.org/)", " mailto:a@b.org "];
/** What the source of each element may have before and after its content. */
const MARKS_OF_TAGS = {
  strong: ["(\\*\\*?|__)", "(\\*\\*?|__)"], "strong.slanted": ["\\*{3}", "\\*{3}"],
  em: ["_", "_"], s: ["~~?", "~~?"], code: ["``?", "``?"], "code.block": ["`{3,}", "(`{3,})?"],
  span: ["\\[", "\\]"], li: ["[-*.)]", ""], blockquote: [">+", ">*"],
};

/** A pattern for the texts, without their spaces, that have nothing but this part and its marks. */
function sourcePattern(part, gap = "") {
  if (!part.tag) {
    const escape = (sign) => ("*_~`[@>".includes(sign) ? "\\\\?" : "");
    const pattern = (sign) => `${gap}${escape(sign)}\\u{${sign.codePointAt(0).toString(16)}}`;
    return [...part.replace(/\s/g, "")].map(pattern).join("");
  }
  const [open, close] = MARKS_OF_TAGS[part.tag] ?? ["", ""];
  const inner = (child) => sourcePattern(child, part.tag === "blockquote" ? ">*" : gap);
  const content = [part.title ?? "", ...part.parts].map(inner).join("");
  return `${gap}${part.value ?? ""}${open}${content}${gap}${close}`;
}

test("a random text loses only the marks of its elements", () => {
  for (const text of randomTexts([...SIGNS, ...LINKS, "\\", "\\"], "", 4000)) {
    const pattern = parse(text).map((part) => sourcePattern(part)).join("");
    assert.match(text.replace(/\s/g, ""), new RegExp(`^${pattern}$`, "u"), JSON.stringify(text));
  }
});

test("a backslash goes only if a mark would act without it", () => {
  let escapes = 0;
  for (const text of randomTexts([..."**_~`aa  .>[", " @anna ", "\\"], "", 10_000)) {
    const shown = outline(parse(text));
    if (text.split("\\").length !== 2 || shown.includes("\\")) continue;
    // Here the backslash divides a run of marks, and the whole run would be another mark.
    if (/([*_~`])\\\1|\\([*_~])\2/.test(text)) continue;
    escapes += 1;
    assert.notEqual(outline(parse(text.replace("\\", ""))), shown, JSON.stringify(text));
  }
  assert.ok(escapes > 20, `${escapes} escapes`);
});

test("only bots get headings, rules and tables", () => {
  const table = (rows) => `‹div.table ‹table ${rows.map((row) => `‹tr ${row}›`).join("")}››`;
  for (const [text, shown] of Object.entries({
    "# a *b*\n\n### c\n---\n#d": "‹h3 a ‹em b››‹h4 c›‹hr ›#d",
    "| a | b |\n|:-:|--:|\n| <i> | c\\|d | e |\n\nf": `${table([
      "‹th.centred a›‹th.trailing b›", "‹td.centred <i>›‹td.trailing c|d›‹td e›",
    ])}f`,
    "a | b\n--|-\n| **c": table(["‹th a›‹th b›", "‹td **c›‹td ›"]),
    "|![a](https://a.org)|\n|-": table(["‹th !‹span a ›(‹a https://a.org/›)›"]),
    "|https://a.org<br>b|\n|-": table(["‹th ‹a https://a.org/›\nb›"]),
    "|a|\n|-|-|": "|a|\n|-|-|",
    "a | b\nc | d": "a | b\nc | d",
    "```\n# a\n```": "‹code.block # a›",
  })) {
    assert.equal(outline(parseText(text, TARGETS, { isOfBot: true })), shown);
    assert.doesNotMatch(outline(parse(text)), /‹(h|table)/);
  }
  for (const piece of ["|", "|-", "|-\n", "- ", "-", " ", "# a\n", "a|\n", "\\|", "> |-\n"]) {
    const start = process.cpuUsage();
    parseText("a|b\n".padEnd(100_000, piece) + "x", TARGETS, { isOfBot: true });
    assert.ok(process.cpuUsage(start).user < 1e6, piece);
  }
});

test("the answers of bots have the blocks and the emphasis of CommonMark", () => {
  const blocks = (part) => {
    const content = part.parts?.map(blocks).join("") ?? part;
    if (!part.tag || /^(a|bdi|span|div)/.test(part.tag)) return content;
    return `‹${[part.tag, part.value, part.title].filter(Boolean).join(":")} ${content}›`;
  };
  const answers = readFileSync("bot-answers.txt", "utf8").split("\n§ answer\n").slice(1);
  assert.equal(answers.length, 40);
  const differences = answers.flatMap((answer) => {
    const [text, expected] = answer.trimEnd().split("\n§ outline\n");
    const shown = parseOfBot(text).map(blocks).join("");
    return shown === expected ? [] : { shown, expected };
  });
  assert.deepEqual(differences, []);
});

test("bots have the page's links and mentions, and its deviations from CommonMark", () => {
  for (const [text, shown] of Object.entries({
    "_@anna_ \\@anna `@anna`": "‹em ‹bdi.mention @anna›› @anna ‹code @anna›",
    "a\\_b@c.org <d@e.org>": "‹a mailto:a_b@c.org› ‹a mailto:d@e.org›",
    "https://a.org/b\\_c\\\nd": "‹a https://a.org/b_c›\nd",
    "[a](javascript:b) <javascript:c> &lt;": "[a](javascript:b) <javascript:c> &lt;",
    "[a](https://bank.org@a.org)": "[a](https://bank.org@a.org)",
    "**注意：**这里": "‹strong 注意：›这里",
    "Bring:\n-": "Bring:\n-",
  })) assert.equal(outline(parseOfBot(text)), shown);
});

test("a bot's paths, file names and formulas stay as they are", () => {
  for (const text of [
    "C:\\Program Files (x86)\\_old\\.git", "logs\\*.txt", "C:\\temp\\\nD:\\", ".\\_a and ~\\.ssh",
    "__main__, __enter__() and __about__.py", "a*b*c", "2**8 + 3**2", "(a)*(b)*(c)", "a.*b.*",
    "(a+b)**2 + (c)**2", "**/lib/**", "**/*.js, src/**/*.ts", "*.log or *.*", "SELECT a.*, b.*",
    "Use *args and 2*(3+4)", "Use *args and (a)*(b)", "$HOME\\.ssh", "src\\.env",
    "node_modules\\.bin", "__version__", "__len__ of __tests__",
  ]) assert.equal(outline(parseOfBot(text)), text);
});

test("a bot's emphasis and escapes work beside paths", () => {
  for (const [text, shown] of Object.entries({
    "**C:\\temp\\*.log**, *D:\\a*": "‹strong C:\\temp\\*.log›, ‹em D:\\a›",
    "**C:\\temp\\** *del C:\\a\\* now*": "‹strong C:\\temp\\› ‹em del C:\\a\\* now›",
    "C:\\temp and \\*a\\* b\\_c 1\\. \\\\": "C:\\temp and *a* b_c 1. \\",
    "C:\\\\temp\\\\\\*.log *a\\\\*": "C:\\temp\\*.log ‹em a\\›",
    "**__init__.py** _see __init__.py_": "‹strong __init__.py› ‹em see __init__.py›",
    "**2*3*4** *2*3* *count(*) or *.* too*": "‹strong 2*3*4› ‹em 2*3› ‹em count(*) or *.* too›",
    "__so bold__ _my_file.txt_ **5**kg": "‹strong so bold› ‹em my_file.txt› ‹strong 5›kg",
    "**Area: 2*(3+4)** ok": "‹strong Area: 2*(3+4)› ok",
    "**Use x**2 here**": "‹strong Use x**2 here›",
    "C:\\temp done\\!": "C:\\temp done!",
    "In C:\\temp 1\\.5 GB": "In C:\\temp 1.5 GB",
    "و**نص** ו**שלום**": "و‹strong نص› ו‹strong שלום›",
    "\\`C:\\temp\\` or \\`b\\`": "`C:\\temp` or `b`",
    "**a**/**b** *c*/*d*": "‹strong a›/‹strong b› ‹em c›/‹em d›",
    "C:\\temp has a\\_b, a~~b~~c": "C:\\temp has a_b, a‹s b›c",
    "**/help** **.env** **src/**": "‹strong /help› ‹strong .env› ‹strong src/›",
    "*https://a.org/* 这是*斜体*字": "‹em ‹a https://a.org/›› 这是‹em 斜体›字",
  })) assert.equal(outline(parseOfBot(text)), shown);
});

test("a tab in a bot's message advances to the next multiple of four columns", () => {
  for (const [text, shown] of Object.entries({
    " \tmake\tall": "‹code.block make\tall›",
    "   \t\tmake": "‹code.block \tmake›",
    ">\t\tmake": "‹blockquote ‹code.block   make››",
    ">\tnote": "‹blockquote note›",
    "1.\t\tmake": "‹ol ‹li ‹code.block  make›››",
    "1.\ttea\n\n\t\tmake": "‹ol ‹li tea‹code.block make›››",
    "- tea\n  \t- green": "‹ul ‹li tea‹ul ‹li green››››",
    "- ```\n  \tmake\n  ```": "‹ul ‹li ‹code.block \tmake›››",
    "- tea\n\t```\n\tmake\n\t```\n\tdone": "‹ul ‹li tea‹code.block make›done››",
    "_\t_\t_\n#\tTea\t#": "‹hr ›‹h3 Tea›",
  })) assert.equal(outline(parseOfBot(text)), shown, JSON.stringify(text));
});

test("time is linear and nesting is shallow", () => {
  const depth = (parts) =>
    parts.reduce((most, part) => Math.max(most, part.tag ? 1 + depth(part.parts) : 0), 0);
  const pieces = [
    "*", "*a ", "_", "a_", "`", "` ``\n", "a```\n", "[", "[a](", ">", "> ", "- ", "- a\n", " ",
    "\n", "@", "@a", "a@a.", "www.", "http://[", "http://a)", "(", ".", "\\", "\\*", "\\*a ",
    " \\`", " \\[", "\\>", " @a", "@anna ", "[a](http://a", "__a ", "_a-", "\t", "#", " #", "~",
    "*a _b ", "**a*", "1. ", "\n  - a", "<http://", "a\\_", "=", "a|b\n-|-|-\n",
    "C:\\", "\\a ", "%a", "**/", "a\\*",
  ];
  for (const piece of pieces) {
    const start = process.cpuUsage();
    const text = "".padEnd(100_000, piece) + " a*".repeat(100);
    const parts = [parse(text), parseOfBot(text), parseOfBot(`# a ${text}`)].flat();
    // Quadratic work would take many seconds.
    assert.ok(process.cpuUsage(start).user < 2e6, piece);
    assert.ok(depth(parts) < 30, piece);
  }
});

test("a notification loses the marks of Markdown, and nothing else", () => {
  for (const [text, shown] of Object.entries({
    "## Order\n**Shipped**: 2 * 3 mugs": "Order\nShipped: 2 * 3 mugs",
    "Run:\n  ```sh\n# all **of** it\n  ```\n# Done": "Run:\n# all **of** it\nDone",
    "| a |\r\n|:--|\r\n| 1 |": "| a |\r\n| 1 |",
    "**[`a`](https://a.org/b_(c))**, 已**发货**": "`a`, 已发货",
  })) assert.equal(withoutMarkdownMarks(text), shown);
  for (const text of [
    "#1", "2**8 + 3**2", "a ** b ** c", "**a…", "**** 1234", "`**a**`", "a[0](x)", "a\n:-|", "```",
  ]) assert.equal(withoutMarkdownMarks(text), text);
});
