/** Validates priority levels. Source: pkg/apis/flowcontrol/validation ValidatePriorityLevelConfiguration. */

import { type FieldError, forbidden, invalid, printAsJson, required } from "../../../machinery/field.js";
import { nameIsDNSSubdomain } from "../../../machinery/names.js";
import { internalEqual, showInternal } from "../../core/pod/internal.js";
import type {
  LimitedPriorityLevelConfiguration,
  LimitResponse,
  PriorityLevelConfiguration,
  PriorityLevelConfigurationSpec,
  QueuingConfiguration,
} from "../../schema/api/flowcontrol.v1.js";
import { validateOneOf } from "../../validation/core.js";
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

type LevelNumbers = Omit<LimitedPriorityLevelConfiguration, "limitResponse"> & QueuingConfiguration;

const positive = (value: number): string | false => value <= 0 && "must be positive";

/** For each number, the message of the first requirement that it fails. */
const NUMBER_FAULTS: Readonly<Record<keyof LevelNumbers, (value: number, siblings: LevelNumbers) => string | false>> = {
  nominalConcurrencyShares: (shares) => shares < 0 && "must be a non-negative integer",
  lendablePercent: (percent) => (percent < 0 || percent > 100) && "must be between 0 and 100, inclusive",
  borrowingLimitPercent: (percent) => percent < 0 && "if specified, must be a non-negative integer",
  queueLengthLimit: positive,
  queues: (count) => positive(count) || (count > MAX_QUEUES && `must not be greater than ${MAX_QUEUES}`),
  handSize: (size, { queues = 0 }) =>
    positive(size) ||
    (size > queues && `should not be greater than queues (${queues})`) ||
    (Math.log2(queues) * size > MAX_ENTROPY_BITS &&
      `required entropy bits of deckSize ${queues} and handSize ${size} should not be greater than ${MAX_ENTROPY_BITS}`),
};

const validateNumbers = (owner: LevelNumbers, path: string, fields: readonly (keyof LevelNumbers)[]): FieldError[] =>
  fields.flatMap((field) => {
    const value = owner[field] ?? 0;
    const fault = NUMBER_FAULTS[field](value, owner);
    return fault ? [invalid(`${path}.${field}`, value, fault)] : [];
  });

function validateOverflow({ type, queuing }: Partial<LimitResponse>, path: string): FieldError[] {
  const at = `${path}.queuing`;
  if (type === "Reject" && queuing) return [forbidden(at, "must be nil if limited.limitResponse.type is not Limited")];
  if (type !== "Queue") return validateOneOf(type, ["Queue", "Reject"], `${path}.type`);
  return queuing
    ? validateNumbers(queuing, at, ["queueLengthLimit", "queues", "handSize"])
    : [required(at, "must not be empty if limited.limitResponse.type is Limited")];
}

const validateAsExempt = ({ exempt, limited }: PriorityLevelConfigurationSpec): FieldError[] => [
  ...(limited ? [forbidden("spec.limited", "must be nil if the type is not Limited")] : []),
  ...validateNumbers(exempt ?? {}, "spec.exempt", ["nominalConcurrencyShares", "lendablePercent"]),
];

function validateAsLimited({ exempt, limited }: PriorityLevelConfigurationSpec): FieldError[] {
  const errors = exempt ? [forbidden("spec.exempt", "must be nil if the type is Limited")] : [];
  if (!limited) return [...errors, required("spec.limited", "must not be empty when type is Limited")];
  return [
    ...errors,
    ...validateNumbers(limited, "spec.limited", ["nominalConcurrencyShares"]),
    ...validateOverflow(limited.limitResponse ?? {}, "spec.limited.limitResponse"),
    ...validateNumbers(limited, "spec.limited", ["lendablePercent", "borrowingLimitPercent"]),
  ];
}

function validateSpec(spec: PriorityLevelConfigurationSpec, name: string): FieldError[] {
  const { type } = spec;
  const suitsName = (type === "Exempt") === (name === "exempt");
  return [
    ...(suitsName
      ? []
      : [invalid("spec.type", printAsJson(type), "must be 'Exempt' if and only if `name` is 'exempt'")]),
    ...validateOneOf(type, ["Exempt", "Limited"], "spec.type"),
    ...(type === "Exempt" ? validateAsExempt(spec) : []),
    ...(type === "Limited" ? validateAsLimited(spec) : []),
  ];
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
