import { unsimulatedOrUnknown } from "../../../kernel/unsimulated.js";
import type { Process } from "../../../program.js";
import { parseOptionSpec, UsageError } from "../../options.js";
import { openInput, readAll } from "../../streams.js";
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

function parseJsonArgument(text: string, name: string): JqJson[] {
  try {
    const reader = new JsonReader(text);
    const values: JqJson[] = [];
    for (let value = reader.next(); value !== undefined; value = reader.next()) values.push(value);
    return values;
  } catch (error) {
    throw error instanceof JsonError ? new UsageError(`Invalid JSON text passed to --${name}`) : error;
  }
}

/**
 * Parses the command line. jq has its own parser because options such as `--arg NAME VALUE` take two values. Options
 * may follow the filter. Throws UsageError.
 */
export async function readJqOptions(process: Process): Promise<JqOptions> {
  const flags = new Set<string>();
  const operands: string[] = [];
  const variables = new Map<string, JqJson>();
  const positional: JqJson[] = [];
  let indent = "  ";
  // After `--args` or `--jsonargs`, the operands that follow the filter go to `$ARGS.positional` instead of naming
  // files.
  let positionalMode: "" | "args" | "jsonargs" = "";
  const remainingArgs = process.args.slice(1);
  const nextArgument = (name: string): string => remainingArgs.shift() ?? fail(`--${name} takes more parameters`);
  const fail = (text: string): never => {
    throw new UsageError(text);
  };
  const resolveOption = (name: string): string =>
    parseOptionSpec(OPTIONS).get(name)?.name ?? fail(unsimulatedOrUnknown(`option ${name}`));
  const readFile = async (path: string): Promise<string> =>
    (await readAll(process, openInput(process, path))).toString();
  while (remainingArgs.length > 0) {
    const word = remainingArgs.shift() as string;
    const name = word.slice(2);
    if (!word.startsWith("-") || word === "-") {
      if (positionalMode !== "" && (operands.length > 0 || flags.has("f")))
        positional.push(positionalMode === "args" ? word : (parseJsonArgument(word, positionalMode)[0] ?? null));
      else operands.push(word);
    } else if (!word.startsWith("--")) {
      for (const letter of word.slice(1)) flags.add(resolveOption(letter));
    } else if (name === "") operands.push(...remainingArgs.splice(0));
    // Each of the next four options takes a variable name, followed by its value or file.
    else if (name === "arg") variables.set(nextArgument(name), nextArgument(name));
    else if (name === "argjson")
      variables.set(nextArgument(name), parseJsonArgument(nextArgument(name), name)[0] ?? null);
    else if (name === "slurpfile")
      variables.set(nextArgument(name), parseJsonArgument(await readFile(nextArgument(name)), name));
    else if (name === "rawfile") variables.set(nextArgument(name), await readFile(nextArgument(name)));
    else if (name === "indent") indent = " ".repeat(Math.min(7, Number(nextArgument(name)) || 0));
    else if (name === "args" || name === "jsonargs") positionalMode = name;
    else flags.add(resolveOption(name));
  }
  if (flags.has("tab")) indent = "\t";
  if (indent === "") flags.add("c");
  const namedArgs = new Map(variables);
  variables.set("ENV", new Map(process.env));
  variables.set("ARGS", objectOf({ positional, named: namedArgs }));
  const filter = operands.shift() ?? ".";
  return {
    has: (letter) => flags.has(letter),
    filter: flags.has("f") ? await readFile(filter) : filter,
    paths: operands,
    indent,
    variables,
  };
}
