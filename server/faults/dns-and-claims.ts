/** Faults that do not hit requests: unanswered DNS names, and claims without a volume. */
import {
  checkFrequency,
  checkOptionNames,
  checkStrings,
  HOW_OFTEN,
  type HowOften,
  invalidFault,
  oneOf,
} from "./check.js";
import type { FaultRule } from "./faults.js";
import type { OnlyFault } from "./options.js";
import { compilePattern } from "./pattern.js";
import type { OneOrMore } from "./selection.js";

/** DNS queries to the cluster fail. */
export interface NameFaultOptions<How extends string = string> extends HowOften, OnlyFault<"dns"> {
  /** The response code; "silent": no answer. */
  readonly dns: How;
  /**
   * The name in the query: `db.shop.svc.cluster.local`. A star may be at the beginning or at the end. Default: all
   * names.
   */
  readonly name?: OneOrMore<string>;
}

/** Volumes are not provisioned: the claim gets an Event, and the provisioner retries. */
export interface ClaimFaultOptions extends HowOften, OnlyFault<"claim"> {
  /** Names of claims; a star at the end matches any rest: `data-db-*`. */
  readonly claim: OneOrMore<string>;
  readonly namespace?: OneOrMore<string>;
  /** The error message of the driver. */
  readonly message?: string;
}

const anyOf = (
  wanted: OneOrMore<string> | undefined,
  compile: (text: string) => (text: string) => boolean,
): ((text: string) => boolean) => {
  if (wanted === undefined) return () => true;
  const patterns = [wanted].flat().map(compile);
  return (text) => patterns.some((fits) => fits(text));
};

function namePattern(text: string): (name: string) => boolean {
  const wanted = text.toLowerCase().replace(/\.$/, "");
  if (!wanted.startsWith("*") || wanted === "*") return compilePattern(wanted);
  const end = wanted.slice(1);
  return (name) => name.endsWith(end);
}

/** Throws a 400 with the allowed values: those in `possible`. */
export function nameRule<How extends string>(
  fault: NameFaultOptions<How>,
  possible: readonly How[],
): FaultRule<string, How> {
  const given = checkOptionNames(fault, ["dns", "name", ...HOW_OFTEN]);
  if (!possible.includes(fault.dns)) throw invalidFault(`dns must be ${oneOf(possible)}`);
  checkStrings(given, ["name"]);
  checkFrequency(fault);
  return { ...fault, effect: fault.dns, matches: anyOf(fault.name, namePattern) };
}

export interface ClaimReference {
  readonly namespace: string;
  readonly name: string;
}

/** Throws a 400 with the allowed values. Its effect is the driver's error message. */
export function claimRule(fault: ClaimFaultOptions): FaultRule<ClaimReference, string> {
  const given = checkOptionNames(fault, ["claim", "namespace", "message", ...HOW_OFTEN]);
  checkStrings(given, ["claim", "namespace"]);
  if ("message" in given && typeof given.message !== "string") throw invalidFault("message must be a text");
  checkFrequency(fault);
  const [name, namespace] = [anyOf(fault.claim, compilePattern), anyOf(fault.namespace, compilePattern)];
  return {
    ...fault,
    effect: fault.message ?? "there is no room for another volume",
    matches: (claim) => name(claim.name) && namespace(claim.namespace),
  };
}
