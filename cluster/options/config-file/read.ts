/** Reads a config file. It uses the `yaml` package, which keeps the position of every key for error messages. */

import path from "node:path";
import { buffer } from "node:stream/consumers";
import { type Document, isMap, isNode, isScalar, isSeq, LineCounter, parseDocument } from "yaml";
import { textOfFile } from "../../../api/kinds/text.js";
import { describeError, prefixError, UserError } from "../../../host/user-error.js";
import { splitDocuments } from "../../manifests/documents.js";
import { readTextFile } from "../../manifests/text-file.js";
import { FLAGS } from "../flags/definitions.js";
import type { FlagValues } from "../flags/types.js";
import { filterFlags, flagKeys } from "../flags/values.js";
import { findExceededYamlLimit } from "../yaml-limits.js";
import { type ConfigPath, decodeConfig } from "./decode.js";

const MAX_PROBLEMS = 10;

/**
 * Follows a path through the YAML document as far as it exists, and returns the text offset of the last key or list
 * item reached.
 */
function findOffset(node: unknown, [step, ...rest]: ConfigPath): number | undefined {
  if (step === undefined) return undefined;
  const pair = isMap(node) ? node.items.find(({ key }) => String(key) === step) : undefined;
  const keyOrItem = isSeq(node) ? node.items[Number(step)] : pair?.key;
  if (!isNode(keyOrItem)) return undefined;
  const deeperOffset = findOffset(pair?.value ?? keyOrItem, rest);
  return deeperOffset ?? keyOrItem.range?.[0];
}

/**
 * Throws unless the document is valid YAML with a map at the top. `locate` names the file and line of a text offset.
 */
function checkSyntax(document: Document, text: string, locate: (offset?: number) => string): void {
  // Text copied from a web page can have a non-breaking space in the indentation, or after `-` or `key:`.
  const noBreakSpace = text.search(/^ *(?:-|[\w./-]+:)?\u00a0/m);
  if (noBreakSpace >= 0) throw new UserError(`${locate(noBreakSpace)}: replace the non-breaking space with a space`);
  const [syntaxError] = [...document.errors, ...document.warnings];
  if (syntaxError) throw new UserError(`${locate(syntaxError.pos[0])}: invalid YAML: ${syntaxError.message}`);
  if (!isMap(document.contents)) throw new UserError(`${locate()}: expected keys and values, such as "nodes: 3"`);
}

function toPlainObject(document: Document, file: string): object {
  // Keep the source text of an unquoted version. Parsed as a number, 1.40 would become 1.4.
  const version = document.get("kubernetesVersion", true);
  if (isScalar(version) && typeof version.value === "number") version.value = version.source;
  try {
    return document.toJS();
  } catch (error) {
    throw prefixError(`${file}: invalid YAML`, error as Error);
  }
}

/** Returns the file's settings, with absolute paths. Throws a UserError with a line for each problem. */
export async function readConfigFile(name: string): Promise<FlagValues> {
  if (name === "") throw new UserError("--config may not be empty");
  const file = name === "-" ? "stdin" : name;
  const reading = name === "-" ? buffer(process.stdin).then((bytes) => textOfFile(bytes, file)) : readTextFile(file);
  const text = await reading.catch((error: unknown) => {
    throw new UserError(describeError(error));
  });
  const exceeded = findExceededYamlLimit(text);
  if (exceeded) throw new UserError(`${file}, ${exceeded}`);
  const [source, second] = splitDocuments(text);
  if (!source) return {};

  const lineCounter = new LineCounter();
  const locate = (offset = 0): string => `${file}, line ${source.line + lineCounter.linePos(offset).line - 1}`;
  const document = parseDocument(source.text, { lineCounter, prettyErrors: false, merge: true, logLevel: "error" });
  checkSyntax(document, source.text, locate);
  const content = toPlainObject(document, file);

  const problems: string[] = [];
  const values = decodeConfig(content, path.dirname(path.resolve(file)), (keyPath, message) => {
    if (problems.length < MAX_PROBLEMS) problems.push(`${locate(findOffset(document.contents, keyPath))}: ${message}`);
  });
  if (second)
    problems.push(`${file}, line ${second.line}: a second document begins here, but this file may contain only one`);
  if (problems.length > 0) throw new UserError(problems);
  return values;
}

/** Reads the settings that apply to `mockube exec` or the library, and warns about the others. */
export async function readConfigFileFor(
  reader: "exec" | "library",
  file: string,
  warn: (line: string) => void,
): Promise<FlagValues> {
  const values = await readConfigFile(file);
  const ignored = flagKeys(values).filter((key) => FLAGS[key].ignoredBy?.includes(reader));
  if (ignored.length > 0)
    warn(`${reader === "exec" ? "exec" : "the library"} ignores these keys of ${file}: ${ignored.join(", ")}`);
  return filterFlags(values, (key) => !ignored.includes(key));
}
