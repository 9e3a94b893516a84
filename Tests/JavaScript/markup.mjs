// The web client's parser. test_markup.py puts its modules beside this file.
import assert from "node:assert/strict";
import { test } from "node:test";
import { parseText } from "./markup.js";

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
};
const PLAIN = [
  "2*3*4, 2 ** 3, snake_case_name, src/*/*.c", "~5 or ~6", "¯\\_(ツ)_/¯", ">_<", "-5", "*a\nb*",
  "```", "a\n\n\nb", "[a](javascript:b) data:text/html,c ftp://www.d.org", "https://bank.org@a.org",
  "https:// www.", "<b>a</b>",
];

test("marks, links and mentions", () => {
  for (const [text, parts] of Object.entries(PARSED)) assert.equal(outline(parseText(text)), parts);
});

test("other text stays as it is", () => {
  for (const text of PLAIN) assert.equal(outline(parseText(text)), text);
});

test("a host in another script shows its real name", () => {
  assert.deepEqual(parseText("https://\u0430pple.com")[1].parts, ["xn--pple-43d.com/"]);
});

test("time is linear and nesting is shallow", () => {
  const depth = (parts) =>
    parts.reduce((most, part) => Math.max(most, part.tag ? 1 + depth(part.parts) : 0), 0);
  const pieces = [
    "*", "*a ", "_", "a_", "`", "` ``\n", "a```\n", "[", "[a](", ">", "> ", "- ", "- a\n", " ",
    "\n", "@", "@a", "a@a.", "www.", "http://[", "http://a)", "(", ".",
  ];
  for (const piece of pieces) {
    const start = process.cpuUsage();
    const parts = parseText("".padEnd(100_000, piece) + " a*".repeat(100));
    // Quadratic work would take many seconds.
    assert.ok(process.cpuUsage(start).user < 1e6, piece);
    assert.ok(depth(parts) < 30, piece);
  }
});
