/** Reads the library's public API from the declaration files that tsc emits. */
import { readFileSync } from "node:fs";
import path from "node:path";

interface Statement {
  readonly comment: string;
  readonly code: string;
}

const { collectDeclarations, statementsOf } = (await import(new URL("../declarations.mjs", import.meta.url).href)) as {
  collectDeclarations(entry: string): {
    declarations: { name: string; text: string }[];
    exported: { name: string; as: string }[];
  };
  statementsOf(text: string): Statement[];
};

/** A declaration, or a member of an interface. */
export interface Item {
  /** Empty for a call signature. */
  readonly name: string;
  /** On one line, without comments and modifiers. */
  readonly code: string;
  readonly doc: string;
  readonly example?: string;
  /** Only interfaces have members. */
  readonly members?: readonly Item[];
  /** The types that an interface extends. */
  readonly bases: readonly string[];
}

export interface Api {
  /** Everything that the exports refer to. Names in the runners' modules have a prefix, as in `jest.clusterPerTest`. */
  readonly items: ReadonlyMap<string, Item>;
  /** The names of the items that `mockube` exports, and the names under which it exports them. */
  readonly exported: ReadonlyMap<string, string>;
}

/** Splits at the commas outside of brackets. */
export function splitList(text: string): string[] {
  const parts = [""];
  let depth = 0;
  for (const token of text.match(/=>|./g) ?? []) {
    if ("<([{".includes(token)) depth++;
    if (">)]}".includes(token)) depth--;
    if (token === "," && depth === 0) parts.push("");
    else parts[parts.length - 1] += token;
  }
  return parts.map((part) => part.trim()).filter(Boolean);
}

function parseItem(statement: Statement): Item {
  // a module's header comment may come first
  const comment = statement.comment.slice(statement.comment.lastIndexOf("/**") + 3, -2).replace(/^ *\* ?/gm, "");
  const [doc, example] = comment.split("@example\n").map((part) => part.trim());
  const code = statement.code
    .replace(/\/\*[\s\S]*?\*\/|\b(?:export|declare|readonly) (?=[\w[]+\??[:(]|[a-z]+ )/g, "")
    .replace(/\s+/g, " ")
    .replace(/;(?= \}|$)/g, "");
  const name = /^(?:(?:interface|class|type|const|function) )?(\[Symbol\.\w+\]|\w*)/.exec(code)![1];
  if (!code.startsWith("interface ")) return { name, code, doc, example, bases: [] };
  const body = statement.code.indexOf("{\n");
  const head = statement.code.slice(0, body);
  return {
    name,
    code,
    doc,
    example,
    members: statementsOf(statement.code.slice(body + 1, -1)).map(parseItem),
    bases: splitList(/^(?:export )?interface \w+(?:<.*?>)? extends (.*)/.exec(head)?.[1] ?? ""),
  };
}

/** `folder` has the output of `emitDeclarations`. */
export function readApi(folder: string): Api {
  const { declarations, exported } = collectDeclarations(path.join(folder, "cluster/index.d.ts"));
  const items = new Map(declarations.map(({ name, text }) => [name, parseItem(statementsOf(text)[0])]));
  for (const module of ["vitest", "jest", "mocha", "node-test", "per-test"])
    for (const item of statementsOf(readFileSync(path.join(folder, `testing/runners/${module}.d.ts`), "utf8")).map(
      parseItem,
    ))
      items.set(`${module}.${item.name}`, item);
  return { items, exported: new Map(exported.map(({ name, as }) => [name, as])) };
}
