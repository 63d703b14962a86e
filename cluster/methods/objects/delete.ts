import type { ApiObject } from "../../../api/kinds/object.js";
import type { ClientDeleteOptions } from "../../../client/client.js";
import { isNotFound } from "../../../client/index.js";
import { NAMESPACE_RULES, SELECTOR_RULE, TIMEOUT_RULE } from "../../arguments/common-options.js";
import type { ObjectLike } from "../../arguments/object-types.js";
import { flag, isNonNegativeInteger, type OptionRule, oneOf, validateCallOptions } from "../../arguments/rules.js";
import type { CallContext } from "../context/call-context.js";
import { rethrowWithHint } from "../context/reasons.js";
import { resolveSelection, type SelectorInput, selectedObjects } from "../context/selection.js";
import { trackDeletion } from "../wait/progress.js";
import { awaitGoal, type WaitOptions } from "../wait/wait.js";

/** The options of `cluster.delete`. */
export interface DeleteCallOptions extends WaitOptions {
  /** Deletes all objects of a kind that match this label selector. `{}` selects all objects. */
  readonly labels?: SelectorInput;
  /** Waits until the objects are gone. Default: `true`. */
  readonly wait?: boolean;
  /** Succeeds if the object does not exist. Default: `false`. */
  readonly ignoreNotFound?: boolean;
  /** How long a pod may take to terminate. Default: its `terminationGracePeriodSeconds`. */
  readonly gracePeriodSeconds?: number;
  /** What happens to dependents, as in `kubectl delete --cascade`. Default: `"background"`. */
  readonly cascade?: "background" | "foreground" | "orphan";
}

/** The type of `cluster.delete`. */
export type DeleteCall = (object: string | ObjectLike, options?: DeleteCallOptions) => Promise<void>;

const POLICIES = { background: "Background", foreground: "Foreground", orphan: "Orphan" } as const;

const RULES: Readonly<Record<keyof DeleteCallOptions, OptionRule>> = {
  ...NAMESPACE_RULES,
  timeoutMs: TIMEOUT_RULE,
  labels: SELECTOR_RULE,
  wait: flag,
  ignoreNotFound: flag,
  gracePeriodSeconds: { expected: "a number of seconds", isValid: isNonNegativeInteger },
  cascade: oneOf(Object.keys(POLICIES)),
};

function toDeleteOptions({ gracePeriodSeconds, cascade }: DeleteCallOptions): ClientDeleteOptions {
  return {
    gracePeriodSeconds: gracePeriodSeconds == null ? undefined : Number(gracePeriodSeconds),
    propagationPolicy: POLICIES[cascade ?? "background"],
  };
}

export const createDeleteCall =
  (context: CallContext): DeleteCall =>
  async (reference, options = {}) => {
    validateCallOptions("delete", options, RULES);
    const selection = resolveSelection(context, reference, options);
    const { kind, namespace, name } = selection;
    const deleteOptions = toDeleteOptions(options);
    const objects = selectedObjects(context, selection);
    const isBySelector = name === undefined;
    const names = isBySelector ? objects.map(({ metadata }) => metadata.name ?? "") : [name];
    // An object that the selector matched may have been deleted in the meantime.
    const ignoresNotFound = options.ignoreNotFound || isBySelector;

    for (const objectName of names) {
      try {
        await context.client.resource(kind).delete(namespace, objectName, deleteOptions);
      } catch (error) {
        if (ignoresNotFound && isNotFound(error)) continue;
        rethrowWithHint(context, { kind, namespace, name: objectName }, error);
      }
    }

    if (options.wait === false) return;
    const exists = ({ metadata }: ApiObject): boolean =>
      context.informers.informer(kind).get(namespace, metadata.name ?? "")?.metadata.uid === metadata.uid;
    const progress = trackDeletion(objects.filter(exists));
    await awaitGoal(context, { selection, state: "deleted", progress }, options.timeoutMs);
  };
