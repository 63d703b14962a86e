import { isConvertedOutside, type Kind, storedKind } from "../../kinds/kind.js";
import type { KubeObject } from "../../kinds/object.js";
import type { WriteDecision, Encoded, KeyValue } from "../../storage/store.js";
import { whenAnswered, write } from "./deciding.js";
import { encodeAt, encodeDeleted, isStored, objectOf, servedForm, storedForm } from "./objects.js";
import { encodeFitting } from "./requestlimit.js";
import { hookOf } from "./resources/types.js";
import type { Deciding, RequestContext, Services } from "./types.js";

/** The decision of a verb about one key. `value` is passed to the verb's caller, and is the answer when nothing is stored. */
export type CommitDecision =
  | { readonly action: "put"; readonly object: KubeObject }
  /** `answer`: returned to the client instead of the deleted object. */
  | { readonly action: "delete"; readonly object: KubeObject; readonly answer?: KubeObject }
  | { readonly action: "none"; readonly object: KubeObject };

export interface Committed {
  /** The object as it is stored now; for a dry run as it would be, for a deletion as it was. */
  readonly object: KubeObject;
  /** The stored entry; absent for dry runs that would have changed it. */
  readonly entry: KeyValue | undefined;
  readonly action: CommitDecision["action"];
  /** Whether the key did not exist before. */
  readonly created: boolean;
}

/** The current object, in the version of the request. */
interface Present {
  readonly entry: KeyValue | undefined;
  readonly current: KubeObject | undefined;
}

function decisionOf(services: Deciding, kind: Kind, key: string, { action, object }: CommitDecision, { entry, current }: Present): WriteDecision {
  if (action === "none") return { action };
  const unchanged = entry !== undefined && object === current;
  // an unchanged object is not converted, because this could change the order of its fields
  const stored = unchanged && (kind.schema.builtIn || action === "delete") ? objectOf(entry, storedKind(kind)) : storedForm(kind, object, services);
  // Source: etcd3 store.GuaranteedUpdate: a write that would store the same bytes is skipped
  if (unchanged && action === "put" && isStored(entry, kind, stored)) return { action: "none" };
  const { schema } = storedKind(kind);
  if (action === "delete")
    return { action, encode: (revision) => (unchanged ? encodeDeleted(entry, stored, revision, schema) : encodeAt(stored, revision, schema)) };
  const encode = (revision: number): Encoded => encodeFitting(storedKind(kind), key, stored, revision, entry?.revision ?? 0);
  return { action, encode: kind.uncached ? (revision) => Object.assign(encode(revision), { seldomRead: true }) : encode };
}

/**
 * The object as a read from storage would return it: without fields that the storage version of a custom kind does not have. Source:
 * registry.DryRunnableStorage.
 */
const readBack = (services: Deciding, kind: Kind, object: KubeObject): KubeObject => servedForm(kind, storedForm(kind, object, services), services);

/** A write in the same commit as the current one: both are stored, or none. */
export function commitAlong(services: Deciding, kind: Kind, key: string, decide: (current: KubeObject | undefined) => CommitDecision): void {
  services.store.along(key, (entry) => {
    const current = entry && objectOf(entry, kind);
    return decisionOf(services, kind, key, decide(current), { entry, current });
  });
}

/**
 * Calls `decide` with the latest state of a key, and stores the result. A dry run makes all checks and defaults, but stores nothing. When the write is decided
 * again, the key may differ.
 */
export async function commit(
  services: Services,
  ctx: RequestContext,
  kind: Kind,
  place: string | (() => string),
  decide: (current: KubeObject | undefined, services: Deciding) => CommitDecision,
): Promise<Committed> {
  let verdict: CommitDecision | undefined;
  const keyNow = typeof place === "string" ? () => place : place;
  const decideEntry = (entry: KeyValue | undefined, deciding: Deciding): WriteDecision => {
    const current = entry && objectOf(entry, kind);
    verdict = decide(current, deciding);
    if (ctx.dryRun) {
      if (verdict.action === "put" && !kind.schema.builtIn && kind.storedAs) verdict = { action: "put", object: readBack(deciding, kind, verdict.object) };
      return { action: "none" };
    }
    if (!entry && verdict.action === "put") services.checkCapacity?.(keyNow());
    if (verdict.action !== "none") hookOf(services, kind)?.alongside?.(current, verdict.action === "put" ? verdict.object : undefined, deciding);
    return decisionOf(deciding, kind, keyNow(), verdict, { entry, current });
  };
  // clients go first: the cluster's own components can have thousands of writes at once
  const outcome = await write(services, keyNow, decideEntry, ctx.trusted === true && ctx.starting !== true);
  const { action, object } = verdict as CommitDecision;
  const answer = verdict?.action === "delete" ? verdict.answer : undefined;
  const entry = ctx.dryRun && action !== "none" ? undefined : outcome.entry;
  // an object in another version is converted, which may need a webhook
  const read = (): KubeObject => (entry ? objectOf(entry, kind) : object);
  const shown = answer ?? (kind.storedAs || isConvertedOutside(kind) ? await whenAnswered(read) : read());
  return { object: shown, entry, action, created: outcome.previous === undefined };
}
