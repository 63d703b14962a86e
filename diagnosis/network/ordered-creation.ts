/** Explains a pod that waits for a peer which its StatefulSet creates only once that pod is Ready. */
import type { Service } from "../../api/kinds/schema/api/core.v1.js";
import type { StatefulSet } from "../../client/api.js";
import { commandLine, deletingCommand, formatPatch } from "../../client/component/commands.js";
import { refOf } from "../../client/component/journal.js";
import { advise, type Fix, say } from "../../client/component/phrase.js";
import { replicasOf } from "../../controllers/statefulset/identity.js";
import { inSteps } from "../finding.js";
import { recreateSet } from "../rules/statefulset-drift.js";
import { type Inquiry, type NetworkCause, nameFor, publishUnready } from "./endpoints.js";

/**
 * The field is immutable. The new StatefulSet is made from the stored object, so that nothing else changes with it. But
 * kubectl then owns all of its fields, and every later server-side apply would conflict with that.
 */
function recreateAsParallel(set: StatefulSet): Fix {
  if (set.metadata.managedFields?.some(({ operation }) => operation === "Apply")) {
    const edit = advise`put podManagementPolicy: Parallel and replicas: ${replicasOf(set)} into the manifest or the chart's values`;
    return inSteps([edit, recreateSet(refOf("StatefulSet", set))]);
  }
  const { name, namespace = "" } = set.metadata;
  const patch = ["--type=merge", "-p", formatPatch({ spec: { podManagementPolicy: "Parallel" } })];
  const print = commandLine(
    "kubectl",
    "patch",
    `statefulset/${name}`,
    "-n",
    namespace,
    ...patch,
    "--dry-run=client",
    "-o",
    "json",
  );
  const replace = deletingCommand(
    [refOf("StatefulSet", set)],
    `${print} | kubectl replace --force --cascade=orphan -f -`,
  );
  return advise`recreate the StatefulSet with podManagementPolicy: Parallel, which your manifest needs too: ${replace}`;
}

export function explainOrderedCreation(inquiry: Inquiry, service: Service, set: StatefulSet): NetworkCause {
  const recreate = recreateAsParallel(set);
  return {
    because: say`statefulset ${nameFor(inquiry, set)} creates no further pod until this one is Ready (OrderedReady)`,
    facts: [say`the wait is circular, because the StatefulSet's podManagementPolicy is OrderedReady`],
    // The peers have the same template, so they would wait for each other's names next.
    fix: service.spec.publishNotReadyAddresses ? recreate : inSteps([publishUnready(service), recreate]),
    isBlocking: true,
    statefulSetField: "spec.podManagementPolicy",
  };
}
