import { GATEWAY_GROUP, type Gateway, hasMockubeStatus } from "../../../api/kinds/gateway-api.js";
import type { ApiObject } from "../../../api/kinds/object.js";
import { findKindByResourceName } from "../../../api/kinds/resource-name.js";
import { cloneJson } from "../../../api/machinery/exact.js";
import { inEnglish } from "../../../client/explanations/phrase.js";
import { addressedTo, USAGE } from "../../../client/explanations/usage.js";
import { CHANGES_ONLY } from "../../../client/index.js";
import { canWaitingHelp } from "../../../diagnosis/check/settle.js";
import type { WaitVerdict } from "../../../diagnosis/context.js";
import { withNameCache } from "../../../diagnosis/objects/similar-names.js";
import { WORKLOADS } from "../../../diagnosis/objects/workloads.js";
import { badRequest } from "../../../server/errors.js";
import { NAMESPACE_RULES, SELECTOR_RULE, TIMEOUT_RULE } from "../../arguments/common-options.js";
import type {
  AnyObject,
  NamespacedOptions,
  ObjectForKind,
  ObjectForName,
  ObjectLike,
} from "../../arguments/object-types.js";
import { isNonNegativeInteger, type OptionRule, validateCallOptions } from "../../arguments/rules.js";
import { clientLeftError } from "../../lifecycle/lifecycle.js";
import { assertRunning, onClientLeft } from "../../lifecycle/stopped.js";
import { describeTimeoutOption, WaitError } from "../../time/wait-timeout.js";
import { createReadyCheck, createWaitCheck, type WaitCondition } from "../../waiting/conditions.js";
import { concernsPods } from "../../waiting/pod-requests.js";
import { watchRolloutPods } from "../../waiting/rollout.js";
import type { CallContext } from "../context/call-context.js";
import { resolveSelection, type SelectorInput, selectedObjects } from "../context/selection.js";
import { WaitClock } from "./clock.js";
import { describePendingWait, describeWaitFailure, findPermanentBlocker, type WaitGoal } from "./failure.js";
import { failingIfHeld } from "./held.js";
import { createLocalReadyCheck, isLocalReadyState } from "./local-ready.js";
import { type AsyncWaitCheck, type CheckedObject, isPromise, trackDeletion, trackState } from "./progress.js";

/** The options of `cluster.wait`. */
export interface WaitOptions extends NamespacedOptions {
  /** The timeout, in milliseconds of real time. Default: 4000, so that it expires before the test runner's timeout. */
  readonly timeoutMs?: number;
}

/** The options of `cluster.wait` for several objects of a kind. */
export interface WaitSelectorOptions extends WaitOptions {
  /** A label selector: `{ app: "web" }` or `"app in (web, api),!old"`. `{}` selects all objects. */
  readonly labels: SelectorInput;
  /** How many objects must match. Default: at least one. */
  readonly count?: number;
}

/** Types `status.conditions` as an array on untyped objects, so that predicates can use it without a cast. */
// biome-ignore lint/suspicious/noExplicitAny: as in AnyObject
type WithConditions<T> = string extends keyof T ? T & { status: { conditions: any[]; [field: string]: any } } : T;

/** `null` and `undefined` count as false, as in `(pod) => pod.status?.conditions?.some(…)`. */
type LooseBoolean = boolean | null | undefined;
/** Returns whether an object has reached the desired state. It may be async. */
type WaitPredicate<T> = (object: T) => LooseBoolean | Promise<LooseBoolean>;

/** The type of `cluster.wait`. */
export interface Wait {
  (object: string | ObjectLike, until: "deleted", options?: WaitOptions | WaitSelectorOptions): Promise<void>;
  <const Name extends string>(
    object: Name,
    until: WaitCondition | WaitPredicate<WithConditions<ObjectForName<Name>>>,
    options?: WaitOptions & { readonly labels?: undefined },
  ): Promise<ObjectForName<Name>>;
  <const Word extends string>(
    kind: Word,
    until: WaitCondition | WaitPredicate<WithConditions<ObjectForKind<Word>>>,
    options: WaitSelectorOptions,
  ): Promise<ObjectForKind<Word>[]>;
  <T extends object>(kind: string, until: WaitCondition | WaitPredicate<T>, options: WaitSelectorOptions): Promise<T[]>;
  <T extends ObjectLike>(object: T, until: WaitCondition | WaitPredicate<T>, options?: WaitOptions): Promise<T>;
  <T extends object>(object: string, until: WaitCondition | WaitPredicate<T>, options?: WaitOptions): Promise<T>;
}

const RULES: Readonly<Record<keyof WaitSelectorOptions, OptionRule>> = {
  ...NAMESPACE_RULES,
  timeoutMs: TIMEOUT_RULE,
  labels: SELECTOR_RULE,
  count: { expected: "a number of objects", isValid: isNonNegativeInteger },
};

/** The states that an object can reach only once its volumes are available. */
const STATES_NEEDING_VOLUMES: readonly string[] = [
  "ready",
  "available",
  "running",
  "complete",
  "bound",
] satisfies WaitCondition[];
/**
 * How long a test has to create a missing dependency, such as a StorageClass, before the wait fails early. Set
 * `timeoutMs` to wait longer.
 */
const FAIL_FAST_DELAY_MS = 1000;

const checkFromPredicate =
  (predicate: WaitPredicate<AnyObject>): AsyncWaitCheck =>
  (object) => {
    const toVerdict = (result: LooseBoolean): WaitVerdict => (result ? true : { because: "" });
    const result = predicate(cloneJson(object) as AnyObject);
    return isPromise(result) ? result.then(toVerdict) : toVerdict(result);
  };

const isDeletedState = (state: string | undefined): boolean => state?.toLowerCase() === "deleted";
const isReadyState = (state: string | undefined): boolean => state?.toLowerCase() === "ready";
const dependsOnReadiness = (state = ""): boolean =>
  /^(condition=)?(ready|containersready|available)(=true)?$/i.test(state);

/** kubectl's message for a kind without a name does not say that a wait can select by labels. */
function requireNameOrLabels({ kinds, caller }: CallContext, reference: unknown, labels: unknown): void {
  const hasLabels = labels !== undefined && labels !== null;
  if (hasLabels || typeof reference !== "string" || !findKindByResourceName(kinds.all, reference)) return;
  const byLabels = addressedTo(caller, inEnglish)(USAGE.waitByLabels);
  throw badRequest(`a wait for ${reference} needs a name or labels: write ${reference}/NAME, or use ${byLabels}`);
}

/** Converts the arguments of `cluster.wait` to a goal. */
function createGoal(
  context: CallContext,
  reference: string | ObjectLike,
  until: string | WaitPredicate<AnyObject>,
  options: Partial<WaitSelectorOptions>,
): WaitGoal {
  requireNameOrLabels(context, reference, options.labels);
  const selection = resolveSelection(context, reference, options);
  const state = typeof until === "function" ? undefined : String(until);
  const isDeletion = isDeletedState(state);
  const count = options.count === undefined || options.count === null ? undefined : Number(options.count);
  if (count !== undefined && (selection.name !== undefined || isDeletion))
    throw new TypeError('wait: count needs labels, and a state other than "deleted"');

  const checkFromState = (name: string): AsyncWaitCheck => {
    if (isLocalReadyState(name)) return createLocalReadyCheck(selection.kind, context);
    if (isReadyState(name) && selection.kind.group === GATEWAY_GROUP && !context.checkContext.gateways) {
      const checkStatus = createWaitCheck(selection.kind, name);
      const because = "its status is outdated, because this cluster was started without the Gateway API";
      return (object) => (hasMockubeStatus(object as Gateway) ? { because } : checkStatus(object));
    }
    return isReadyState(name)
      ? createReadyCheck(selection.kind, context.informers)
      : createWaitCheck(selection.kind, name);
  };
  const check = typeof until === "function" ? checkFromPredicate(until) : checkFromState(`${until}`);
  const progress = isDeletion
    ? trackDeletion(selectedObjects(context, selection))
    : trackState(selection.selects, failingIfHeld(context, selection.kind, state, check), count);
  return { selection, state, count, progress };
}

export function createWaitCall(context: CallContext): Wait {
  return (async (
    reference: string | ObjectLike,
    until: string | WaitPredicate<AnyObject>,
    options: Partial<WaitSelectorOptions> = {},
  ): Promise<unknown> => {
    validateCallOptions("wait", options, RULES);
    const goal = createGoal(context, reference, until, options);
    // A copy has the statuses of its origin, until its kubelet has seen whether the servers come back.
    if (dependsOnReadiness(goal.state) || (context.startupGate.hidesPods && concernsPods(goal.selection.kind)))
      await context.startupGate.wait();
    // The status of a route or Gateway depends on other objects, so its generation does not show that it is outdated.
    if (goal.selection.kind.group === GATEWAY_GROUP && context.checkContext.gateways && isReadyState(goal.state))
      await context.activity.whenIdleWithin({ ignoresLongWork: true });
    const reached = await awaitGoal(context, goal, options.timeoutMs);
    // A webhook call reaches the process only once the EndpointSlices have followed the pods.
    if (isLocalReadyState(goal.state)) await context.activity.whenIdleWithin({ ignoresLongWork: true });

    if (isDeletedState(goal.state)) return undefined;
    const objects = reached.map(({ object }) => cloneJson(object));
    if (goal.selection.name !== undefined) return objects[0];
    return objects.sort((a, b) => (a.metadata.name! < b.metadata.name! ? -1 : 1));
  }) as Wait;
}

/** Resolves to the objects that reached the goal. Rejects with a `WaitError`, or with what a predicate throws. */
export async function awaitGoal(
  context: CallContext,
  goal: WaitGoal,
  timeoutMs?: number,
): Promise<readonly CheckedObject[]> {
  assertRunning(context);
  const limitMs = timeoutMs ?? context.defaultTimeoutMs();
  const failsFast = timeoutMs === undefined && STATES_NEEDING_VOLUMES.includes(goal.state?.toLowerCase() ?? "");

  const clock = new WaitClock(context);
  // Other languages wait for a predicate with one call for each change.
  if (goal.state !== undefined || context.caller === "javascript") context.outsideClients.renewChances();
  const describe = (): string => describePendingWait(goal);
  context.pendingWaits.add(describe);
  const outcome = await watchUntil(context, goal, limitMs, failsFast, clock).finally(() =>
    context.pendingWaits.delete(describe),
  );
  if (typeof outcome === "object") return outcome;

  assertRunning(context);
  const isTimeout = outcome === "timeout";
  const forAll = timeoutMs === undefined ? ", or set MOCKUBE_WAIT_TIMEOUT_MS for all waits" : "";
  const adviseOnTimeout = (): string[] =>
    isStuck(context, goal) ? [] : [describeTimeoutOption(context.caller, limitMs) + forAll];
  const hint = isTimeout ? (clock.explainStandstill() ?? adviseOnTimeout()) : [];
  const failure = await describeWaitFailure(context, goal, isTimeout ? limitMs : undefined);
  throw new WaitError([failure, clock.describeOvertaking(), clock.describeHold(), hint].flat().join("\n"));
}

/** Whether the awaited workloads have a failure that time does not end, and no controller is there to end it. */
function isStuck(context: CallContext, { selection, state }: WaitGoal): boolean {
  const { kind, namespace } = selection;
  const isWorkload = kind.schema.builtIn && WORKLOADS.has(kind.kind);
  if (!isWorkload || !isReadyState(state) || context.outsideClients.hasWatches) return false;
  return (
    selectedObjects(context, selection).length > 0 && !canWaitingHelp(withNameCache(context.checkContext), namespace)
  );
}

/**
 * Rechecks the selected objects on every change, until the wait succeeds, fails or times out. With `failsFast`, it also
 * checks for a permanent blocker after FAIL_FAST_DELAY_MS.
 */
function watchUntil(
  context: CallContext,
  goal: WaitGoal,
  timeoutMs: number,
  failsFast: boolean,
  clock: WaitClock,
): Promise<readonly CheckedObject[] | "failed" | "timeout"> {
  const { selection, progress } = goal;
  return new Promise((resolve, reject) => {
    let isFinished = false;
    let removeHandler = (): void => {};
    let removePodHandler = (): void => {};
    const finish = (settlePromise: () => void): void => {
      if (isFinished) return;
      isFinished = true;
      clearTimeout(timeoutTimer);
      clearTimeout(failFastTimer);
      removeHandler();
      removePodHandler();
      unsubscribe();
      forgetClient();
      settlePromise();
    };
    // The wait fails if the cluster stops.
    const unsubscribe = context.lifecycle.onStop(() => finish(() => resolve("failed")));
    const fail = (error: unknown): void => finish(() => reject(error));
    const forgetClient = onClientLeft(context.signal, () => fail(clientLeftError()));
    const finishIfDecided = (): void => {
      const { outcome } = progress;
      if (outcome) finish(() => resolve(outcome === "reached" ? progress.objects : outcome));
    };

    // The latest call of an async predicate. A manual clock does not advance until it has finished.
    let pendingCheck: Promise<void> | undefined;
    const observe = (object: ApiObject): void => {
      if (isFinished) return;
      try {
        pendingCheck = progress.observe(object)?.then(finishIfDecided, fail) ?? pendingCheck;
      } catch (error) {
        // A user-supplied predicate may throw.
        fail(error);
      }
    };

    // The timers do not keep the process alive.
    const timeoutTimer = setTimeout(() => finish(() => resolve("timeout")), timeoutMs).unref();
    const failIfBlocked = async (): Promise<void> => {
      if (!(await findPermanentBlocker(context, goal))) return;
      // On a slow machine, the work that removes the blocker may still be pending.
      await context.activity.whenBlocked("caller");
      if (!isFinished && (await findPermanentBlocker(context, goal))) finish(() => resolve("failed"));
    };
    const failFastTimer = failsFast
      ? setTimeout(() => failIfBlocked().catch(fail), FAIL_FAST_DELAY_MS).unref()
      : undefined;

    // Check the existing objects first, and watch for changes only if they do not decide the wait.
    for (const object of selectedObjects(context, selection)) observe(object);
    finishIfDecided();
    if (isFinished) return;

    const createHandler = (record: (object: ApiObject) => void) => (object: ApiObject) => {
      if (isFinished || (object.metadata.namespace ?? "") !== selection.namespace) return;
      record(object);
      finishIfDecided();
    };
    removeHandler = context.informers
      .informer(selection.kind)
      .handle(
        { add: createHandler(observe), update: createHandler(observe), delete: createHandler(progress.forget) },
        CHANGES_ONLY,
      );
    const isLocal = isLocalReadyState(goal.state);
    if ((isLocal || isReadyState(goal.state)) && selection.kind.schema.builtIn)
      removePodHandler = watchRolloutPods(context.informers, selection.kind.kind, createHandler(observe));

    clock
      .run(isLocal, async () => {
        await pendingCheck;
        return isFinished;
      })
      .catch(fail);
  });
}
