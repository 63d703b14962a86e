/**
 * Pure checks for the states that `cluster.wait` can wait for. Sources: kubectl's polymorphichelpers rollout_status.go
 * and cmd/wait; Helm's pkg/kube ready.go.
 */

import type { ConventionalObject } from "../../api/kinds/conventions.js";
import {
  findParentStatus,
  GATEWAY_GROUP,
  type GatewayRoute,
  isFailingCondition,
  ROUTE_KINDS,
} from "../../api/kinds/gateway-api.js";
import type { Kind, KindHook } from "../../api/kinds/kind.js";
import { didYouMean } from "../../api/kinds/nearest.js";
import { type ApiObject, emptyStruct } from "../../api/kinds/object.js";
import type {
  DaemonSet,
  DaemonSetStatus,
  Deployment,
  ReplicaSet,
  StatefulSet,
  StatefulSetStatus,
} from "../../api/kinds/schema/api/apps.v1.js";
import type { Job } from "../../api/kinds/schema/api/batch.v1.js";
import type { ReplicationController, Service } from "../../api/kinds/schema/api/core.v1.js";
import type { Condition } from "../../api/kinds/schema/api/meta.v1.js";
import type { Informers } from "../../client/index.js";
import type { WaitVerdict } from "../../diagnosis/context.js";
import { badRequest } from "../../server/errors.js";
import { findUnfinishedRollout } from "./rollout.js";

type WaitCheck<T extends ApiObject = ConventionalObject> = KindHook<[object: T], WaitVerdict>;

/**
 * A named state for `cluster.wait`. For a Deployment, StatefulSet or DaemonSet, `"ready"` means that the rollout is
 * complete, and `"local-ready"` that its pods also run the process of `mockube run`.
 * `condition=TYPE` and `condition=TYPE=STATUS` work as in `kubectl wait`.
 */
export type WaitCondition =
  | "ready"
  | "local-ready"
  | "available"
  | "complete"
  | "failed"
  | "running"
  | "bound"
  | "created"
  | "deleted"
  | `condition=${string}`;

const notYet = (because: string): WaitVerdict => ({ because });

function findCondition({ status }: ConventionalObject, type: string): Partial<Condition> | undefined {
  const conditions = Array.isArray(status?.conditions) ? (status.conditions as Partial<Condition>[]) : [];
  return conditions.find((candidate) => candidate.type?.toLowerCase() === type.toLowerCase());
}

const describeCondition = ({ type, status, reason, message }: Partial<Condition>): string =>
  `${type} is ${status}${reason ? ` (${reason})` : ""}${message ? `: ${message}` : ""}`;

/**
 * Checks a status condition, ignoring case. A condition from an earlier generation does not count. Source:
 * ConditionalWait.checkCondition.
 */
const conditionCheck =
  (type: string, status = "True"): WaitCheck =>
  (object) => {
    const found = findCondition(object, type);
    if (!found && (object as GatewayRoute).status?.parents)
      return notYet(`it has no condition ${type} outside status.parents, which the state "ready" checks`);
    if (!found) return notYet(`it has no condition ${type}`);
    const { generation = 0 } = object.metadata;
    const observedGeneration = found.observedGeneration ?? object.status?.observedGeneration ?? generation;
    if (observedGeneration < generation) return notYet(`${type} has not been updated since the object changed`);
    return found.status?.toLowerCase() === status.toLowerCase() || notYet(describeCondition(found));
  };

const phaseCheck =
  (...phases: readonly string[]): WaitCheck =>
  ({ status }) =>
    phases.includes(status?.phase ?? "") || notYet(status?.phase ? `it is ${status.phase}` : "it has no phase yet");

/** Wraps a check so that it fails until the object's status reflects the latest generation of its spec. */
const requireCurrentGeneration =
  <T extends ConventionalObject>(check: WaitCheck<T>): WaitCheck<T> =>
  (object) =>
    (object.status?.observedGeneration ?? 0) < (object.metadata.generation ?? 0)
      ? notYet("its controller has not seen the latest change yet")
      : check(object);

const checkPodCount = (actual: number | undefined, desired: number, state: string): WaitVerdict =>
  (actual ?? 0) >= desired || notYet(`${actual ?? 0} of ${desired} pods are ${state}`);

/** Returns the first failing verdict, or true if all pass. */
const firstFailure = (...verdicts: readonly WaitVerdict[]): WaitVerdict =>
  verdicts.find((verdict) => verdict !== true) ?? true;

const checkDeployment = requireCurrentGeneration<Deployment>((object) => {
  const { spec, status = {} } = object;
  if (findCondition(object, "Progressing")?.reason === "ProgressDeadlineExceeded")
    return { because: "it exceeded its progress deadline", isUnreachable: true };
  const { replicas = 0, updatedReplicas = 0, availableReplicas } = status;
  return firstFailure(
    checkPodCount(updatedReplicas, spec.replicas ?? 1, "updated"),
    replicas <= updatedReplicas || notYet(`${replicas - updatedReplicas} old pods are pending termination`),
    checkPodCount(availableReplicas, updatedReplicas, "available"),
  );
});

const checkStatefulSet = requireCurrentGeneration<StatefulSet>(
  ({ spec, status = emptyStruct<StatefulSetStatus>() }) => {
    const desired = spec.replicas ?? 1;
    const ready = checkPodCount(status.readyReplicas, desired, "ready");
    if (ready !== true || spec.updateStrategy?.type === "OnDelete") return ready;
    const { partition = 0 } = spec.updateStrategy?.rollingUpdate ?? {};
    if (partition > 0) return checkPodCount(status.updatedReplicas, desired - partition, "updated");
    if (status.updateRevision === status.currentRevision) return true;
    return checkPodCount(status.updatedReplicas, desired, "updated");
  },
);

const checkDaemonSet = requireCurrentGeneration<DaemonSet>(({ spec, status = emptyStruct<DaemonSetStatus>() }) => {
  const desired = status.desiredNumberScheduled ?? 0;
  const updated =
    spec.updateStrategy?.type === "OnDelete" || checkPodCount(status.updatedNumberScheduled, desired, "updated");
  return firstFailure(updated, checkPodCount(status.numberAvailable, desired, "available"));
});

const replicaCountCheck = (field: "readyReplicas" | "availableReplicas", state: string): WaitCheck =>
  requireCurrentGeneration<StatefulSet | ReplicaSet | ReplicationController>(({ spec, status }) =>
    checkPodCount(status?.[field], spec.replicas ?? 1, state),
  );

const checkJobComplete: WaitCheck<Job> = (job) => {
  const failed = findCondition(job, "Failed");
  if (failed?.status === "True")
    return { because: `it failed (${failed.reason}): ${failed.message}`, isUnreachable: true };
  if (conditionCheck("Complete")(job) === true) return true;
  return notYet(`${job.status?.succeeded ?? 0} of ${job.spec?.completions ?? 1} pods have succeeded`);
};

const checkJobFailed: WaitCheck = (job) =>
  findCondition(job, "Complete")?.status === "True"
    ? notYet("it has completed successfully")
    : conditionCheck("Failed")(job);

/** Source: ReadyChecker.serviceReady. */
const checkService: WaitCheck<Service> = ({ spec, status }) => {
  if (spec.type === "ExternalName" || spec.externalIPs?.length) return true;
  if (!spec.clusterIP) return notYet("it has no cluster IP");
  if (spec.type === "LoadBalancer" && !status?.loadBalancer?.ingress?.length)
    return notYet("its load balancer has no address");
  return true;
};

const checkRoute: WaitCheck<GatewayRoute> = (route) => {
  const verdicts = (route.spec?.parentRefs ?? []).map((parent) => {
    const name = `${parent.kind ?? "Gateway"} ${parent.name}`;
    const conditions = findParentStatus(route, parent)?.conditions;
    if (!conditions) return notYet(`it has no status for ${name}`);
    const failing = conditions.find(isFailingCondition);
    const verdict = firstFailure(
      conditionCheck("Accepted")({ metadata: route.metadata, status: { conditions: [...conditions] } }),
      !failing || notYet(describeCondition(failing)),
    );
    return verdict === true || notYet(`for ${name}, ${verdict.because}`);
  });
  return verdicts.length > 0 ? firstFailure(...verdicts) : notYet("it has no parentRefs");
};

/** The Gateway API defines no condition `Ready`, but a controller may set one. */
const gatewayApiCheck =
  (kind: string): WaitCheck =>
  (object) => {
    const ready = conditionCheck("Ready")(object);
    if (ready === true || kind === "ReferenceGrant") return true;
    if (ROUTE_KINDS.includes(kind)) return checkRoute(object as GatewayRoute);
    if (kind === "GatewayClass") return conditionCheck("Accepted")(object);
    return kind === "Gateway"
      ? firstFailure(conditionCheck("Accepted")(object), conditionCheck("Programmed")(object))
      : ready;
  };

const exists: WaitCheck = () => true;

/** States that have a special meaning for a kind. */
const CHECKS_BY_KIND: Readonly<Record<string, Readonly<Partial<Record<string, WaitCheck>>>>> = {
  Pod: {
    ready: conditionCheck("Ready"),
    running: phaseCheck("Running"),
    complete: phaseCheck("Succeeded"),
    failed: phaseCheck("Failed"),
  },
  Deployment: { ready: checkDeployment, available: conditionCheck("Available") },
  StatefulSet: { ready: checkStatefulSet, available: replicaCountCheck("availableReplicas", "available") },
  DaemonSet: { ready: checkDaemonSet, available: checkDaemonSet },
  ReplicaSet: {
    ready: replicaCountCheck("readyReplicas", "ready"),
    available: replicaCountCheck("availableReplicas", "available"),
  },
  ReplicationController: {
    ready: replicaCountCheck("readyReplicas", "ready"),
    available: replicaCountCheck("availableReplicas", "available"),
  },
  Job: { ready: checkJobComplete, complete: checkJobComplete, failed: checkJobFailed },
  PersistentVolumeClaim: { ready: phaseCheck("Bound"), bound: phaseCheck("Bound") },
  PersistentVolume: {
    ready: phaseCheck("Available", "Bound"),
    available: phaseCheck("Available"),
    bound: phaseCheck("Bound"),
  },
  Service: { ready: checkService },
  Namespace: { ready: phaseCheck("Active") },
  CustomResourceDefinition: { ready: conditionCheck("Established") },
  APIService: { ready: conditionCheck("Available") },
  Node: { ready: conditionCheck("Ready") },
};

/** Checks for the states that apply to any kind with status conditions. */
const GENERIC_CHECKS: Readonly<Record<string, WaitCheck>> = {
  ready: conditionCheck("Ready"),
  available: conditionCheck("Available"),
  complete: conditionCheck("Complete"),
  failed: conditionCheck("Failed"),
  created: exists,
  deleted: () => notYet("it still exists"),
};

/** Returns the checks that apply to a kind, keyed by state name. */
function checksForKind(kind: Kind): Readonly<Partial<Record<string, WaitCheck>>> {
  const { created, deleted } = GENERIC_CHECKS;
  if (kind.group === GATEWAY_GROUP) return { ...GENERIC_CHECKS, ready: gatewayApiCheck(kind.kind) };
  // Any generic state is allowed for a custom kind, because only its controller knows which conditions it sets.
  if (!kind.schema.builtIn) return GENERIC_CHECKS;
  const kindChecks = CHECKS_BY_KIND[kind.kind];
  // An object without conditions, such as a ConfigMap, is ready as soon as it exists.
  if (!kindChecks) return { ready: exists, created, deleted };
  return { ...kindChecks, created, deleted };
}

/** Returns the check for `ready`. Once a workload's status says so, its pods must agree. */
export function createReadyCheck(kind: Kind, informers: Informers): WaitCheck {
  const checkStatus = createWaitCheck(kind, "ready");
  return (object) => {
    const verdict = checkStatus(object);
    const because = verdict === true && kind.schema.builtIn && findUnfinishedRollout(informers, kind.kind, object);
    return because ? notYet(because) : verdict;
  };
}

/** Returns the check for a named state. Throws an error that lists the valid states if it is unknown. */
export function createWaitCheck(kind: Kind, state: string): WaitCheck {
  const [head, type, status, ...rest] = state.split("=");
  if (head.toLowerCase() === "condition" && type && rest.length === 0) return conditionCheck(type, status);

  const checks = checksForKind(kind);
  const found = Object.hasOwn(checks, state.toLowerCase()) ? checks[state.toLowerCase()] : undefined;
  if (found) return found;

  const validStates = [...Object.keys(checks), "condition=TYPE"];
  throw badRequest(
    `cannot wait for a ${kind.kind} to be ${JSON.stringify(state)}. Use ${validStates.join(", ")}, or a predicate function.${didYouMean(state, validStates)}`,
  );
}
