/** Defines the fault types, and validates the options of request faults. */
import { parseDuration } from "../../api/kinds/time.js";
import { unlessThrows } from "../../api/machinery/unless-throws.js";
import {
  checkFrequency,
  checkInteger,
  checkOptionNames,
  type FaultFrequency,
  FREQUENCY_OPTIONS,
  formatAlternatives,
  invalidFault,
} from "./check.js";
import type { ServedKinds } from "./resources.js";
import { checkSelection, type RequestSelection, type RequestVerb, SELECTION_OPTIONS, VERBS } from "./selection.js";

type OptionType = "text" | "list" | "number" | "boolean" | "duration";

interface FaultType {
  /** The value type of the option that selects this fault type. */
  readonly type: OptionType;
  /** The fault type's line in `mockube fault --help`. */
  readonly usage: string;
  /** Present only for request faults. DNS and claim faults validate their options separately. */
  readonly request?: {
    /** The allowed values of a string option. */
    readonly values?: readonly string[];
    /** The verbs that this fault type can affect. Default: all. */
    readonly verbs?: readonly RequestVerb[];
    /** Whether this fault type can be combined with the options `delay` and `committed`. */
    readonly deferrable?: boolean;
  };
}

const TYPES = {
  error: { type: "number", usage: "error=CODE (retryAfterSeconds, message, reason)", request: { deferrable: true } },
  reset: { type: "boolean", usage: "reset=true", request: { deferrable: true } },
  delay: { type: "duration", usage: "delay=2s, or delayMs=2000", request: { deferrable: true } },
  hold: {
    type: "boolean",
    usage: "hold=true (stores a write, and responds when the fault is removed)",
    request: { deferrable: true },
  },
  lag: { type: "duration", usage: "lag=2s, or lagMs=2000 (delays every watch event)", request: { verbs: ["watch"] } },
  watch: {
    type: "text",
    usage: "watch=cut|gone|silent",
    request: { values: ["cut", "gone", "silent"], verbs: ["watch"] },
  },
  stale: {
    type: "text",
    usage: "stale=cached|all",
    request: { values: ["cached", "all"], verbs: ["get", "list", "watch"] },
  },
  dns: { type: "text", usage: "dns=SERVFAIL|NXDOMAIN|REFUSED|silent name=db.default.svc.cluster.local" },
  claim: { type: "list", usage: "claim=data-db-0 operation=provision|attach|resize" },
  node: { type: "text", usage: "node=node-1 (stops only its kubelet)" },
  powerOff: { type: "text", usage: "powerOff=node-1, or powerOff=pod/db-0 for the pod's node" },
  kill: { type: "text", usage: "kill=pod/db-0 (container, namespace)" },
  freeze: { type: "text", usage: "freeze=pod/db-0 (container, namespace)" },
  partition: { type: "list", usage: "partition=pod/db-0 (from=pod/db-1|node/node-1|apiserver, namespace)" },
} as const;

type FaultTypeName = keyof typeof TYPES;

/**
 * All fault types, by the option that selects them. Validation, the parameters of the control API, the audit
 * annotation and the help text are derived from this table.
 */
export const FAULT_TYPES: Readonly<Record<FaultTypeName, FaultType>> = TYPES;

const TYPE_NAMES = Object.keys(FAULT_TYPES) as FaultTypeName[];
export const REQUEST_FAULT_TYPES = TYPE_NAMES.filter((name) => FAULT_TYPES[name].request);
export const OTHER_FAULT_TYPES = TYPE_NAMES.filter((name) => !FAULT_TYPES[name].request);
const DEFERRABLE = REQUEST_FAULT_TYPES.filter((name) => FAULT_TYPES[name].request?.deferrable);

/** The types of all options of a fault. */
export const FAULT_OPTION_TYPES: ReadonlyMap<string, OptionType> = new Map<string, OptionType>([
  ...TYPE_NAMES.map((name) => [name, FAULT_TYPES[name].type] as const),
  ...SELECTION_OPTIONS.map((name) => [name, "list"] as const),
  ...[...FREQUENCY_OPTIONS, "retryAfter", "retryAfterSeconds", "delayMs", "lagMs"].map(
    (name) => [name, "number"] as const,
  ),
  ["operation", "text"],
  ["container", "text"],
  ["from", "list"],
  ["reason", "text"],
  ["message", "text"],
  ["committed", "boolean"],
]);

type Without<K extends string> = { readonly [key in K]?: undefined };

/** Forbids the options that select other fault types. */
export type OnlyFault<Name extends FaultTypeName> = Without<
  Exclude<FaultTypeName, Name> | ("delay" extends Name ? never : "delayMs") | ("lag" extends Name ? never : "lagMs")
>;

interface When {
  /**
   * Delays the request, by milliseconds or a duration such as `"2s"`. The delay is in real time, like client timeouts.
   */
  readonly delay?: number | string;
  /** The same as `delay`, in milliseconds. */
  readonly delayMs?: number;
  /** Stores the write first, and applies the fault to its response. Affects only successful writes. */
  readonly committed?: boolean;
}

/**
 * Responds with an error. By default, the message is kube-apiserver's: 429, 503 and 504 imitate a server that is
 * overloaded, shutting down or waiting for etcd.
 */
export interface ErrorFault extends When, OnlyFault<"error" | "delay"> {
  /** The HTTP status code, from 400 to 599. Without `verb` or `message`, 409 applies only to updates and patches. */
  readonly error: number;
  /** The `reason` of the Status in the response. */
  readonly reason?: string;
  /** The `message` of the Status in the response. */
  readonly message?: string;
  /** How many seconds clients should wait before retrying. */
  readonly retryAfter?: number;
  /** The same as `retryAfter`. */
  readonly retryAfterSeconds?: number;
}

type NoError = Without<"reason" | "message" | "retryAfter" | "retryAfterSeconds">;

/** Resets the connection. */
interface ResetFault extends When, NoError, OnlyFault<"reset" | "delay"> {
  readonly reset: true;
}

/**
 * Delays the response without changing it. Set `delay` to milliseconds or a duration such as `"2s"`, or set `delayMs`.
 */
type DelayFault = When &
  NoError &
  OnlyFault<"delay"> &
  ({ readonly delay: number | string } | { readonly delayMs: number });

/** Stores a write, and holds its response until the fault is removed. The hit counts once the write is stored. */
interface HoldFault extends When, NoError, OnlyFault<"hold" | "delay"> {
  readonly hold: true;
}

/**
 * Delivers the events of watches late and in order, including on watches that are already open. Set `lag` to
 * milliseconds or a duration such as `"2s"`, or set `lagMs`. The lag is in real time.
 */
type LagFault = NoError &
  Without<"committed"> &
  OnlyFault<"lag"> &
  (
    | { readonly lag: number | string; readonly lagMs?: undefined }
    | { readonly lag?: undefined; readonly lagMs: number }
  );

/** Disrupts watches, including those already open. */
interface WatchFault extends NoError, Without<"committed">, OnlyFault<"watch"> {
  /**
   * `"cut"` closes the connection, `"gone"` ends the watch with 410 Gone, and `"silent"` holds back events and
   * bookmarks until the fault ends.
   */
  readonly watch: "cut" | "gone" | "silent";
}

/**
 * Makes reads return the state from when the fault was added, like an API server with a stuck watch cache. New watches
 * start from that state and get no events until the fault ends.
 */
interface StaleFault extends NoError, Without<"committed">, OnlyFault<"stale"> {
  /**
   * `"cached"` affects only reads that accept old data, such as those with `resourceVersion=0`. `"all"` affects every
   * read, which a real API server never does.
   */
  readonly stale: "cached" | "all";
}

/** A fault in API requests: which requests it matches, how often it applies, and what happens to them. */
export type RequestFault = RequestSelection &
  FaultFrequency &
  (ErrorFault | ResetFault | DelayFault | HoldFault | LagFault | WatchFault | StaleFault);

const ERROR_OPTIONS = ["reason", "message", "retryAfter"] as const;
const ALL_OPTIONS = [
  ...SELECTION_OPTIONS,
  ...FREQUENCY_OPTIONS,
  ...REQUEST_FAULT_TYPES,
  ...ERROR_OPTIONS,
  "committed",
  ...OTHER_FAULT_TYPES,
];
const WRITES: readonly RequestVerb[] = ["create", "update", "patch", "delete", "deletecollection"];
const MAX_DELAY_MS = 24 * 3_600_000;

/** Maps option aliases with a unit suffix to their canonical names. */
const UNIT_ALIASES = { delayMs: "delay", lagMs: "lag", retryAfterSeconds: "retryAfter" } as const;

/** Replaces the aliases in `UNIT_ALIASES` with the plain option names. Throws a 400 if both are set. */
export function resolveUnitAliases<F extends object>(fault: F): F {
  const options = { ...fault } as Record<string, unknown>;
  for (const [name, canonicalName] of Object.entries(UNIT_ALIASES)) {
    if (options[name] === undefined) continue;
    if (options[canonicalName] !== undefined)
      throw invalidFault(`${name} and ${canonicalName} are equivalent: use only one`);
    if (!Number.isFinite(options[name])) throw invalidFault(`${name} must be a number`);
    options[canonicalName] = options[name];
    delete options[name];
  }
  return options as F;
}

/** Validates a request fault. Throws a 400 that lists the allowed values. */
export function checkFault(fault: RequestFault, resources: ServedKinds): void {
  const options = checkOptionNames(fault, ALL_OPTIONS);
  const faultTypes = typesOf(fault);
  if (faultTypes.length === 0)
    throw invalidFault(`a fault needs one of ${formatAlternatives([...REQUEST_FAULT_TYPES, ...OTHER_FAULT_TYPES])}`);
  const isDeferrable = faultTypes.every((name) => DEFERRABLE.includes(name));
  // A fault may have only one effect, not counting a delay that can be combined with it.
  const [first, other] = faultTypes.filter((name) => name !== "delay" || !isDeferrable);
  if (other) throw invalidFault(`${first} and ${other} cannot be used together`);

  checkSelection(fault, resources);
  checkFrequency(fault);
  checkInteger("error", fault.error, 400, 599);
  checkInteger("retryAfter", fault.retryAfter, 0, 86_400);
  for (const name of faultTypes) checkTypeOption(name, options[name]);

  if ("committed" in options && typeof options.committed !== "boolean")
    throw invalidFault("committed must be true or false");
  if (fault.hold && fault.committed === false) throw invalidFault("hold always stores the write first");
  checkErrorOptions(options);
  if ("committed" in options && !isDeferrable)
    throw invalidFault(`committed applies only to ${formatAlternatives(DEFERRABLE)}`);
  checkVerbs(fault);
}

/** Checks the value of the option that selects a fault type, such as `watch: "cut"`. */
function checkTypeOption(name: FaultTypeName, value: unknown): void {
  const { type, request } = FAULT_TYPES[name];
  if (type === "boolean" && value !== true) throw invalidFault(`${name} must be true`);
  if (type === "duration") parseDelay(value as number | string, name);
  const values = request?.values;
  if (values && !values.includes(value as string)) throw invalidFault(`${name} must be ${formatAlternatives(values)}`);
}

function checkErrorOptions(options: Readonly<Record<string, unknown>>): void {
  for (const name of ERROR_OPTIONS) {
    if (name in options && !("error" in options)) throw invalidFault(`${name} applies only to error`);
  }
  for (const name of ["reason", "message"]) {
    if (name in options && typeof options[name] !== "string") throw invalidFault(`${name} must be a string`);
  }
}

function checkVerbs(fault: RequestFault): void {
  const allowedVerbs = possibleVerbs(fault);
  for (const verb of [fault.verb ?? []].flat()) {
    if (!allowedVerbs.includes(verb))
      throw invalidFault(`this fault can hit ${formatAlternatives(allowedVerbs)}, and not ${verb}`);
  }
}

/** Parses a delay into milliseconds. Throws a 400 if it is invalid. */
export function parseDelay(delay: number | string, option = "delay"): number {
  const ms = typeof delay === "string" ? (unlessThrows(() => parseDuration(delay)) ?? Number.NaN) : delay;
  if (!(ms >= 0 && ms <= MAX_DELAY_MS))
    throw invalidFault(`${option} must be milliseconds, or a duration such as 500ms, 2s or 1m30s; a day at most`);
  return ms;
}

/** Returns the fault types whose options are set. A valid fault has one, and possibly `delay` too. */
export const typesOf = (fault: RequestFault): FaultTypeName[] =>
  REQUEST_FAULT_TYPES.filter((name) => fault[name] !== undefined);

/** Whether the write is stored before the fault applies. */
export const commitsFirst = (fault: RequestFault): boolean => fault.committed === true || fault.hold === true;

/** Returns the verbs that a fault of this type is able to affect. */
function possibleVerbs(fault: RequestFault): readonly RequestVerb[] {
  const verbsOfType = typesOf(fault).flatMap((name) => FAULT_TYPES[name].request?.verbs ?? []);
  if (verbsOfType.length > 0) return verbsOfType;
  return commitsFirst(fault) ? WRITES : VERBS;
}

/**
 * Returns the verbs that a fault applies to. By default, a 409 applies only to updates and patches, because only they
 * can conflict.
 */
export const defaultVerbs = (fault: RequestFault): RequestSelection["verb"] =>
  fault.verb ?? (fault.error === 409 && fault.message === undefined ? ["update", "patch"] : possibleVerbs(fault));
