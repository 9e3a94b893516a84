// Prints the syntax tree of the module on standard input, without what the minifier may change:
// positions, and the spelling of private names. It uses the parser that is part of Node.js.
const { readFileSync } = require("node:fs");
const { parse } = require("internal/deps/acorn/acorn/dist/acorn");

const privateNames = new Map();

function essence(key, value) {
  if (key === "start" || key === "end") return undefined;
  if (typeof value === "bigint") return `${value}`;
  if (value?.type !== "PrivateIdentifier") return value;
  if (!privateNames.has(value.name)) privateNames.set(value.name, privateNames.size);
  return `#${privateNames.get(value.name)}`;
}

const tree = parse(readFileSync(0, "utf8"), { ecmaVersion: "latest", sourceType: "module" });
for (const statement of tree.body) console.log(JSON.stringify(statement, essence));
