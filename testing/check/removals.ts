/** Decides from the ledger what an upgrade has taken away that cannot be installed again. Pure. */
import type { NamedObject } from "../../client/explanations/phrase.js";
import { LOSS_CODES } from "../../diagnosis/data/findings.js";
import { keyOfObject } from "../../diagnosis/findings/finding.js";
import { type PlannedObject, planUpgrade } from "./applications/plan.js";
import type { RehearsedRevisions } from "./judge-findings.js";
import { compileLedger, createHeirFinder, type LedgerEntry } from "./ledger.js";
import { indexOf, isCustom, mentions, nameOf } from "./needs.js";
import type { ClaimUser, Inventory, ObservedFinding, StockedClaim, StockedObject } from "./record.js";
import type { RenderedRevision } from "./types.js";

export interface Removal {
  readonly object: NamedObject;
  /**
   * - `erased`: a claim is deleted with its volume.
   * - `released`: a claim is deleted, and its volume is retained.
   * - `abandoned`: a claim stays, but no workload uses it any more.
   * - `protected`: the same, but the claim asks to be kept, and its workload is removed.
   * - `deleted`: a CRD, a Namespace or a PersistentVolume is deleted.
   * - `moved`: another unit defines the object now.
   * - `observed`: only the diagnosis has seen the loss, for example of one folder of a claim.
   */
  readonly harm: "erased" | "released" | "abandoned" | "protected" | "deleted" | "moved" | "observed";
  readonly template?: StockedClaim["template"];
  /** The workloads that used the claim. */
  readonly users?: readonly NamedObject[];
  readonly movedTo?: string;
  /** Set if it happens only once a person asks Argo CD for it, or only if the old owner is faster than the new one. */
  readonly condition?: "manual" | "race" | undefined;
}

interface LedgerContext {
  readonly after: Inventory;
  readonly current: RenderedRevision;
  findHeirs(workload: NamedObject): NamedObject[];
  /** Volumes and claims by their disks. */
  readonly disksBefore: ReadonlyMap<unknown, readonly StockedObject[]>;
  readonly disksAfter: ReadonlyMap<unknown, readonly StockedObject[]>;
}

/** Deleting one of these deletes every object of its kind, or in it. */
const CONTAINER_KINDS = new Set(["CustomResourceDefinition", "Namespace"]);

const isGone = ({ fate }: LedgerEntry): boolean => fate === "deleted" || fate === "replaced";
const lastingUsersOf = ({ users }: StockedClaim): ClaimUser[] => users.filter(({ isTransient }) => !isTransient);

const groupByDisk = ({ objects }: Inventory) =>
  Map.groupBy(objects.values(), ({ claim, volume, uid }) => claim?.disk ?? volume?.disk ?? uid);

/** Such a claim has no data that is meant to last. */
const isScratch = (claim: StockedClaim): boolean =>
  Boolean(claim.isEphemeral) || (claim.users.length > 0 && lastingUsersOf(claim).length === 0);

function wasScaledDown({ template }: StockedClaim, after: Inventory): boolean {
  const replicas = template && after.objects.get(keyOfObject(template.set))?.replicas;
  if (!template || !replicas?.templates.includes(template.name)) return false;
  return template.ordinal < replicas.start || template.ordinal >= replicas.end;
}

/** mockube runs no operator, so a custom object that names the claim counts as its user. */
function isInUse({ object, claim }: StockedObject, current: RenderedRevision): boolean {
  if (!claim) return false;
  if (lastingUsersOf(claim).length > 0) return true;
  const neighbours = current.objects.filter((item) => nameOf(item, current).namespace === object.namespace);
  return neighbours.some((item) => isCustom(item) && mentions(item, object.name));
}

function isErased({ disk }: StockedClaim, { disksBefore, disksAfter }: LedgerContext): boolean {
  const findVolume = (disks: LedgerContext["disksAfter"]) => disks.get(disk)?.find(({ volume }) => volume)?.volume;
  // A claim that the rehearsal has not bound, such as a CronJob's, has a volume in the user's cluster.
  if (!disk) return true;
  return findVolume(disksAfter)?.isDoomed ?? findVolume(disksBefore)?.erasesWhenReleased ?? false;
}

function findHarm(entry: LedgerEntry, claim: StockedClaim, ledger: LedgerContext): Removal["harm"] | undefined {
  const { after, current, disksAfter } = ledger;
  if (isScratch(claim)) return undefined;
  const key = keyOfObject(entry.object);
  const survivor = isGone(entry) ? undefined : after.objects.get(key);
  const holders = [...(survivor ? [survivor] : []), ...(disksAfter.get(claim.disk) ?? [])];
  if (holders.some((holder) => isInUse(holder, current))) return undefined;
  if (!survivor) return isErased(claim, ledger) ? "erased" : "released";

  const users = lastingUsersOf(claim);
  if (users.length === 0 || wasScaledDown(claim, after)) return undefined;
  const hasWorkload =
    users.some((user) => after.objects.has(keyOfObject(user))) ||
    after.successors.get(key)?.some(({ isCertain }) => isCertain) ||
    // A workload that moves to another namespace starts on a new claim there.
    users.some((user) => ledger.findHeirs(user).some(({ name }) => name === user.name));
  return survivor.claim?.isProtected && !hasWorkload ? "protected" : "abandoned";
}

/** An annotation counts on the claim, on its namespace, and on its own workloads or their successors. */
function isSilenced(
  object: NamedObject,
  claim: StockedClaim,
  code: string,
  { after, current }: LedgerContext,
): boolean {
  const ownNamespace = { kind: "Namespace", name: object.namespace ?? "" };
  const namespace = after.objects.has(keyOfObject(ownNamespace))
    ? ownNamespace
    : { ...ownNamespace, name: current.namespace };
  const successors = after.successors.get(keyOfObject(object))?.map(({ workload }) => workload) ?? [];
  const places = [object, namespace, ...claim.users, ...successors];
  return places.some((place) => after.objects.get(keyOfObject(place))?.silencedCodes.includes(code));
}

function judgeClaim(entry: LedgerEntry, claim: StockedClaim, ledger: LedgerContext): Removal | undefined {
  const harm = findHarm(entry, claim, ledger);
  const code = harm === "erased" ? "ErasedClaim" : "StrandedClaim";
  if (!harm || isSilenced(entry.object, claim, code, ledger)) return undefined;
  return { object: entry.object, harm, template: claim.template, users: lastingUsersOf(claim) };
}

/** A volume whose claim is gone too is judged with that claim, and one that is declared again has lost nothing. */
function isVolumeLost({ volume }: LedgerEntry, { after, disksBefore, disksAfter }: LedgerContext): boolean {
  if (!volume || disksAfter.get(volume.disk)?.some((other) => other.volume)) return false;
  const claims = disksBefore.get(volume.disk)?.filter(({ claim }) => claim) ?? [];
  return claims.every(({ object, uid }) => after.objects.get(keyOfObject(object))?.uid === uid);
}

function judgeLedger(
  { current, old, rehearsal: { inventories } }: RehearsedRevisions,
  movedObjects: ReadonlyMap<string, string>,
): Removal[] {
  if (!old || !inventories) return [];
  const { before, after } = inventories;
  const findHeirs = createHeirFinder(before, after);
  const ledger = { after, current, findHeirs, disksBefore: groupByDisk(before), disksAfter: groupByDisk(after) };
  const defined = indexOf(old);

  function judgeEntry(entry: LedgerEntry): Removal | undefined {
    const { object, claim, volume } = entry;
    if (!claim && !volume && !CONTAINER_KINDS.has(object.kind)) return undefined;
    const movedTo = movedObjects.get(keyOfObject(claim?.template?.set ?? object));
    if (movedTo && !isGone(entry)) return { object, harm: "moved", template: claim?.template, movedTo };
    if (claim) return judgeClaim(entry, claim, ledger);
    const isLost = volume ? defined.has(keyOfObject(object)) && isVolumeLost(entry, ledger) : true;
    return isGone(entry) && isLost ? { object, harm: "deleted" } : undefined;
  }
  return compileLedger(before, after).flatMap((entry) => judgeEntry(entry) ?? []);
}

/** A claim can go with its own definition, with its StatefulSet, its namespace or its workloads. */
function findCondition(
  { object, template, users = [] }: Removal,
  plan: ReadonlyMap<string, PlannedObject>,
): Removal["condition"] {
  const namespace = { kind: "Namespace", name: object.namespace ?? "" };
  const related = [object, namespace, ...(template ? [template.set] : []), ...users];
  const planned = related.flatMap((each) => plan.get(keyOfObject(each)) ?? []);
  const causes = planned.filter(({ action }) => action === "prune" || action === "recreate");
  if (causes.length === 0) return undefined;
  if (causes.every(({ isManual }) => isManual)) return "manual";
  return causes.every(({ isManual, isRace }) => isManual || isRace) ? "race" : undefined;
}

/** Has each object once. It includes the claims of the diagnosis's errors, so that those can be acknowledged too. */
export function listRemovals(
  revisions: RehearsedRevisions,
  observed: readonly ObservedFinding[],
  movedObjects: ReadonlyMap<string, string> = new Map(),
): Removal[] {
  const { old, current } = revisions;
  const plan = old ? planUpgrade({ old, current }) : new Map();
  const removals = new Map<string, Removal>();
  for (const removal of judgeLedger(revisions, movedObjects))
    removals.set(keyOfObject(removal.object), { ...removal, condition: findCondition(removal, plan) });
  const losses = observed.filter(({ finding }) => finding.severity === "error" && LOSS_CODES.has(finding.code));
  for (const object of losses.flatMap(({ claims = [] }) => claims)) {
    const key = keyOfObject(object);
    const template = revisions.rehearsal.inventories?.before.objects.get(key)?.claim?.template;
    removals.getOrInsert(key, { object, harm: "observed", template });
  }
  return [...removals.values()];
}
