/**
 * The data in a snapshot's `containers.bin`. These types are apart from the kubelet's, because users' snapshots keep their
 * field names. Only add optional fields. Any other change needs a new format, and a migration from this one.
 * Times are in milliseconds on the cluster's clock.
 */

import type { ResourceList } from "../../../api/kinds/resource-list.js";
import type * as core from "../../../api/kinds/schema/api/core.v1.js";
import type { ObjectMeta } from "../../../client/api.js";
import type { StoredProcesses } from "./containers-processes.js";

/** ConfigMaps and Secrets, by `kind/name`. */
type StoredConfigObjects = ReadonlyMap<string, core.ConfigMap>;

interface StoredStart {
  spec: core.Container & { targetContainerName?: string };
  snapshot: {
    services: readonly core.Service[];
    objects: StoredConfigObjects | undefined;
    /** The keys are objects of `spec`, and keep that identity in the file. */
    fileValues: ReadonlyMap<core.FileKeySelector, { text?: string; fault?: string }> | undefined;
    metadata: ObjectMeta | undefined;
    resources?: { spec: core.PodSpec; allocatable: ResourceList | undefined };
    pems?: ReadonlyMap<string, string | undefined>;
  };
}

type StoredFileNode = { mode: number; uid: number; gid: number; modified: number } & (
  | { kind: "directory" | "pipe" }
  | { kind: "link"; target: string }
  | { kind: "file"; content: string }
  | { kind: "program"; origin: string }
);

interface StoredFiles {
  entries: readonly { path: string; node?: StoredFileNode; isNew: boolean; isOwn?: boolean; followsListen: boolean }[];
  contents: ReadonlyMap<string, Uint8Array>;
}

interface StoredMemory {
  /** Absent in the snapshots of 1.11. */
  processes?: StoredProcesses;
  files: StoredFiles | undefined;
  /** `containers-settings.ts` declares the values. */
  settings: ReadonlyMap<string, { value: unknown; isChange: boolean }> | undefined;
  isChanged: boolean;
}

interface StoredProbe {
  roundAt: number;
  earlyAt: number;
  earlyAttemptsLeft: number;
  successes: number;
  failures: number;
  hasPassed: boolean;
  isCounting: boolean;
  lastFailure?: {
    probe: "startupProbe" | "readinessProbe" | "livenessProbe";
    output: string;
    isAnnotated: boolean;
    closed?: { port: number; open: readonly { address: string; port: number }[] | undefined };
  };
}

interface StoredSimulation {
  memory: StoredMemory | undefined;
  probes: { startup?: StoredProbe; readiness?: StoredProbe; liveness?: StoredProbe } | undefined;
  failedProbe: "startup" | "liveness" | undefined;
  killedSince: number | undefined;
  hooks?: { isPostStartRunning: boolean; preStopLeftMs: number | undefined };
}

interface StoredBackOff {
  image: string | undefined;
  consecutiveCrashes?: number;
  retryAt?: number;
  startFailure?: { reason: string; message: string; at: number };
  pullBackoff?: {
    failures: number;
    retryAt: number;
    message: string;
    needed: { image: string; imagePullPolicy?: string; isMounted?: true };
    isReal?: boolean;
  };
}

interface StoredContainer {
  name: string;
  id: string | undefined;
  restartCount: number;
  since: number;
  start: StoredStart | undefined;
  simulation: StoredSimulation | undefined;
  backOff: StoredBackOff | undefined;
}

interface StoredPod {
  at: number;
  containers: readonly StoredContainer[];
  tokens: ReadonlyMap<string, { token: string; issuedAt: number }> | undefined;
  /** Absent in the snapshots of 1.11. */
  lastMounted?: StoredConfigObjects;
}

export interface StoredContainers {
  /** By UID. */
  pods: ReadonlyMap<string, StoredPod>;
  config?: { at: number; changes: ReadonlyMap<string, readonly { at: number; before: core.ConfigMap | undefined }[]> };
}
