// What bot.ts needs of @types/node, so that the tests need no registry.
declare module "node:fs" {
  function existsSync(path: string): boolean;
  function readFileSync(path: string, encoding: "utf8"): string;
  function renameSync(from: string, to: string): void;
  function writeFileSync(path: string, text: string): void;
}

declare module "node:process" {
  const argv: string[];
}
