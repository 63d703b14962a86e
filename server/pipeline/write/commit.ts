import { type Kind, storedKind, usesConversionWebhook } from "../../../api/kinds/kind.js";
import type { ApiObject } from "../../../api/kinds/object.js";
import type { EncodedValue, KeyValue, WriteDecision } from "../../../storage/store.js";
import { internalError } from "../../errors.js";
import type { WriteInterceptor } from "../../faults/writes.js";
import {
  decodeEntry,
  encodeAtRevision,
  encodeDeleted,
  isEntryUpToDate,
  toServedVersion,
  toStorageVersion,
} from "../../objects/entries.js";
import { retryWhilePending } from "../../objects/pending.js";
import { getResourceHook } from "../contracts/resource-hooks.js";
import type { DecisionServices, RequestContext, Services } from "../contracts/types.js";
import { decideAndWrite } from "./deciding.js";
import { encodeWithinLimit } from "./size-limit.js";
import { changedFields, describeUpdate } from "./update-report.js";

/** The storage action for one key. `object` is the response if nothing is stored. */
export type CommitDecision =
  | { readonly action: "put"; readonly object: ApiObject }
  /** If `response` is set, it is returned to the client instead of the deleted object. */
  | { readonly action: "delete"; readonly object: ApiObject; readonly response?: ApiObject }
  | { readonly action: "none"; readonly object: ApiObject };

export interface CommitResult {
  /** The resulting object. For a dry run it is what would be stored, and for a deletion it is the final state. */
  readonly object: ApiObject;
  /** The stored entry; absent for dry runs that would have changed it. */
  readonly entry: KeyValue | undefined;
  readonly action: CommitDecision["action"];
  /** Whether the key did not exist before. */
  readonly created: boolean;
}

/** The current object, in the version of the request. */
interface CurrentState {
  readonly entry: KeyValue | undefined;
  readonly current: ApiObject | undefined;
}

function toWriteDecision(
  services: DecisionServices,
  kind: Kind,
  key: string,
  { action, object }: CommitDecision,
  { entry, current }: CurrentState,
): WriteDecision {
  if (action === "none") return { action };
  const isUnchanged = entry !== undefined && object === current;
  // Reuse the stored form of an unchanged object, because converting it could reorder its fields.
  const stored =
    isUnchanged && (kind.schema.builtIn || action === "delete")
      ? decodeEntry(entry, storedKind(kind))
      : toStorageVersion(kind, object, services);
  // Skip a write that would store the same bytes. Source: etcd3 store.GuaranteedUpdate.
  if (isUnchanged && action === "put" && isEntryUpToDate(entry, kind, stored)) return { action: "none" };

  const { schema } = storedKind(kind);
  if (action === "delete")
    return {
      action,
      encode: (revision) =>
        isUnchanged ? encodeDeleted(entry, stored, revision, schema) : encodeAtRevision(stored, revision, schema),
    };

  const encode = (revision: number): EncodedValue =>
    encodeWithinLimit(storedKind(kind), key, stored, revision, entry?.revision ?? 0);
  return {
    action,
    encode: kind.uncached ? (revision) => Object.assign(encode(revision), { seldomRead: true }) : encode,
  };
}

/**
 * Simulates a storage round trip, dropping fields that a custom resource's storage version lacks. Source:
 * registry.DryRunnableStorage.
 */
const simulateRoundTrip = (services: DecisionServices, kind: Kind, object: ApiObject): ApiObject =>
  toServedVersion(kind, toStorageVersion(kind, object, services), services);

/** Throws if one of the interceptors refuses the write. */
function interceptWrite(
  interceptors: Iterable<WriteInterceptor>,
  attempt: DecisionServices,
  ctx: RequestContext,
  kind: Kind,
  { entry, action, object }: CommitDecision & Pick<CurrentState, "entry">,
): void {
  const stored = storedKind(kind);
  const write = {
    user: ctx.user.name,
    group: stored.group,
    resource: stored.resource,
    kind: stored.kind,
    isCustom: !stored.schema.builtIn,
    before: entry && decodeEntry(entry, stored),
    after: action === "put" ? toStorageVersion(kind, object, attempt) : undefined,
  };
  for (const intercept of interceptors)
    if (intercept(write) === "fail") throw internalError("a fault that was injected by mockube");
}

/** Adds a write that commits atomically with the enclosing write. */
export function commitInTransaction(
  services: DecisionServices,
  kind: Kind,
  key: string,
  decide: (current: ApiObject | undefined) => CommitDecision,
): void {
  services.store.alsoWrite(key, (entry) => {
    const current = entry && decodeEntry(entry, kind);
    return toWriteDecision(services, kind, key, decide(current), { entry, current });
  });
}

/**
 * Calls `decide` with a key's latest state and stores the result, unless this is a dry run. If the key can differ
 * between retries, pass a function that returns the current key.
 */
export async function commit<T extends ApiObject>(
  services: Services,
  ctx: RequestContext,
  kind: Kind<T>,
  keyOrGetter: string | (() => string),
  decide: (current: T | undefined, services: DecisionServices) => CommitDecision,
): Promise<CommitResult> {
  let decision: CommitDecision | undefined;
  let current: T | undefined;
  const currentKey = typeof keyOrGetter === "string" ? () => keyOrGetter : keyOrGetter;
  const decideEntry = (entry: KeyValue | undefined, attempt: DecisionServices): WriteDecision => {
    current = entry && decodeEntry(entry, kind);
    decision = decide(current, attempt);
    if (ctx.dryRun) {
      const isStoredInOtherVersion = !kind.schema.builtIn && kind.storedAs !== undefined;
      if (decision.action === "put" && isStoredInOtherVersion)
        decision = { action: "put", object: simulateRoundTrip(attempt, kind, decision.object) };
      return { action: "none" };
    }

    if (!entry && decision.action === "put") services.checkCapacity?.(currentKey());
    if (decision.action !== "none") {
      const next = decision.action === "put" ? decision.object : undefined;
      getResourceHook(services, kind)?.writeRelated?.(current, next, attempt);
    }
    const write = toWriteDecision(attempt, kind, currentKey(), decision, { entry, current });
    if (services.writeInterceptors?.size && write.action !== "none")
      interceptWrite(services.writeInterceptors, attempt, ctx, kind, { ...decision, entry });
    return write;
  };

  // Built-in components write at low priority. Otherwise, clients could wait behind thousands of their writes.
  const isLowPriority = ctx.trusted === true && ctx.isBootstrap !== true;
  const outcome = await decideAndWrite(services, currentKey, decideEntry, isLowPriority);

  const { action, object } = decision as CommitDecision;
  const response = decision?.action === "delete" ? decision.response : undefined;
  const entry = ctx.dryRun && action !== "none" ? undefined : outcome.entry;
  // Reading the entry back may convert it from the storage version, which can require a webhook call.
  const read = (): ApiObject => (entry ? decodeEntry(entry, kind) : object);
  const responseObject =
    response ?? (kind.storedAs || usesConversionWebhook(kind) ? await retryWhilePending(read) : read());
  const previous = current;
  if (previous && outcome.changed && action === "put")
    services.onUpdate?.(describeUpdate(ctx, kind, previous), () => changedFields(previous, responseObject));
  if (services.warningsAfterWrite && action === "put" && !ctx.trusted)
    for (const warning of await services.warningsAfterWrite(kind, responseObject, previous)) ctx.warn(warning);
  return { object: responseObject, entry, action, created: outcome.previous === undefined };
}
