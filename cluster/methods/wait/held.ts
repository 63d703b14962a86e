/** Fails a wait at once if it needs a local program that cannot run. */
import type { Kind } from "../../../api/kinds/kind.js";
import type { ApiObject } from "../../../api/kinds/object.js";
import type { Pod } from "../../../client/api.js";
import type { WaitVerdict } from "../../../diagnosis/context.js";
import { describeHeldContainer, type HeldContainer } from "../../../kubelet/pod/hold.js";
import type { CallContext } from "../context/call-context.js";
import { type AsyncWaitCheck, isPromise } from "./progress.js";

export function findHeld(
  { heldPods }: CallContext,
  { kind, schema }: Kind,
  object: ApiObject,
): HeldContainer | undefined {
  if (!schema.builtIn) return undefined;
  return kind === "Pod" ? heldPods?.inPod(object as Pod) : heldPods?.inWorkload(object);
}

export function failingIfHeld(
  context: CallContext,
  kind: Kind,
  state: string | undefined,
  check: AsyncWaitCheck,
): AsyncWaitCheck {
  // A held container has the status of one that runs.
  const trustsStatus = state?.toLowerCase() !== "running";
  const judge = (object: ApiObject, verdict: WaitVerdict): WaitVerdict => {
    if (verdict === true && trustsStatus) return verdict;
    const held = findHeld(context, kind, object);
    return held ? { because: describeHeldContainer(held), isUnreachable: true } : verdict;
  };
  return (object) => {
    const verdict = check(object);
    return isPromise(verdict) ? verdict.then((resolved) => judge(object, resolved)) : judge(object, verdict);
  };
}
