/**
 * Creates and deletes pods for a controller, with upstream's Events. Source: pkg/controller/controller_utils.go
 * RealPodControl.
 */

import { type ApiObject, type Gvk, type Pod, withGvk } from "../../client/api.js";
import type { ResourceClient } from "../../client/client.js";
import type { EventRecorder } from "../../client/component/types.js";
import { errorMessage, isNamespaceTerminating, isNotFound } from "../../client/errors.js";

interface PodControl {
  /** Creates a pod, ignoring the error if the namespace is terminating. */
  create(parent: ApiObject, pod: Pod): Promise<void>;
  /** Deletes a pod, ignoring NotFound. */
  delete(parent: ApiObject, name: string): Promise<void>;
}

/** Creates a pod control for parent objects of the kind `gvk`. */
export function createPodControl(pods: ResourceClient<Pod>, recorder: EventRecorder, gvk: Gvk): PodControl {
  const record = (parent: ApiObject, type: "Normal" | "Warning", reason: string, message: string): void =>
    recorder.event(withGvk(parent, gvk), type, reason, message);
  return {
    async create(parent, pod) {
      if (Object.keys(pod.metadata.labels ?? {}).length === 0) throw new Error("unable to create pods, no labels");
      let created: Pod;
      try {
        created = await pods.create(parent.metadata.namespace ?? "", pod);
      } catch (error) {
        if (isNamespaceTerminating(error)) return;
        record(parent, "Warning", "FailedCreate", `Error creating: ${errorMessage(error)}`);
        throw error;
      }
      record(parent, "Normal", "SuccessfulCreate", `Created pod: ${created.metadata.name}`);
    },
    async delete(parent, name) {
      try {
        await pods.delete(parent.metadata.namespace ?? "", name);
      } catch (error) {
        if (isNotFound(error)) return;
        record(parent, "Warning", "FailedDelete", `Error deleting: ${errorMessage(error)}`);
        throw new Error(`unable to delete pods: ${errorMessage(error)}`);
      }
      record(parent, "Normal", "SuccessfulDelete", `Deleted pod: ${name}`);
    },
  };
}
