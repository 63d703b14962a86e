/** Source: pkg/apis/flowcontrol/validation ValidatePriorityLevelConfiguration. */

import { type FieldError, forbidden, invalid, notSupported, printAsJson, required } from "../../../machinery/field.js";
import { nameIsDNSSubdomain } from "../../../machinery/names.js";
import { internalEqual, showInternal } from "../../core/pod/internal.js";
import type {
  ExemptPriorityLevelConfiguration,
  LimitedPriorityLevelConfiguration,
  LimitResponse,
  PriorityLevelConfiguration,
  PriorityLevelConfigurationSpec,
  QueuingConfiguration,
} from "../../schema/api/flowcontrol.v1.js";
import { validateKubeObjectMeta } from "../../validation/metadata.js";
import { MANDATORY_LEVELS } from "../bootstrap.js";
import { validateFlowConditions } from "../status.js";

const ROUND_TRIP_ANNOTATION = "flowcontrol.k8s.io/v1beta3-preserve-zero-concurrency-shares";
const MAX_QUEUES = 10_000_000;
/**
 * The number of hash bits available to shuffle sharding. It picks `handSize` queues from one hash, and each pick uses
 * log2(queues) bits.
 */
const MAX_ENTROPY_BITS = 60;

const validateShares = (shares: number, path: string): FieldError[] =>
  shares < 0 ? [invalid(path, shares, "must be a non-negative integer")] : [];

function validatePercent(value: number | undefined, path: string): FieldError[] {
  const isOutOfRange = typeof value === "number" && (value < 0 || value > 100);
  return isOutOfRange ? [invalid(path, value, "must be between 0 and 100, inclusive")] : [];
}

function findHandSizeProblem(handSize: number, queues: number): string | undefined {
  if (handSize <= 0) return "must be positive";
  if (handSize > queues) return `should not be greater than queues (${queues})`;
  const entropyBits = Math.ceil(Math.log2(queues) * handSize);
  if (entropyBits > MAX_ENTROPY_BITS)
    return `required entropy bits of deckSize ${queues} and handSize ${handSize} should not be greater than ${MAX_ENTROPY_BITS}`;
  return undefined;
}

function validateQueuing(queuing: QueuingConfiguration, path: string): FieldError[] {
  const { queues = 0, handSize = 0, queueLengthLimit = 0 } = queuing;
  const errors: FieldError[] = [];
  if (queueLengthLimit <= 0) errors.push(invalid(`${path}.queueLengthLimit`, queueLengthLimit, "must be positive"));
  if (queues <= 0) errors.push(invalid(`${path}.queues`, queues, "must be positive"));
  else if (queues > MAX_QUEUES)
    errors.push(invalid(`${path}.queues`, queues, `must not be greater than ${MAX_QUEUES}`));

  const handSizeProblem = findHandSizeProblem(handSize, queues);
  if (handSizeProblem) errors.push(invalid(`${path}.handSize`, handSize, handSizeProblem));
  return errors;
}

function validateLimitResponse(response: LimitResponse, path: string): FieldError[] {
  const { type = "", queuing } = response;
  if (type === "Reject")
    return queuing ? [forbidden(`${path}.queuing`, "must be nil if limited.limitResponse.type is not Limited")] : [];
  if (type === "Queue")
    return queuing
      ? validateQueuing(queuing, `${path}.queuing`)
      : [required(`${path}.queuing`, "must not be empty if limited.limitResponse.type is Limited")];
  return type === "" ? [required(`${path}.type`)] : [notSupported(`${path}.type`, type, ["Queue", "Reject"])];
}

function validateLimited(limited: LimitedPriorityLevelConfiguration, path: string): FieldError[] {
  const { nominalConcurrencyShares: shares = 0, limitResponse, lendablePercent, borrowingLimitPercent } = limited;
  const errors = [
    ...validateShares(shares, `${path}.nominalConcurrencyShares`),
    ...validateLimitResponse(limitResponse ?? ({} as LimitResponse), `${path}.limitResponse`),
    ...validatePercent(lendablePercent, `${path}.lendablePercent`),
  ];
  if (typeof borrowingLimitPercent === "number" && borrowingLimitPercent < 0)
    errors.push(
      invalid(`${path}.borrowingLimitPercent`, borrowingLimitPercent, "if specified, must be a non-negative integer"),
    );
  return errors;
}

function validateExempt(
  { nominalConcurrencyShares: shares = 0, lendablePercent }: ExemptPriorityLevelConfiguration,
  path: string,
): FieldError[] {
  return [
    ...validateShares(shares, `${path}.nominalConcurrencyShares`),
    ...validatePercent(lendablePercent, `${path}.lendablePercent`),
  ];
}

function validateSpec(spec: PriorityLevelConfigurationSpec, name: string): FieldError[] {
  const { type = "", limited, exempt } = spec;
  const errors: FieldError[] = [];
  if ((name === "exempt") !== (type === "Exempt"))
    errors.push(invalid("spec.type", printAsJson(type), "must be 'Exempt' if and only if `name` is 'exempt'"));

  if (type === "Exempt") {
    if (limited) errors.push(forbidden("spec.limited", "must be nil if the type is not Limited"));
    if (exempt) errors.push(...validateExempt(exempt, "spec.exempt"));
  } else if (type === "Limited") {
    if (exempt) errors.push(forbidden("spec.exempt", "must be nil if the type is Limited"));
    if (limited) errors.push(...validateLimited(limited, "spec.limited"));
    else errors.push(required("spec.limited", "must not be empty when type is Limited"));
  } else errors.push(type === "" ? required("spec.type") : notSupported("spec.type", type, ["Exempt", "Limited"]));
  return errors;
}

/** Checks that a mandatory priority level keeps its fixed spec. Only `spec.exempt` of the level `exempt` may change. */
function validateMandatory(object: PriorityLevelConfiguration, name: string): FieldError[] {
  const fixedSpec = Object.hasOwn(MANDATORY_LEVELS, name) ? MANDATORY_LEVELS[name] : undefined;
  if (!fixedSpec) return [];

  const spec = name === "exempt" ? { ...object.spec, exempt: fixedSpec.exempt } : object.spec;
  if (internalEqual("PriorityLevelConfigurationSpec", spec, fixedSpec)) return [];
  const mandatoryPart = name === "exempt" ? "spec of 'exempt' except the 'spec.exempt' field" : `spec of '${name}'`;
  return [
    invalid(
      "spec",
      showInternal("PriorityLevelConfigurationSpec", object.spec),
      `${mandatoryPart} must equal the fixed value`,
    ),
  ];
}

export function validatePriorityLevel(object: PriorityLevelConfiguration): FieldError[] {
  const { name = "", annotations } = object.metadata;
  return [
    ...(annotations?.[ROUND_TRIP_ANNOTATION] === undefined
      ? []
      : [forbidden("metadata.annotations", `annotation '${ROUND_TRIP_ANNOTATION}' is forbidden`)]),
    ...validateSpec(object.spec ?? {}, name),
    ...validateMandatory(object, name),
    ...validateFlowConditions(object),
  ];
}

export const validatePriorityLevelUpdate = (object: PriorityLevelConfiguration): FieldError[] => [
  ...validateKubeObjectMeta(object.metadata, false, nameIsDNSSubdomain),
  ...validatePriorityLevel(object),
];
