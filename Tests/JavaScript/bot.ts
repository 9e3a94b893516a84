// Answers each message. Example: node bot.js KEY http://127.0.0.1:8081
import { existsSync, readFileSync, renameSync, writeFileSync } from "node:fs";
import { argv } from "node:process";
import { connect, type Positions } from "rookery-client";

const [key, ...url] = argv.slice(2);
const file = "positions.json";
const positions: Positions = existsSync(file) ? JSON.parse(readFileSync(file, "utf8")) : {};
const bot = await connect({ url, key });

for await (const message of bot.inbox.read(positions)) {
  await bot.answerOnce(message, `Re: ${message.text}`);
  console.log(JSON.stringify({ text: message.text, node: bot.session?.node }));
  positions[message.chat] = message.position;
  writeFileSync(`${file}.new`, JSON.stringify(positions));
  renameSync(`${file}.new`, file);
}
