/** Hides or decodes the values in a Secret's YAML, as the API server formats it. Pure. */

const MASK = "••••••";

/** Matches the data or the annotations, with all lines that are indented further. */
const VALUE_BLOCK = /^(?=data:| {2}annotations:)( *)(\w+):\n((?:\1 [^\n]*\n|\n)+)/gm;
/** Matches the start of an entry. A long key follows a question mark, and has its value on the next line. */
const ENTRY_KEY = /^ {2}(?:\? )?([^\s:]+)/;

/** Every annotation is hidden too, because `kubectl apply` is not the only tool that copies the manifest into one. */
export const maskSecretYaml = (yaml: string): string =>
  yaml.replace(VALUE_BLOCK, (_, indent: string, field: string, block: string) => {
    const keys = block.split("\n").flatMap((line) => ENTRY_KEY.exec(line.slice(indent.length))?.[1] ?? []);
    return [`${field}:`, ...keys.map((key) => `  ${key}: ${MASK}`)].map((line) => `${indent}${line}\n`).join("");
  });

export interface SecretValue {
  readonly key: string;
  /** Undefined unless the value is printable UTF-8 text. */
  readonly text: string | undefined;
  readonly byteCount: number;
}

const DATA_BLOCK = /^data:\n((?: [^\n]*\n)+)/m;
/** A key or a value is quoted if it looks like a number or a boolean. */
const DATA_ENTRY = /^ {2}(?:\? )?["']?([-.\w]+)["']?(?:\n {2})?: ["']?([A-Za-z\d+/=]*)["']?$/gm;
/** Matches control characters other than white space, and what a decoder puts for invalid bytes. */
const UNPRINTABLE = /[^\P{Cc}\t\n\r]|\uFFFD/u;

export function decodeSecretValues(yaml: string): SecretValue[] {
  const [, block = ""] = DATA_BLOCK.exec(yaml) ?? [];
  return [...block.matchAll(DATA_ENTRY)].map(([, key, base64]) => {
    const bytes = Uint8Array.from(atob(base64), (character) => character.charCodeAt(0));
    const text = new TextDecoder().decode(bytes);
    return { key, text: UNPRINTABLE.test(text) ? undefined : text, byteCount: bytes.length };
  });
}
