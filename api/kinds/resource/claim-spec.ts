/**
 * The spec of ResourceClaim and ResourceClaimTemplate. Sources: pkg/apis/resource/v1 defaults.go,
 * pkg/apis/resource/validation.
 */

import { type FieldError, invalid, notSupported, printAsJson, required } from "../../machinery/field.js";
import type {
  DeviceConstraint,
  DeviceRequest,
  DeviceSubRequest,
  DeviceToleration,
  ExactDeviceRequest,
  ResourceClaimSpec,
} from "../schema/api/resource.v1.js";
import { isPresent, validateEach } from "../validation/each.js";
import { byName, validateList } from "./lists.js";
import { validateCapacityNames, validateDeviceClassName, validateLabelLike, validateQualifiedName } from "./names.js";
import { validateConfiguration, validateSelectors, validateToleration } from "./selectors.js";

/** The maximum number of requests in a claim, a constraint or a configuration. */
export const MAX_REQUESTS = 32;
const MAX_CONSTRAINTS = 32;
export const MAX_CONFIGURATIONS = 32;
const MAX_ALTERNATIVES = 8;

export function defaultTolerations(tolerations: DeviceToleration[] | null | undefined): void {
  for (const toleration of tolerations ?? []) if (!toleration.operator) toleration.operator = "Equal";
}

function defaultRequest(request: ExactDeviceRequest | DeviceSubRequest): void {
  if (!request.allocationMode) request.allocationMode = "ExactCount";
  if (request.allocationMode === "ExactCount" && !request.count) request.count = 1;
  defaultTolerations(request.tolerations);
}

export function defaultClaimSpec(spec: ResourceClaimSpec | undefined): void {
  for (const request of spec?.devices?.requests ?? []) {
    if (request.exactly) defaultRequest(request.exactly);
    for (const alternative of request.firstAvailable ?? []) defaultRequest(alternative);
  }
}

const UNKNOWN_REQUEST_MESSAGE =
  "must be the name of a request in the claim or the name of a request and a subrequest separated by '/'";

const ONE_OF = "exactly one of `exactly` or `firstAvailable` is required";

/** Validates references to the requests of one claim, which have the form `request[/subrequest]`. */
export class RequestReferences {
  readonly #subrequests: ReadonlyMap<string, ReadonlySet<string>>;

  constructor(spec: ResourceClaimSpec | undefined) {
    this.#subrequests = new Map(
      spec?.devices?.requests?.map((request) => [byName(request), new Set(request.firstAvailable?.map(byName))]),
    );
  }

  validate(reference: string, path: string): FieldError[] {
    const parts = reference.split("/", 3);
    if (parts.length > 2) return [invalid(path, reference, UNKNOWN_REQUEST_MESSAGE)];
    const errors = parts.flatMap((part) => validateLabelLike(part, path));
    const subrequests = this.#subrequests.get(parts[0]);
    const exists = subrequests && (parts.length === 1 || subrequests.has(parts[1]));
    return exists ? errors : [...errors, invalid(path, reference, UNKNOWN_REQUEST_MESSAGE)];
  }

  /** Validates the `requests` to which a constraint or a configuration applies. */
  validateScope({ requests }: { readonly requests?: readonly string[] }, path: string): FieldError[] {
    return validateList(requests, `${path}.requests`, { max: MAX_REQUESTS, uniqueBy: String }, (reference, at) =>
      this.validate(reference, at),
    );
  }
}

/** What each allocation mode requires of the count. */
const COUNT_RULES = new Map([
  ["All", { allows: (count: number) => count === 0, message: "must not be specified when allocationMode is 'All'" }],
  ["ExactCount", { allows: (count: number) => count > 0, message: "must be greater than zero" }],
]);

function validateDemand(demand: ExactDeviceRequest | DeviceSubRequest, path: string): FieldError[] {
  const { allocationMode = "", count = 0 } = demand;
  const countRule = COUNT_RULES.get(allocationMode);
  return [
    ...validateDeviceClassName(demand.deviceClassName, `${path}.deviceClassName`),
    ...validateSelectors(demand.selectors, `${path}.selectors`),
    ...(countRule ? [] : [notSupported(`${path}.allocationMode`, allocationMode, [...COUNT_RULES.keys()])]),
    ...(countRule && !countRule.allows(Number(count)) ? [invalid(`${path}.count`, count, countRule.message)] : []),
    ...validateEach(demand.tolerations, `${path}.tolerations`, validateToleration),
    ...validateCapacityNames(demand.capacity?.requests, `${path}.capacity.requests`),
  ];
}

/** Validates requests or subrequests, which have unique names. */
function validateNamed<T extends { readonly name: string }>(
  list: readonly T[] | null | undefined,
  path: string,
  max: number,
  rule: (item: T, path: string) => FieldError[],
): FieldError[] {
  return validateList(list, path, { max, uniqueBy: byName }, (item, at) => [
    ...validateLabelLike(item.name, `${at}.name`),
    ...rule(item, at),
  ]);
}

function validateAlternatives({ exactly, firstAvailable }: DeviceRequest, path: string): FieldError[] {
  if (!firstAvailable?.length) return exactly ? validateDemand(exactly, `${path}.exactly`) : [required(path, ONE_OF)];
  if (exactly) return [invalid(path, null, `${ONE_OF}, but multiple fields are set`)];
  return validateNamed(firstAvailable, `${path}.firstAvailable`, MAX_ALTERNATIVES, validateDemand);
}

/** Kubernetes uses this message although no field is set. */
const NO_ATTRIBUTE = 'exactly one of "matchAttribute" or "distinctAttribute" is required, but multiple fields are set';
const NO_DOMAIN = "a fully qualified name must be a domain and a name separated by a slash";

function validateConstrainedAttribute(constraint: DeviceConstraint, path: string): FieldError[] {
  const field = isPresent(constraint.matchAttribute) ? "matchAttribute" : "distinctAttribute";
  const name = constraint[field];
  if (!isPresent(name)) return [required(path, NO_ATTRIBUTE)];
  const errors = validateQualifiedName(name, `${path}.${field}`);
  return name.includes("/") ? errors : [...errors, invalid(`${path}.${field}`, printAsJson(name), NO_DOMAIN)];
}

export function validateClaimSpec(spec: ResourceClaimSpec | undefined, path: string): FieldError[] {
  const { requests, constraints, config } = spec?.devices ?? {};
  const references = new RequestReferences(spec);
  return [
    ...validateNamed(requests, `${path}.devices.requests`, MAX_REQUESTS, validateAlternatives),
    ...validateList(constraints, `${path}.devices.constraints`, { max: MAX_CONSTRAINTS }, (constraint, at) => [
      ...references.validateScope(constraint, at),
      ...validateConstrainedAttribute(constraint, at),
    ]),
    ...validateList(config, `${path}.devices.config`, { max: MAX_CONFIGURATIONS }, (entry, at) => [
      ...references.validateScope(entry, at),
      ...validateConfiguration(entry, at),
    ]),
  ];
}
