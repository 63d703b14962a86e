/** Injected faults outside API requests: failing DNS queries and failing volume drivers. */
import {
  checkFrequency,
  checkOptionNames,
  checkStrings,
  type FaultFrequency,
  FREQUENCY_OPTIONS,
  formatAlternatives,
  invalidFault,
} from "./check.js";
import type { FaultRule } from "./faults.js";
import type { OnlyFault } from "./options.js";
import { compilePattern } from "./pattern.js";
import type { OneOrMore } from "./selection.js";

/** Makes queries to the cluster's DNS server fail. */
export interface DnsFaultOptions<How extends string = string> extends FaultFrequency, OnlyFault<"dns"> {
  /** `"SERVFAIL"`, `"NXDOMAIN"`, `"REFUSED"`, or `"silent"` for no response. */
  readonly dns: How;
  /** The names to match, such as `db.shop.svc.cluster.local`. A name may start or end with `*`. Default: all names. */
  readonly name?: OneOrMore<string>;
}

/** The operations of a driver that can fail, each with its default error message. */
const CLAIM_ERRORS = {
  provision: "there is no room for another volume",
  attach: "the volume could not be attached",
  resize: "the volume could not be resized",
} as const;
export type ClaimOperation = keyof typeof CLAIM_ERRORS;

/**
 * Makes the driver fail to provision, attach or resize a claim's volume. The claim gets an Event (for `attach`, its pod
 * does), and the operation is retried with backoff.
 */
export interface ClaimFaultOptions extends FaultFrequency, OnlyFault<"claim"> {
  /** The claims to match. A name may end with `*`, as in `data-db-*`. */
  readonly claim: OneOrMore<string>;
  /** The namespaces of the claims. Default: all namespaces. */
  readonly namespace?: OneOrMore<string>;
  /** The operation that fails. Only the volumes of CSI drivers are attached and resized. Default: `"provision"`. */
  readonly operation?: "provision" | "attach" | "resize";
  /** The error message that the CSI driver reports. */
  readonly message?: string;
}

/** Compiles patterns into a function that matches any of them. If `wanted` is undefined, everything matches. */
const compileAlternatives = (
  wanted: OneOrMore<string> | undefined,
  compile: (text: string) => (text: string) => boolean,
): ((text: string) => boolean) => {
  if (wanted === undefined) return () => true;
  const patterns = [wanted].flat().map(compile);
  return (text) => patterns.some((matches) => matches(text));
};

/**
 * Compiles a DNS name pattern, which may start or end with `*`. The pattern is lowercased, and loses its trailing dot.
 */
function compileDnsPattern(text: string): (name: string) => boolean {
  const wanted = text.toLowerCase().replace(/\.$/, "");
  if (!wanted.startsWith("*") || wanted === "*") return compilePattern(wanted);
  const suffix = wanted.slice(1);
  return (name) => name.endsWith(suffix);
}

/** Compiles a DNS fault. Throws a 400 if the fault is invalid. */
export function compileDnsFault<How extends string>(
  fault: DnsFaultOptions<How>,
  allowedModes: readonly How[],
): FaultRule<string, How> {
  const input = checkOptionNames(fault, ["dns", "name", ...FREQUENCY_OPTIONS]);
  if (!allowedModes.includes(fault.dns)) throw invalidFault(`dns must be ${formatAlternatives(allowedModes)}`);
  checkStrings(input, ["name"]);
  checkFrequency(fault);
  return { ...fault, effect: fault.dns, matches: compileAlternatives(fault.name, compileDnsPattern) };
}

export interface ClaimReference {
  readonly namespace: string;
  readonly name: string;
  readonly operation: ClaimOperation;
}

/** Compiles a claim fault, whose effect is the driver's error message. Throws a 400 if it is invalid. */
export function compileClaimFault(fault: ClaimFaultOptions): FaultRule<ClaimReference, string> {
  const input = checkOptionNames(fault, ["claim", "namespace", "operation", "message", ...FREQUENCY_OPTIONS]);
  checkStrings(input, ["claim", "namespace"]);
  const { operation = "provision" } = fault;
  const operations = Object.keys(CLAIM_ERRORS);
  if (!operations.includes(operation)) throw invalidFault(`operation must be ${formatAlternatives(operations)}`);
  if ("message" in input && typeof input.message !== "string") throw invalidFault("message must be a string");
  checkFrequency(fault);
  const matchesName = compileAlternatives(fault.claim, compilePattern);
  const matchesNamespace = compileAlternatives(fault.namespace, compilePattern);
  return {
    ...fault,
    effect: fault.message ?? CLAIM_ERRORS[operation],
    matches: (claim) => claim.operation === operation && matchesName(claim.name) && matchesNamespace(claim.namespace),
  };
}
