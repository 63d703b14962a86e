/** Reads the errors in the status of an object of any kind, by the conventions that most controllers follow. */
import type { ConventionalObject } from "../../api/kinds/conventions.js";
import type { Condition } from "../../api/kinds/schema/api/meta.v1.js";
import { itemsOf } from "../network/routes.js";
import type { CheckSubject } from "../workloads.js";
import { type Sign, textOf, timeOf } from "./sign.js";

/** The field manager of mockube's controllers. */
const OWN_MANAGER = "kube-controller-manager";
/** A condition reports trouble if it has a good type and is false, or if it has a bad type and is true. */
const GOOD_TYPE =
  /^(Ready|Available|Healthy|Synced|Reconciled|Succeeded|Accepted|Programmed|ResolvedRefs|Established|NamesAccepted|AbleToScale|ScalingActive)$/;
const BAD_TYPE = /(Stalled|Failed|Failure|Error|Degraded|Denied|Pressure|Unavailable|Infeasible)$|^PodResizePending$/;
/** These reasons may only reflect a limit of mockube. For example, an APIService's server is usually a placeholder. */
const UNSIMULATED_REASONS = ["NotSimulated", "FailedDiscoveryCheck"];
const ERROR_FIELD = /^(errors?|errorMessage|failureMessage)$|[a-z]Error$/;
const PHASE_FIELD = /^(phase|state)$/;
const BAD_PHASE = /^(failed|failure|error|errored|lost|degraded)$/i;

export const conditionsOf = ({ status }: ConventionalObject) => itemsOf(status?.conditions ?? []);

/**
 * Whether a sign is a controller's overall verdict on its object: `Ready` or `Stalled`, by the conventions of kstatus.
 */
export const isVerdict = ({ source, reason }: Sign): boolean =>
  source === "status" && (reason === "Ready" || reason === "Stalled");

/** Whether only mockube's controllers manage the conditions. Another controller's verdict may be expected by a test. */
function isWrittenByMockube({ metadata: { managedFields = [] } }: ConventionalObject): boolean {
  const writers = managedFields.filter(({ fieldsV1 }) => JSON.stringify(fieldsV1 ?? {}).includes('"f:conditions"'));
  return writers.length > 0 && writers.every(({ manager }) => manager === OWN_MANAGER);
}

/** A status from an earlier generation says nothing about the current spec. */
const isOutdated = ({ metadata: { generation = 0 } }: ConventionalObject, observed: unknown): boolean =>
  typeof observed === "number" && observed > 0 && observed < generation;

function isBadCondition(kind: string, { type, status }: Partial<Condition>): boolean {
  if (status === "True") return BAD_TYPE.test(textOf(type));
  if (status === "False") return GOOD_TYPE.test(textOf(type));
  // For most kinds, `Unknown` means that a controller is still working. For a node, it means that the kubelet is
  // silent.
  return kind === "Node" && type === "Ready";
}

const describeState = (state: string, reason: unknown, message: unknown): string =>
  [`${state}${textOf(reason) && ` (${textOf(reason)})`}`, textOf(message)].filter(Boolean).join(": ");

/** Returns the text of an error field, which may hold a string, an object with a message, or a list of either. */
const errorTextOf = (value: unknown): string =>
  [value]
    .flat()
    .map((error) => textOf(error) || textOf(Object(error).message))
    .filter(Boolean)
    .join("; ");

export function readStatus({ ref, object }: CheckSubject): Sign[] {
  const { status } = object;
  if (typeof status !== "object" || status === null) return [];
  const signs: Sign[] = [];
  const add = (reason: string, message: string, time: unknown, isNote = false): void => {
    const at = timeOf(time);
    signs.push({ source: "status", about: ref, object, reason, message, firstAt: at, lastAt: at, count: 1, isNote });
  };

  for (const condition of conditionsOf(object)) {
    const { type = "", reason, message, observedGeneration = status.observedGeneration } = condition;
    if (!isBadCondition(ref.kind, condition) || isOutdated(object, observedGeneration)) continue;
    const isForeignVerdict = (type === "Ready" || type === "Stalled") && !isWrittenByMockube(object);
    const text = describeState(`${type}=${condition.status}`, reason, message);
    add(type, text, condition.lastTransitionTime, isForeignVerdict || UNSIMULATED_REASONS.includes(textOf(reason)));
  }
  // The controller's verdict comes first, and decides the severity.
  signs.sort((a, b) => Number(isVerdict(b)) - Number(isVerdict(a)));
  if (isOutdated(object, status.observedGeneration)) return signs;

  const fields: Readonly<Record<string, unknown>> = { ...status };
  for (const [field, value] of Object.entries(fields)) {
    if (ERROR_FIELD.test(field) && errorTextOf(value))
      add(field, `${field}: ${errorTextOf(value)}`, Object(value).time);
    else if (PHASE_FIELD.test(field) && BAD_PHASE.test(textOf(value)))
      add(field, describeState(`${field}=${value}`, fields.reason, fields.message), undefined);
  }
  return signs;
}
