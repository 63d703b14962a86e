/** The library: `import { startCluster } from "mockube"`. */

export type { KubeObject } from "../api/kinds/object.js";
export { type ManualClock, manualClock, systemClock } from "../client/clock/clock.js";
export type { Clock, Logger } from "../client/component/types.js";
export { ApiError, type ResourceRef } from "../client/index.js";
export type { ChangedField, PastChange } from "../diagnosis/changes/types.js";
export type { CheckReport } from "../diagnosis/check/index.js";
export type { Finding } from "../diagnosis/findings/finding.js";
export type { FixStep } from "../diagnosis/findings/fix-steps.js";
export type { Explanation, Reason } from "../diagnosis/why/types.js";
export type { NodePool } from "../kubelet/index.js";
export type { ImageMapping } from "../runtimes/local/mapping.js";
export type { AuditEvent, AuditPolicy } from "../server/audit/policy.js";
export type { FaultFrequency } from "../server/faults/check.js";
export type { DnsFaultOptions } from "../server/faults/dns-and-claims.js";
export type { RequestSelection } from "../server/faults/selection.js";
export type { InterceptedWrite, WriteInterceptor } from "../server/faults/writes.js";
export type { Process as PodProcess } from "../simulation/kernel/program.js";
export type { PodProgram, ProgramContext, Programs, WebProgram } from "../simulation/modules/types.js";
export type { KindsByName } from "./arguments/kinds-by-name.js";
export type { AnyObject, NamespacedOptions, Stored } from "./arguments/object-types.js";
export type { AuditSettings } from "./audit/log.js";
export type { RecordedRequests, RequestRecordingOptions } from "./audit/request-recorder.js";
export type { Cluster, StopOptions, User } from "./cluster.js";
export type { RestoreOptions, Snapshot } from "./copies/snapshots/types.js";
export type { Why, WhyOptions } from "./evidence/why.js";
export type { AddFault, Fault, FaultOptions } from "./faults/index.js";
export type {
  FreezeFault,
  KillFault,
  MachineFault,
  NodeFault,
  PartitionFault,
  PowerOffFault,
} from "./faults/machines/options.js";
export type { UserOptions } from "./identity/users.js";
export type { CheckOptions } from "./methods/check.js";
export type {
  PublicClient as Client,
  PublicInformers as Informers,
  PublicResourceClient as ResourceClient,
} from "./methods/clients/public-client.js";
export type { ExecOptions, ExecResult } from "./methods/containers/exec.js";
export type { FetchOptions } from "./methods/containers/fetch.js";
export type { LogOptions } from "./methods/containers/logs.js";
export type { DiagnoseOptions } from "./methods/failure-report/index.js";
export type { ClusterMethods } from "./methods/index.js";
export type { DeleteCallOptions } from "./methods/objects/delete.js";
export type { PatchCallOptions } from "./methods/objects/patch.js";
export type { ListOptions } from "./methods/objects/read.js";
export type { WaitOptions, WaitSelectorOptions } from "./methods/wait/wait.js";
export type { ForkOptions } from "./options/fork.js";
export {
  AUTHORIZATION_MODES,
  type AuthorizationMode,
  type ClusterOptions,
  ENVIRONMENTS,
  IMAGE_MODES,
  PACES,
} from "./options/index.js";
/** @internal For the test runner helpers, which would otherwise each bundle the rules of all options. */
export { assertValidOptions } from "./options/validate.js";
export { startCluster } from "./start.js";
export { WaitError } from "./time/wait-timeout.js";
export { startClusterInThread, type ThreadCluster, type ThreadOptions } from "./worker/index.js";
