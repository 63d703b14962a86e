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

/** Makes queries to the cluster's DNS server fail. */
export interface NameFaultOptions<How extends string = string> extends HowOften, OnlyFault<"dns"> {
  /** `"SERVFAIL"`, `"NXDOMAIN"`, `"REFUSED"`, or `"silent"` for no response. */
  readonly dns: How;
  /** The names to match, such as `db.shop.svc.cluster.local`. A name may start or end with `*`. Default: all names. */
  readonly name?: OneOrMore<string>;
}

/** Makes volume provisioning fail. The PersistentVolumeClaim gets an Event, and the provisioner retries. */
export interface ClaimFaultOptions extends HowOften, OnlyFault<"claim"> {
  /** The claims to match. A name may end with `*`, as in `data-db-*`. */
  readonly claim: OneOrMore<string>;
  /** The namespaces of the claims. Default: all namespaces. */
  readonly namespace?: OneOrMore<string>;
  /** The error message that the CSI driver reports. */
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
  if ("message" in given && typeof given.message !== "string") throw invalidFault("message must be a string");
  checkFrequency(fault);
  const [name, namespace] = [anyOf(fault.claim, compilePattern), anyOf(fault.namespace, compilePattern)];
  return {
    ...fault,
    effect: fault.message ?? "there is no room for another volume",
    matches: (claim) => name(claim.name) && namespace(claim.namespace),
  };
}
