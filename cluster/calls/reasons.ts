/** Explains why an object is not in the state that a test waits for. */

import { oneLine } from "../../api/kinds/text.js";
import { isNotFound } from "../../client/index.js";
import type { CallContext } from "./context.js";
import { createLogsCall } from "./logs.js";
import { formatTarget, type ObjectTarget } from "./targets.js";
import type { Explanation, Reason } from "./why.js";

/** Names the namespaces that have an object of this name, or similar objects in the same namespace. */
export function notFoundHint({ informers }: CallContext, target: ObjectTarget): string {
  const { kind, namespace, name } = target;
  const others = informers.informer(kind).list();
  const elsewhere = others.find(({ metadata }) => metadata.name === name && metadata.namespace !== namespace)?.metadata
    .namespace;
  if (elsewhere) return `There is one in namespace ${elsewhere}`;
  const here = others
    .filter(({ metadata }) => (metadata.namespace ?? "") === namespace)
    .map(({ metadata }) => metadata.name);
  if (here.length === 0) return `There is no ${kind.singular}${namespace ? ` in namespace ${namespace}` : ""} at all`;
  return `Found: ${here.slice(0, 5).join(", ")}${here.length > 5 ? " …" : ""}`;
}

const LOG_TAIL_LINES = 5;

/** The pods that delay an object. */
function* blockingPods(reasons: readonly Reason[]): Iterable<{ readonly namespace?: string; readonly name: string }> {
  for (const { about, below } of reasons) {
    if (about.kind === "Pod") yield about;
    yield* blockingPods(below);
  }
}

/** The end of the log of the first container that keeps crashing. */
async function crashLogTail(parts: CallContext, { reasons }: Explanation): Promise<string> {
  const pods = parts.informers.informer({ group: "", version: "v1", resource: "pods" });
  for (const { namespace = "", name } of blockingPods(reasons)) {
    const { initContainerStatuses = [], containerStatuses = [] } = pods.get(namespace, name)?.status ?? {};
    for (const { name: container, state, lastState } of [...initContainerStatuses, ...containerStatuses]) {
      if (!(state?.terminated ?? lastState?.terminated)?.exitCode) continue;
      const log = await createLogsCall(parts)(`pod/${name}`, { namespace, container, tail: LOG_TAIL_LINES }).catch(
        () => "",
      );
      if (log)
        return `\nThe log of ${name} (${container}) ends with:${log
          .trimEnd()
          .split("\n")
          .map((line) => `\n  ${oneLine(line)}`)
          .join("")}`;
    }
  }
  return "";
}

/** The explanation of `mockube why`, and the last log lines of a container that crashed. */
async function explainTarget(parts: CallContext, target: ObjectTarget): Promise<string> {
  const { kind, namespace, name } = target;
  try {
    const explanation = await parts.why(`${kind.resource}.${kind.version}.${kind.group}/${name}`, { namespace });
    // the explanation suggests a command, and a test needs the method that does the same
    const text = explanation.text.replace(
      / \(--clock manual\): mockube clock advance (\d+)s$/,
      ": await cluster.time.advance($1_000)",
    );
    return explanation.reasons.length === 0 ? "" : `\n${text}${await crashLogTail(parts, explanation)}`;
  } catch (error) {
    if (!isNotFound(error)) throw error;
    return `. ${notFoundHint(parts, target)}`;
  }
}

/** `statefulset/db in namespace default is not ready after 4 s: …` */
export const describeFailure = async (
  parts: CallContext,
  target: ObjectTarget,
  failure: string,
  because: string,
): Promise<string> =>
  `${formatTarget(target)} ${failure}${because ? `: ${because}` : ""}${await explainTarget(parts, target)}`;
