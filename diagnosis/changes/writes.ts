/** Turns the versions of an object into the changes that someone has made, without those that follow from them. */
import type { ConventionalObject } from "../../api/kinds/conventions.js";
import type { Kind } from "../../api/kinds/kind.js";
import { refOf } from "../../client/explanations/journal.js";
import { controllerOf } from "../../client/helpers/pod-template.js";
import { listChangedFields } from "./fields.js";
import { findWriter, listOwnersOfDifference } from "./managers.js";
import type { Lifeline } from "./past.js";
import { NOW } from "./spans.js";
import type { PastChange } from "./types.js";

export interface LoggedWrite {
  readonly kind: Kind;
  readonly revision: number;
  readonly before: ConventionalObject | undefined;
  readonly after: ConventionalObject | undefined;
}

/** The managers of the components, which only react to other changes. */
const COMPONENTS: ReadonlySet<string | undefined> = new Set([
  "csi-attacher",
  "csi-provisioner",
  "csi-resizer",
  "kube-apiserver",
  "kube-controller-manager",
  "kube-scheduler",
  "kubelet",
]);
/** Controllers create and delete these for their owners. */
const DERIVED_KINDS: ReadonlySet<string> = new Set(["EndpointSlice", "Job", "Pod", "ReplicaSet"]);

export const listWrites = (kind: Kind, lifeline: Lifeline): LoggedWrite[] =>
  lifeline.flatMap(({ from, to, object }, i) => {
    const before = lifeline[i - 1]?.to === from ? lifeline[i - 1].object : undefined;
    const isDeleted = to !== NOW && lifeline[i + 1]?.from !== to;
    const deletion = isDeleted ? [{ kind, revision: to, before: object, after: undefined }] : [];
    return [{ kind, revision: from, before, after: object }, ...deletion];
  });

const isDerived = (kind: string, object: ConventionalObject): boolean =>
  DERIVED_KINDS.has(kind) && controllerOf(object) !== undefined;

/** Endpoints go with their Service, and a released volume with its claim. */
function isDeletedInTurn(kind: string, object: ConventionalObject): boolean {
  if (kind === "Endpoints") return COMPONENTS.has(findWriter(undefined, object));
  if (kind === "PersistentVolume") return object.status?.phase === "Released";
  // The controller that evicts a pod marks it first.
  const isEvicted = object.status?.conditions?.some(({ reason }) => reason?.startsWith("DeletionBy"));
  return isDerived(kind, object) || (kind === "Pod" && isEvicted === true);
}

function isReaction(
  kind: string,
  before: ConventionalObject,
  after: ConventionalObject,
  change: UntimedChange,
): boolean {
  const { manager, fields } = change;
  // An autoscaler decides by itself.
  if (fields.some(({ field }) => field === "spec.replicas")) return isDerived(kind, after) && COMPONENTS.has(manager);
  if (manager) return COMPONENTS.has(manager);
  // A binding has no manager.
  if (kind === "Pod" && fields.some(({ field }) => field === "spec.nodeName")) return true;
  const formerOwners = listOwnersOfDifference(after, before);
  return formerOwners.length > 0 ? formerOwners.every((owner) => COMPONENTS.has(owner)) : isDerived(kind, after);
}

type UntimedChange = Omit<PastChange, "time" | "helm">;

/** Returns undefined for a write that changes nothing to depend on, or with which a component reacts. */
export function toChange({ kind: { kind, schema }, before, after }: LoggedWrite): UntimedChange | undefined {
  // An object with finalizers or a grace period was deleted when it got its timestamp.
  if (before && !before.metadata.deletionTimestamp && (!after || after.metadata.deletionTimestamp))
    return isDeletedInTurn(kind, before) ? undefined : { object: refOf(kind, before), action: "deleted", fields: [] };
  if (!after || (!before && isDerived(kind, after))) return undefined;
  const fields = before ? listChangedFields(kind, Boolean(schema.builtIn), before, after) : [];
  if (before && fields.length === 0) return undefined;

  const manager = findWriter(before, after);
  const change = { object: refOf(kind, after), fields, ...(manager && { manager }) };
  if (!before) return COMPONENTS.has(manager) ? undefined : { ...change, action: "created" };
  const update = { ...change, action: "updated" } as const;
  return isReaction(kind, before, after, update) ? undefined : update;
}
