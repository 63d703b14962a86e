import { isInt } from "../../../go-fmt.js";
import { canonicalJson } from "../go-text.js";

/**
 * Returns a predicate for membership in an enum. As in Go, the value is converted to each member's type: the integer 97
 * matches "a", and 1.5 matches 1. Null never matches. Source: kube-openapi pkg/validation/validate
 * basicCommonValidator.
 */
export function createEnumPredicate(members: readonly unknown[]): (value: unknown) => boolean {
  const texts = new Set(members.filter((member) => typeof member === "string"));
  const numbers = members.filter((member) => typeof member === "number" || typeof member === "bigint");
  const exact = new Set(numbers.map(Number));
  const integers = new Set(numbers.filter(isInt).map(Number));
  const otherMembers = new Set(
    members
      .filter((member) => typeof member === "boolean" || (typeof member === "object" && member !== null))
      .map(canonicalJson),
  );
  return (value) => {
    if (typeof value === "string") return texts.has(value);
    if (value === null || value === undefined) return false;
    if (typeof value === "number" || typeof value === "bigint") {
      if (isInt(value) && texts.size > 0 && texts.has(characterOf(value))) return true;
      return exact.has(Number(value)) || integers.has(Math.trunc(Number(value)));
    }
    return otherMembers.has(canonicalJson(value));
  };
}

/** Converts a code point to a string. Surrogates and out-of-range values become the replacement character. */
function characterOf(code: number | bigint): string {
  const isInRange = code >= 0 && code <= 0x10ffff;
  const isSurrogate = code >= 0xd800 && code < 0xe000;
  return isInRange && !isSurrogate ? String.fromCodePoint(Number(code)) : "\ufffd";
}
