/**
 * Constraints between the devices of a claim. Source: allocator_incubating.go matchAttributeConstraint, constraint.go
 * distinctAttributeConstraint.
 */
import type { DeviceAttribute, DeviceConstraint } from "../../../api/kinds/schema/api/resource.v1.js";
import type { DeviceCandidate } from "./pools.js";
import type { RequestOption } from "./requests.js";

/** Serializes an attribute's type and value. Returns undefined if the device lacks the attribute. */
function serializeAttribute({ device, pool }: DeviceCandidate, name: string): string | undefined {
  const [domain, id] = name.split("/", 2);
  // A device may omit the domain of an attribute if the domain is its driver's name.
  const attribute: DeviceAttribute | undefined =
    device.attributes?.[name] ?? (domain === pool.driver && id ? device.attributes?.[id] : undefined);
  if (!attribute) return undefined;

  // An attribute sets exactly one of its typed fields, such as `int` or `string`.
  const field = Object.entries(attribute).find(([, fieldValue]) => fieldValue !== undefined);
  if (!field) return undefined;
  const [type, value] = field;
  return `${type}:${value}`;
}

/**
 * Tracks one constraint while the allocator adds and removes devices. A device that violates the constraint is rejected
 * at once, because adding further devices could not undo the violation.
 */
export class ConstraintState {
  /** The value of the constrained attribute for each device added so far. */
  private readonly values: string[] = [];

  constructor(private readonly constraint: DeviceConstraint) {}

  private appliesTo({ parentName, name }: RequestOption): boolean {
    const { requests = [] } = this.constraint;
    return requests.length === 0 || requests.includes(parentName) || requests.includes(name);
  }

  /** Adds the device. Returns false if it violates the constraint. */
  tryAdd(option: RequestOption, candidate: DeviceCandidate): boolean {
    if (!this.appliesTo(option)) return true;
    const { matchAttribute, distinctAttribute = "" } = this.constraint;
    const value = serializeAttribute(candidate, matchAttribute ?? distinctAttribute);
    if (value === undefined) return false;
    // `matchAttribute` requires all values to be equal, and `distinctAttribute` requires them all to differ.
    const isViolated =
      matchAttribute !== undefined ? this.values.some((other) => other !== value) : this.values.includes(value);
    if (isViolated) return false;
    this.values.push(value);
    return true;
  }

  /** Removes the device that was added last. */
  remove(option: RequestOption): void {
    if (this.appliesTo(option)) this.values.pop();
  }
}
