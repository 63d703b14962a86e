/** Reads what a custom resource's status says about its health, by the diagnosis's conventions. Everything here is pure. */
import { BAD_PHASE, badStatusOf, ERROR_FIELD, GOOD_PART, PHASE_FIELD } from "../../diagnosis/symptoms/statuses.js";

const CONDITION = /^status\.conditions\[([^\]]*)\]\.status$/;
const OBSERVED_GENERATION = /^status\.(conditions\[Ready\]\.)?observedGeneration$/;
const READY_FLAG = /^status\.(ready|healthy|available)$/;
const GOOD_PHASE = /^(ready|running|healthy|available|active|succeeded|completed?)$/i;
/** The diagnosis sees no trouble in these, but an operator that has gone quiet should have left them. */
const UNFINISHED_PHASE =
  /^(pending|waiting|creating|provisioning|initializing|starting|progressing|reconciling|updating|upgrading|not ?ready|unhealthy)$/i;

interface HealthSignal {
  /** Undefined if the value says neither. */
  readonly isGood: boolean | undefined;
  /**
   * A good `overall` signal overrides a bad signal about a `part`, which may only be switched off, or be a past error.
   * It does not override a signal that `always` counts.
   */
  readonly scope: "overall" | "always" | "part";
}

function readCondition(type: string, status: string): HealthSignal | undefined {
  const badStatus = badStatusOf(type);
  if (badStatus === "True") return { isGood: status === "True" ? false : undefined, scope: "always" };
  if (!badStatus && !GOOD_PART.test(type)) return undefined;
  const isKnown = status !== "Unknown" || type === "Ready";
  return { isGood: isKnown ? status === "True" : undefined, scope: badStatus ? "overall" : "part" };
}

function readSignal(path: string, json: string): HealthSignal | undefined {
  const value = json.replace(/^"|"$/g, "");
  const type = CONDITION.exec(path)?.[1];
  if (type) return readCondition(type, value);
  if (OBSERVED_GENERATION.test(path)) return { isGood: value === "current", scope: "always" };
  if (READY_FLAG.test(path) && /^(true|false)$/i.test(value)) return { isGood: /true/i.test(value), scope: "overall" };
  const field = /^status\.(\w+)(\[[^\]]*\])?(\.message)?$/.exec(path)?.[1] ?? "";
  if (ERROR_FIELD.test(field) && /^"[^"]/.test(json)) return { isGood: false, scope: "part" };
  if (!PHASE_FIELD.test(field) || path !== `status.${field}`) return undefined;
  if (BAD_PHASE.test(value) || UNFINISHED_PHASE.test(value)) return { isGood: false, scope: "overall" };
  return { isGood: GOOD_PHASE.test(value) || undefined, scope: "overall" };
}

/** Returns the fields that say that the resource is unhealthy, with their values. */
export function findUnhealthyFields(fields: readonly (readonly [string, string])[]): Map<string, string> {
  const signals = fields.map(([path, value]) => readSignal(path, value));
  const hasGoodVerdict = signals.some((signal) => signal?.isGood && signal.scope === "overall");
  return new Map(
    fields.filter((_, i) => signals[i]?.isGood === false && !(hasGoodVerdict && signals[i].scope === "part")),
  );
}

/** Whether a clean run's final value stands for health. Its phase does, whatever its name. */
export function showsHealth(path: string, json: string | undefined): boolean {
  const signal = json === undefined ? undefined : readSignal(path, json);
  return signal?.isGood ?? signal?.scope === "overall";
}
