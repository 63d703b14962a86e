/**
 * Describes the differences between ReplicaSets and ReplicationControllers, so that one controller can manage both.
 * Source: pkg/controller/replication, which wraps pkg/controller/replicaset.
 */

import type { LabelSelector } from "../../api/kinds/schema/api/meta.v1.js";
import { type Gvk, REPLICA_SETS, REPLICATION_CONTROLLERS, type ReplicaSet } from "../../client/api.js";
import type { ResourceRef } from "../../client/client.js";

export interface Flavour {
  readonly gvk: Gvk;
  readonly resource: ResourceRef;
  /** The name of the controller's service account, which is also the source of its Events. */
  readonly component: string;
  /**
   * Returns the object's selector as a LabelSelector. A ReplicationController stores a plain map of labels instead; its
   * other fields need no conversion.
   */
  selectorOf(set: ReplicaSet): LabelSelector | undefined;
  /** Whether the status counts terminating pods. */
  readonly countsTerminating: boolean;
}

export const REPLICA_SET: Flavour = {
  gvk: { apiVersion: "apps/v1", kind: "ReplicaSet" },
  resource: REPLICA_SETS,
  component: "replicaset-controller",
  selectorOf: (set) => set.spec.selector,
  countsTerminating: true,
};

export const REPLICATION_CONTROLLER: Flavour = {
  gvk: { apiVersion: "v1", kind: "ReplicationController" },
  resource: REPLICATION_CONTROLLERS,
  component: "replication-controller",
  selectorOf: (set) => ({ matchLabels: set.spec.selector as Record<string, string> | undefined }),
  countsTerminating: false,
};
