import { unsimulatedOrUnknown } from "../../../kernel/unsimulated.js";
import type { Process } from "../../../program.js";
import { rulesOf, UsageError } from "../../options.js";
import { inputOf, readAll } from "../../streams.js";
import { type JqJson, JsonError, JsonReader, objectOf } from "./json.js";

export interface JqOptions {
  has(letter: string): boolean;
  readonly filter: string;
  readonly paths: readonly string[];
  readonly indent: string;
  readonly variables: ReadonlyMap<string, JqJson>;
}

const OPTIONS = `
  c,compact-output r,raw-output n,null-input s,slurp e,exit-status j,join-output a,ascii-output S,sort-keys C,color-output M,monochrome-output
  R,raw-input f,from-file --tab --unbuffered
`;

function parse(text: string, name: string): JqJson[] {
  try {
    const reader = new JsonReader(text);
    const values: JqJson[] = [];
    for (let value = reader.next(); value !== undefined; value = reader.next()) values.push(value);
    return values;
  } catch (error) {
    throw error instanceof JsonError ? new UsageError(`Invalid JSON text passed to --${name}`) : error;
  }
}

/** Parses the command line: some options have two values, and options may follow the filter. Throws UsageError. */
export async function readJqOptions(process: Process): Promise<JqOptions> {
  const found = new Set<string>();
  const rest: string[] = [];
  const variables = new Map<string, JqJson>();
  const positional: JqJson[] = [];
  let [indent, kind]: [string, "" | "args" | "jsonargs"] = ["  ", ""];
  const left = process.args.slice(1);
  const take = (name: string): string => left.shift() ?? fail(`--${name} takes more parameters`);
  const fail = (text: string): never => {
    throw new UsageError(text);
  };
  const known = (name: string): string =>
    rulesOf(OPTIONS).get(name)?.name ?? fail(unsimulatedOrUnknown(`option ${name}`));
  const file = async (path: string): Promise<string> => (await readAll(process, inputOf(process, path))).toString();
  while (left.length > 0) {
    const word = left.shift() as string;
    const name = word.slice(2);
    if (!word.startsWith("-") || word === "-") {
      if (kind !== "" && (rest.length > 0 || found.has("f")))
        positional.push(kind === "args" ? word : (parse(word, kind)[0] ?? null));
      else rest.push(word);
    } else if (!word.startsWith("--")) {
      for (const letter of word.slice(1)) found.add(known(letter));
    } else if (name === "") rest.push(...left.splice(0));
    else if (name === "arg") variables.set(take(name), take(name));
    else if (name === "argjson") variables.set(take(name), parse(take(name), name)[0] ?? null);
    else if (name === "slurpfile") variables.set(take(name), parse(await file(take(name)), name));
    else if (name === "rawfile") variables.set(take(name), await file(take(name)));
    else if (name === "indent") indent = " ".repeat(Math.min(7, Number(take(name)) || 0));
    else if (name === "args" || name === "jsonargs") kind = name;
    else found.add(known(name));
  }
  if (found.has("tab")) indent = "\t";
  if (indent === "") found.add("c");
  const named = new Map(variables);
  variables.set("ENV", new Map(process.env));
  variables.set("ARGS", objectOf({ positional, named }));
  const filter = rest.shift() ?? ".";
  return {
    has: (letter) => found.has(letter),
    filter: found.has("f") ? await file(filter) : filter,
    paths: rest,
    indent,
    variables,
  };
}
