/**
 * Parses the field paths of CEL rules and selectable fields, such as `.spec.size`, `.spec['odd.name']` and
 * `.labels.key`. Source: apiextensions-apiserver pkg/apiserver/schema/cel/validation.go ValidFieldPath.
 */

import { C_ESCAPES } from "../../machinery/escapes.js";
import { resultOrError } from "../../machinery/unless-throws.js";
import type { Structural } from "../schema/schema.js";

export interface FieldPath {
  /** The path segments. `isMapKey` is true for a map key and false for a property. */
  readonly steps: readonly { readonly name: string; readonly isMapKey: boolean }[];
  /** The schema at the path; undefined below a map whose values have no schema. */
  readonly schema: Structural | undefined;
}

/** A token: `.`, `[`, `]`, a string in single quotes, or the text between these. */
const TOKEN = /[.[\]]|'(?:\\'|[^'\\]|\\(?!'))*'|'[\s\S]*|[^.[\]]+/gy;

const ESCAPES: Readonly<Record<string, string>> = { ...C_ESCAPES, "'": "'" };

class BadPath extends Error {}

/** Descends into a property or, if the schema has no properties, a map key. Throws BadPath if neither applies. */
function stepTo(schema: Structural | undefined, name: string): { key: boolean; schema: Structural | undefined } {
  if (schema && schema.properties.size > 0) {
    const found = schema.properties.get(name);
    if (found) return { key: false, schema: found };
  } else if (schema?.props.additionalProperties !== undefined) {
    return { key: true, schema: typeof schema.additional === "object" ? schema.additional : undefined };
  }
  throw new BadPath("does not refer to a valid field");
}

/** Removes a token's single quotes, and resolves its escape sequences. */
function unquote(token: string): string {
  if (!/^'[\s\S]*'$/.test(token)) throw new BadPath(`expected single quoted string but got ${token}`);
  return token.slice(1, -1).replace(/\\(.)/g, (escaped, letter: string) => {
    const char = ESCAPES[letter];
    if (char === undefined) throw new BadPath(`invalid string literal: invalid escape char ${escaped}`);
    return char;
  });
}

function parse(text: string, root: Structural, allowBrackets: boolean): FieldPath {
  const tokens = text.match(TOKEN) ?? [];
  const steps: { name: string; isMapKey: boolean }[] = [];
  let schema: Structural | undefined = root;
  let index = 0;
  const takeToken = (): string => {
    const token = tokens[index++];
    if (token === undefined) throw new BadPath("unexpected end of JSON path");
    return token;
  };

  while (index < tokens.length) {
    const opening = takeToken();
    const isBracketed = opening === "[";
    if (!isBracketed && opening !== ".") throw new BadPath(`expected [ or . but got: ${opening}`);
    if (isBracketed && !allowBrackets) throw new BadPath("array notation is not allowed");

    const name = isBracketed ? unquote(takeToken()) : takeToken();
    const found = stepTo(schema, name);
    steps.push({ name, isMapKey: found.key });
    schema = found.schema;

    if (isBracketed) {
      const closing = takeToken();
      if (closing !== "]") throw new BadPath(`expected ] but got ${closing}`);
    }
  }
  return { steps, schema };
}

/** Resolves a path against a schema, or returns an error. `allowBrackets` allows the `['name']` syntax. */
export function resolveFieldPath(
  text: string,
  schema: Structural,
  allowBrackets = true,
): FieldPath | { readonly error: string } {
  const parsed = resultOrError(BadPath, () => parse(text, schema, allowBrackets));
  return parsed instanceof BadPath ? { error: parsed.message } : parsed;
}
