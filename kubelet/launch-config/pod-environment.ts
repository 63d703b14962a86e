/** What a launch configuration is built from. */

import type { Pod } from "../../client/api.js";
import type { ContainerConfig } from "../../containers/contract/index.js";
import type { CertificateProjections } from "../certificates/index.js";
import type { ClaimLookup } from "../devices/claimed.js";
import type { Folders } from "../folders/index.js";
import type { StoredService } from "../network/endpoints.js";
import type { ClusterDns } from "../network/resolv-conf.js";
import type { ConfigLookup, MountedObjects } from "../pod/start-inputs.js";
import type { FolderEnvironment } from "../volume-manager/folder-sources.js";
import type { IssueToken } from "./tokens.js";

/** A container's start configuration, without its start time and its output streams. */
export type LaunchConfig = Omit<ContainerConfig, "stdout" | "stderr" | "startedAt">;

/** The cluster state from which a pod's containers are configured. Each call returns the current value. */
export interface PodEnvironment extends FolderEnvironment {
  /** Looks up a ConfigMap or Secret in the pod's namespace. */
  readonly configObject: ConfigLookup;
  /** Like `configObject`, but returns the version that the pod's volumes expose, which may be outdated. */
  readonly mountedConfigObject: ConfigLookup;
  /** What the pod's volumes keep showing while an object that they require is deleted. */
  lastMounted?(): MountedObjects | undefined;
  /** Lists all Services. The same array is returned until a Service changes. */
  services(): readonly StoredService[];
  /** Looks up a ResourceClaim in the pod's namespace. */
  readonly deviceClaim: ClaimLookup;
  readonly dns: ClusterDns;
  /** Returns a service account token for the pod, cached until it needs renewal, or undefined if none can be issued. */
  getToken?(audience: string | undefined, seconds: number): string | undefined;
  /** Resolves clusterTrustBundle and podCertificate sources. Undefined if the cluster does not have them. */
  readonly certificates?: Pick<CertificateProjections, "resolve"> | undefined;
}

/** The DNS settings, folders and tokens that the cluster provides to all pods. */
export interface KubeletEnvironment extends Pick<PodEnvironment, "dns"> {
  readonly folders: Folders;
  /** Issues service account tokens. If absent, pods get no tokens. */
  readonly issueToken?: IssueToken;
  /** Set if `getToken` caches and renews tokens itself, so that the kubelet must not cache them. */
  readonly renewsTokens?: boolean;
  /**
   * Whether the remote files that the pod needs have arrived. If not, `wake` is called once they have. Default: true.
   */
  isPrepared?(pod: Pod, wake: () => void): boolean;
}
