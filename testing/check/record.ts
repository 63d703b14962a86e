/** What a rehearsal records, and the report that the judge makes of it. */
import type { NamedObject } from "../../client/explanations/phrase.js";
import type { DatabaseRelease } from "../../simulation/images/data-formats.js";
import type { DefinedObject, FileFinding, NamedNeed, RenderedUnit, RenderNotes } from "./types.js";

export type Step =
  | { readonly type: "install" | "upgrade" | "uninstall" | "sync" | "restart" | "test" }
  | { readonly type: "self-upgrade"; readonly version: string; readonly appVersion?: string | undefined };

/** A finding as the rehearsal has seen it. The judge decides by the fields, and never by the finding's words. */
export interface ObservedFinding {
  readonly finding: FileFinding;
  /** Equal for the same problem at every step and in both revisions. */
  readonly key: string;
  /** Set if the finding's object is a stand-in. */
  readonly isOfStandIn?: boolean;
  /** The Secret whose value has changed, or the object that is missing. */
  readonly subject?: NamedObject | undefined;
  /** Set if mockube has invented a value of the subject, in either revision. */
  readonly isSubjectInvented?: boolean;
  readonly refusedFields?: readonly string[] | undefined;
  /** The claims whose data it concerns. */
  readonly claims?: readonly NamedObject[] | undefined;
}

/** What a step has left behind. */
export interface StepOutcome {
  /** The errors of Helm or kubectl. */
  readonly refusals: readonly ObservedFinding[];
  /** The cluster's own findings. */
  readonly observations: readonly ObservedFinding[];
  readonly unmetNeeds: readonly NamedNeed[];
  readonly workloads: number;
  /** The name of a webhook outside the cluster that has blocked a request. */
  readonly unreachableWebhook?: string | undefined;
}

/** What a workload asks for once the upgrade is over. */
export interface Rollout {
  /** At least the minimum of its autoscaler. For a DaemonSet, it is the number of nodes that it has stayed on. */
  readonly replicas: number;
  /** How many of them its strategy may take down at once. */
  readonly maxUnavailable: number;
  readonly autoscaler?: string | undefined;
  readonly silencedCodes: readonly string[];
}

/** A Deployment, StatefulSet or DaemonSet from before an upgrade. */
export interface WatchedWorkload {
  readonly object: NamedObject;
  readonly replicasBefore: number;
  readonly readyBefore: number;
  /** Both are the lowest number at any moment of the upgrade. */
  readonly fewestReady: number;
  readonly fewestReplicas: number;
  /** Undefined if the upgrade has removed or replaced it. */
  readonly rollout?: Rollout | undefined;
}

interface PodSelection {
  readonly selector: Readonly<Record<string, string>>;
  readonly targetPorts: readonly string[];
}

/** A Service that had ready endpoints before an upgrade, and has a selector both before and after it. */
export interface WatchedService {
  readonly object: NamedObject;
  /** Whose pods those endpoints were. */
  readonly backends: readonly { readonly workload: NamedObject; readonly pods: number }[];
  /** Whether it had no ready endpoint at some moment, and whether it has none at the end. */
  readonly wasEmptied: boolean;
  readonly isEmpty: boolean;
  readonly isReplaced: boolean;
  readonly before: PodSelection;
  readonly after: PodSelection;
  readonly silencedCodes: readonly string[];
}

export interface Availability {
  readonly workloads: readonly WatchedWorkload[];
  readonly services: readonly WatchedService[];
}

/** The variables of a workload's running pods that a ConfigMap or Secret would now set otherwise. */
export interface StaleVariables {
  readonly workload: NamedObject;
  readonly source: NamedObject;
  readonly variables: readonly string[];
  /** Set if mockube has invented a value of the source, in either revision. */
  readonly isInvented: boolean;
  /** Set for `OnDelete`, a partition and a paused Deployment. */
  readonly holdsPodsBack: boolean;
  /** These include the annotations of its pod template. */
  readonly workloadAnnotations: Readonly<Record<string, string>>;
  readonly sourceAnnotations: Readonly<Record<string, string>>;
  readonly silencedCodes: readonly string[];
}

/**
 * - `derived`: the value follows from the chart, such as from its version.
 * - `renewed`: only a certificate with its key, a salted hash or a time differs.
 * - `generated`: each rendering has given another value.
 */
export type SecretChange = "derived" | "renewed" | "generated";

/** A Secret that a chart's upgrade to itself has changed. */
export interface ChangedSecret {
  readonly object: NamedObject;
  readonly keys: readonly { readonly key: string; readonly change: SecretChange }[];
  readonly isHook: boolean;
  /** Whether a Deployment, StatefulSet or DaemonSet reads it. */
  readonly isReadByWorkload: boolean;
  readonly silencedCodes: readonly string[];
}

/** What only an upgrade has. */
export interface UpgradeFacts {
  /** What was deleted first, so that it is created again. */
  readonly replaced?: readonly NamedObject[];
  readonly availability?: Availability;
  /** Recorded for the upgrade from the old revision. */
  readonly staleVariables?: readonly StaleVariables[];
  /** Recorded for a chart's upgrade to itself. */
  readonly changedSecrets?: readonly ChangedSecret[];
}

export interface StepRecord extends StepOutcome, UpgradeFacts {
  readonly step: Step;
}

/** A workload that names a claim. */
export interface ClaimUser extends NamedObject {
  /** Set for a Job, and for a pod that is meant to end. */
  readonly isTransient?: boolean;
}

export interface StockedClaim {
  /** Identifies the files of its volume. Undefined if it is not bound. */
  readonly disk?: string | undefined;
  readonly users: readonly ClaimUser[];
  /** Set if a StatefulSet has created it. */
  readonly template?: { readonly name: string; readonly set: NamedObject; readonly ordinal: number } | undefined;
  /** Set if it ends with its pod. */
  readonly isEphemeral?: boolean;
  /** Set if it asks Helm, Flux or Argo CD not to delete it. */
  readonly isProtected?: boolean;
}

/** A container whose image shows the version of a known database. */
export interface StockedDatabase {
  readonly container: string;
  readonly image: string;
  readonly release: DatabaseRelease;
  readonly isOfficial: boolean;
  /** The pod's volume that has its data directory, and the path of that directory on it. */
  readonly volume: string;
  readonly folder: string;
  /** The disks of that volume's bound claims. */
  readonly disks: readonly string[];
  /** The init containers and Jobs that have the volume too, and speak of an upgrade or a migration. */
  readonly converters: readonly string[];
}

/** An object of the rehearsal's cluster, at one moment. */
export interface StockedObject {
  readonly object: NamedObject;
  readonly uid: string;
  /** Changes with anything that a manifest can set. */
  readonly digest: string;
  readonly silencedCodes: readonly string[];
  readonly claim?: StockedClaim;
  readonly volume?: { readonly disk: string; readonly erasesWhenReleased: boolean; readonly isDoomed: boolean };
  /** Set for a workload. `images` is by the names of its containers, and `pods` has the UIDs of those that keep running. */
  readonly workload?: {
    readonly images: Readonly<Record<string, string>>;
    readonly pods: readonly string[];
    readonly databases?: readonly StockedDatabase[];
  };
  /** For a StatefulSet, its claim templates and the ordinals of its pods. `end` is the first that it lacks. */
  readonly replicas?: { readonly templates: readonly string[]; readonly start: number; readonly end: number };
}

/** What the cluster has, apart from stand-ins and the objects that are being deleted. Both maps use `keyOfObject`. */
export interface Inventory {
  readonly objects: ReadonlyMap<string, StockedObject>;
  /** For a claim, the workloads that have taken the place of those that ran on it. */
  readonly successors: ReadonlyMap<string, readonly { readonly workload: NamedObject; readonly isCertain: boolean }[]>;
}

/** `replaced` means that it was deleted, and that another object has its name. */
export type ObjectFate = "kept" | "changed" | "replaced" | "deleted";

export interface UpgradeChange extends NamedObject {
  readonly fate: ObjectFate;
  /** Set if new pods have taken the place of running ones. */
  readonly isRestarted?: true;
  /** `from` is absent for a container that is added, and `to` for one that is removed. */
  readonly images?: readonly { readonly container: string; readonly from?: string; readonly to?: string }[];
}

/** The result of the second step. */
export interface Rehearsal {
  /** The installation of the old revision, with its tests. */
  readonly baseline?: StepOutcome | undefined;
  /** Empty if the old revision was refused. Nothing follows a step that was refused. */
  readonly steps: readonly StepRecord[];
  /** From before and after the upgrade, unless that was refused. */
  readonly inventories?: { readonly before: Inventory; readonly after: Inventory } | undefined;
  /** The custom objects whose CRD is a stand-in. */
  readonly withoutSchema: readonly DefinedObject[];
  /** The objects of a recording that the rehearsal had to do without. */
  readonly unloaded?: readonly NamedObject[];
}

/** The result of the third step. */
export interface PathReport extends RenderNotes, Pick<RenderedUnit, "path" | "valuesFile" | "owners" | "isUnchanged"> {
  /** What was done, such as `upgraded`. */
  readonly steps: readonly string[];
  readonly objects: number;
  readonly workloads: number;
  readonly remark?: string | undefined;
  /** What the upgrade has done to each object of the old revision that it has not kept as it was. */
  readonly changes: readonly UpgradeChange[];
  /** The removals that were acknowledged, each with the flag or the trailer that did so. */
  readonly allowedRemovals: readonly { readonly what: string; readonly by: string }[];
  readonly verdict: "passed" | "failed" | "none";
  /** Why there is no verdict, and what to do. */
  readonly reason?: string;
}
