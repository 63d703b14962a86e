import type { ApiObject } from "./object.js";
import type { DaemonSet, Deployment, StatefulSet } from "./schema/api/apps.v1.js";
import type { CronJob, Job } from "./schema/api/batch.v1.js";
import type { Pod, PodTemplateSpec, ReplicationController, Service } from "./schema/api/core.v1.js";
import type { Condition } from "./schema/api/meta.v1.js";
import type { Ingress } from "./schema/api/networking.v1.js";

/** An object with the spec and status fields that Kubernetes' API conventions define in the same way for every kind. */
export interface ConventionalObject extends ApiObject {
  spec?: object & { replicas?: number; suspend?: boolean; template?: PodTemplateSpec };
  status?: object & {
    phase?: string;
    observedGeneration?: number;
    readyReplicas?: number;
    conditions?: readonly Partial<Condition>[] | null;
  };
}

interface WellKnownKinds {
  CronJob: CronJob;
  DaemonSet: DaemonSet;
  Deployment: Deployment;
  Ingress: Ingress;
  Job: Job;
  Pod: Pod;
  ReplicationController: ReplicationController;
  Service: Service;
  StatefulSet: StatefulSet;
}

/** Narrows an object of a built-in kind by the kind's name. Pass `actual` if the object may lack its `kind` field. */
export const isKind = <K extends keyof WellKnownKinds>(
  object: ApiObject,
  kind: K,
  actual = object.kind,
): object is WellKnownKinds[K] => actual === kind;
