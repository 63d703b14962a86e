/**
 * Builds the allocation result for a ResourceClaim's status. Pure. Source: allocator_incubating.go Allocate,
 * createNodeSelector.
 */
import type { NodeSelector, NodeSelectorRequirement } from "../../../api/kinds/schema/api/core.v1.js";
import type {
  AllocationResult,
  DeviceAllocationConfiguration,
  DeviceRequestAllocationResult,
} from "../../../api/kinds/schema/api/resource.v1.js";
import type { ChosenDevice, ClaimSearch } from "./ledger.js";
import type { RequestOption } from "./requests.js";

function buildDeviceResult(
  { option, candidate, consumedCapacity: share }: ChosenDevice,
  newId: () => string,
): DeviceRequestAllocationResult {
  const { device, pool, slice } = candidate;
  const { skipNodeOperations } = slice.spec;
  const { tolerations } = option.request;
  const { bindingConditions, bindingFailureConditions } = device;
  return {
    request: option.name,
    driver: pool.driver,
    pool: pool.name,
    device: device.name,
    ...(option.adminAccess ? { adminAccess: true } : {}),
    ...(tolerations?.length ? { tolerations } : {}),
    ...(bindingConditions?.length ? { bindingConditions } : {}),
    ...(bindingFailureConditions?.length ? { bindingFailureConditions } : {}),
    ...(skipNodeOperations?.length ? { skipNodeOperations } : {}),
    ...(share ? { shareID: newId() } : {}),
    ...(share && Object.keys(share).length > 0 ? { consumedCapacity: share } : {}),
  };
}

function configFromClasses(chosenOptions: readonly RequestOption[]): DeviceAllocationConfiguration[] {
  const requestNamesByClass = new Map<RequestOption["deviceClass"], string[]>();
  for (const { deviceClass, name } of chosenOptions) {
    requestNamesByClass.set(deviceClass, [...(requestNamesByClass.get(deviceClass) ?? []), name]);
  }

  const result: DeviceAllocationConfiguration[] = [];
  for (const [{ spec }, names] of requestNamesByClass) {
    for (const { opaque } of spec.config ?? []) {
      result.push({ source: "FromClass", requests: names, ...(opaque ? { opaque } : {}) });
    }
  }
  return result;
}

function configFromClaim(
  claim: ClaimSearch["claim"],
  chosenOptions: readonly RequestOption[],
): DeviceAllocationConfiguration[] {
  const result: DeviceAllocationConfiguration[] = [];
  for (const { requests: names = [], opaque } of claim.spec.devices?.config ?? []) {
    const entry: DeviceAllocationConfiguration = {
      source: "FromClaim",
      ...(names.length ? { requests: names } : {}),
      ...(opaque ? { opaque } : {}),
    };
    // Upstream repeats a configuration entry for each request that the entry names.
    const times =
      names.length === 0
        ? 1
        : chosenOptions.filter(({ name, parentName }) => names.includes(parentName) || names.includes(name)).length;
    for (let i = 0; i < times; i++) result.push(entry);
  }
  return result;
}

/** Collects the configuration of each class used, and the claim's configuration for the chosen requests. */
function collectConfig({ claim, chosen, requests }: ClaimSearch): DeviceAllocationConfiguration[] {
  const isChosen = (option: RequestOption): boolean => chosen.some((device) => device.option === option);
  const chosenOptions = requests.map((alternatives) => alternatives.find(isChosen) ?? alternatives[0]);
  return [...configFromClasses(chosenOptions), ...configFromClaim(claim, chosenOptions)];
}

function withoutRepeats(requirements: readonly NodeSelectorRequirement[]): NodeSelectorRequirement[] {
  const identities = requirements.map(({ key, operator, values = [] }) =>
    JSON.stringify([key, operator, values.toSorted()]),
  );
  return requirements.filter((_, i) => identities.indexOf(identities[i]) === i);
}

/**
 * Builds a selector for the nodes that can access every chosen device. Returns undefined if the devices do not restrict
 * the node.
 */
function buildNodeSelector(chosen: readonly ChosenDevice[], node: string): NodeSelector | undefined {
  const reaches = chosen.map(({ candidate: { device, slice } }) =>
    slice.spec.perDeviceNodeSelection ? device : slice.spec,
  );
  if (reaches.some(({ nodeName }) => nodeName) || chosen.some(({ candidate }) => candidate.device.bindsToNode))
    return { nodeSelectorTerms: [{ matchFields: [{ key: "metadata.name", operator: "In", values: [node] }] }] };

  const terms = reaches.flatMap(({ nodeSelector }) => nodeSelector?.nodeSelectorTerms?.[0] ?? []);
  const lists = (["matchExpressions", "matchFields"] as const)
    .map((field) => [field, withoutRepeats(terms.flatMap((term) => term[field] ?? []))] as const)
    .filter(([, requirements]) => requirements.length > 0);
  return lists.length > 0 ? { nodeSelectorTerms: [Object.fromEntries(lists)] } : undefined;
}

/** `newId` generates the ID of each share of a shared device. */
export function buildAllocation(search: ClaimSearch, node: string, newId: () => string): AllocationResult {
  const config = collectConfig(search);
  const nodeSelector = buildNodeSelector(search.chosen, node);
  const results = search.chosen.map((device) => buildDeviceResult(device, newId));
  const devices = { ...(results.length ? { results } : {}), ...(config.length ? { config } : {}) };
  return { devices, ...(nodeSelector ? { nodeSelector } : {}) };
}
