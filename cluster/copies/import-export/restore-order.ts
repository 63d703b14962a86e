/**
 * Orders the writes of an export. Policies precede the workloads, so that they judge what the controllers create. But a
 * policy from which the export is not exempt follows the exported objects that it may refuse.
 */
import { evaluatorOf } from "../../../api/kinds/core/resourcequota/usage/index.js";
import { groupOf } from "../../../api/kinds/kind.js";
import type { ApiObject, OwnerReference } from "../../../api/kinds/object.js";
import {
  addResourceLists,
  canonicalResourceList,
  findExceededResources,
  type ResourceList,
} from "../../../api/kinds/resource-list.js";
import type { LimitRange, PersistentVolumeClaim, ResourceQuota } from "../../../api/kinds/schema/api/core.v1.js";
import { unlessThrows } from "../../../api/machinery/unless-throws.js";
import { admitsClaim } from "../../../server/pipeline/admission/limitranger.js";
import { isAdmissionPolicy, isPolicy } from "../../manifests/dependencies.js";
import { isBuiltIn } from "../../manifests/groups.js";
import { isBuiltInKind, objectIdentity, sortByInstallOrder } from "../../manifests/order.js";
import type { ManifestObject } from "../../manifests/read.js";
import { matchedResources, mayJudgeGeneratedObjects, NO_DEVICES } from "./recorded-pods.js";
import { isActiveWorkload } from "./workloads.js";

/** Without the exemption, an admission policy could refuse the update by which a workload adopts a pod. */
const STAGES = {
  objects: 0,
  policies: 1,
  adopters: 2,
  admissionPolicies: 3,
  workloads: 4,
  last: Number.MAX_SAFE_INTEGER,
};

const identityOf = (object: ApiObject): string => objectIdentity(object, object.metadata.namespace);

/** `adopters` are the workloads that adopt pods. `isExempt` is whether the user may choose the policies' revision. */
export function orderWrites(
  items: readonly ManifestObject[],
  adopters: readonly ApiObject[],
  isExempt: boolean,
): ManifestObject[] {
  const adopterIdentities = new Set(adopters.map(identityOf));
  const stages = new Map<string, number>();
  const stageOf = (object: ApiObject): number => stages.get(identityOf(object)) ?? STAGES.objects;
  for (const item of sortByInstallOrder(items)) {
    const { namespace, ownerReferences = [] } = item.object.metadata;
    const identity = identityOf(item.object);
    const stageOfOwner = (owner: OwnerReference): number =>
      stages.get(objectIdentity({ ...owner, metadata: { name: owner.name } }, namespace)) ?? STAGES.objects;
    // An object waits for its owners, so that it does not pull a workload ahead of its pods and policies. The policies
    // of an earlier release's export have fixed places, so there only an exempt object can wait.
    const owners = isExempt || !item.exported?.legacy ? ownerReferences : [];
    stages.set(
      identity,
      Math.max(ownStage(item, adopterIdentities.has(identity), isExempt), ...owners.map(stageOfOwner)),
    );
  }

  const objects = items.map(({ object }) => object);
  const policies = items.filter(
    ({ object, exported }) => exported && !exported.legacy && isRestriction(object, isExempt),
  );
  for (const { object: policy } of policies) {
    const { namespace } = policy.metadata;
    const inScope = objects.filter(({ metadata }) => !namespace || metadata.namespace === namespace);
    const stage = stageOf(policy);
    const later = inScope.filter((object) => stageOf(object) > stage && !isAdmissionPolicy(object));
    // This throws if an edited file is malformed. The server reports that, with the field.
    if (unlessThrows(() => mayRefuse(policy, later, inScope))) stages.set(identityOf(policy), STAGES.last);
  }
  return sortByInstallOrder(items, ({ object }) => stageOf(object));
}

function ownStage({ object, exported }: ManifestObject, adoptsPods: boolean, isExempt: boolean): number {
  const legacy = exported?.legacy;
  if (legacy?.position !== undefined) return STAGES.workloads + 1 + legacy.position;
  if (adoptsPods && !isExempt) return STAGES.adopters;
  if (isActiveWorkload(object) || isBuiltInKind(object, /^CronJob$/)) return STAGES.workloads;
  // Earlier releases recorded no pods, so a workload precedes the policies unless it is known to be newer.
  if (legacy) return isPolicy(object) ? STAGES.last : STAGES.objects;

  if (isBuiltInKind(object, /AdmissionPolicy$/) && !isExempt)
    return mayJudgeGeneratedObjects(object) ? STAGES.admissionPolicies : STAGES.last;
  return isPolicy(object) || isBuiltInKind(object, /^LimitRange$/) ? STAGES.policies : STAGES.objects;
}

/** No write is exempt from LimitRanges. */
const isRestriction = (object: ApiObject, isExempt: boolean): boolean =>
  isBuiltInKind(object, /^LimitRange$/) || (!isExempt && isPolicy(object));

/** Whether a policy may refuse one of the `later` objects. `all` includes those that are written before it. */
function mayRefuse(policy: ApiObject, later: readonly ApiObject[], all: readonly ApiObject[]): boolean {
  if (policy.kind === "LimitRange")
    return later.some(
      (object) =>
        isBuiltInKind(object, /^PersistentVolumeClaim$/) &&
        !admitsClaim(policy as LimitRange, object as PersistentVolumeClaim),
    );

  // Only the server knows the resource name of a custom kind.
  const hasCustomKind = later.some(({ apiVersion }) => !isBuiltIn(apiVersion));
  if (policy.kind !== "ResourceQuota") {
    const written = new Set(later.map(resourceOf));
    const matched = matchedResources(policy).map((name) => name.split("/")[0]);
    return matched.some((name) => name === "*" || written.has(name) || (hasCustomKind && name !== "pods"));
  }
  const hard = canonicalResourceList((policy as ResourceQuota).spec?.hard);
  if (hasCustomKind && Object.keys(hard).some((name) => name.startsWith("count/"))) return true;
  const requested = usageOf(later);
  return findExceededResources(usageOf(all), hard).some((name) => name in requested);
}

/** The resource name of a built-in kind. */
const resourceOf = ({ kind = "" }: ApiObject): string =>
  `${kind.toLowerCase().replace(/ss$/, "sse").replace(/y$/, "ie").replace(/s$/, "")}s`;

const usageOf = (objects: readonly ApiObject[]): ResourceList =>
  objects
    .map((object) => evaluatorOf(groupOf(object.apiVersion), resourceOf(object))?.usage(object, NO_DEVICES))
    .reduce<ResourceList>((sum, usage) => addResourceLists(sum, usage), {});
