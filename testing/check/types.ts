import type { ConventionalObject } from "../../api/kinds/conventions.js";
import type { NamedObject } from "../../client/explanations/phrase.js";
import type { ClusterOptions } from "../../cluster/options/index.js";
import type { Finding } from "../../diagnosis/findings/finding.js";

export interface PathCheckOptions {
  /** A Git revision, an old copy or archive of the path, or the root of another checkout. */
  readonly against?: string | undefined;
  /** Names of the objects and folders whose removal is intended. */
  readonly allowRemoval?: readonly string[] | undefined;
  readonly namespace?: string | undefined;
  readonly release?: string | undefined;
  readonly valuesFiles: readonly string[];
  /** Flags for Helm, such as `--set=a=b`. */
  readonly helmFlags: readonly string[];
  /** Both are measured on the cluster's clock. */
  readonly timeoutMs: number;
  readonly minUptimeMs: number;
  readonly cluster: ClusterOptions;
  /** Whether a warning fails the check. */
  failsOn(code: string): boolean;
  onProgress(step: string): void;
}

/** One run of the command. */
export interface PathRun {
  /** The temporary folder. */
  readonly scratch: string;
  readonly options: PathCheckOptions;
}

/** What gets a cluster of its own. Paths are absolute. */
export type CheckUnit =
  | { readonly type: "chart" | "kustomization"; readonly path: string }
  | { readonly type: "manifests"; readonly path: string; readonly files: readonly string[] };

export interface DefinedObject {
  /** Without nulls, which mean the same as leaving a field out. */
  readonly object: ConventionalObject & { readonly kind: string; readonly apiVersion: string };
  /** With its nulls, which the API server may refuse. */
  readonly written?: DefinedObject["object"];
  readonly file: string;
  readonly line?: number | undefined;
  /** Set if mockube has replaced an encrypted value or a variable. */
  readonly hasInventedValues?: boolean;
}

export interface RenderedChart {
  /** A copy, which may be changed. */
  readonly folder: string;
  readonly release: string;
  readonly flags: readonly string[];
}

/** One version of a unit. */
export interface RenderedRevision {
  readonly objects: readonly DefinedObject[];
  /** For the objects that name none. */
  readonly namespace: string;
  readonly chart?: RenderedChart;
}

export interface FileFinding extends Finding {
  readonly file: string;
  readonly line?: number | undefined;
}

/** What a path only names, and the user's cluster must supply. */
export interface ClusterNeed {
  readonly kind: string;
  readonly namespace?: string | undefined;
  readonly name: string;
  readonly keys?: readonly string[];
  readonly file: string;
  /** The object of another project that is meant to create it, such as `ExternalSecret db`. */
  readonly createdBy?: string | undefined;
  /** Set if the old revision did not need it. */
  readonly isNew?: boolean | undefined;
}

export interface NamedNeed extends ClusterNeed {
  readonly user: NamedObject;
  /** Set if a pod starts without it. */
  readonly isOptional?: boolean | undefined;
}

export interface UncheckedPart {
  readonly what: string;
  readonly file?: string;
}

/** What rendering has met besides objects. */
export interface RenderNotes {
  readonly findings: FileFinding[];
  readonly needs: ClusterNeed[];
  readonly notChecked: UncheckedPart[];
}

/** The result of the first step. */
export interface RenderedUnit extends RenderNotes {
  readonly type: CheckUnit["type"];
  /** As reports show it. */
  readonly path: string;
  readonly absolutePath: string;
  /** The root of its Git repository. */
  readonly repository?: string | undefined;
  /** Where the old revision had it, if that was elsewhere. */
  readonly formerPath?: string | undefined;
  /** What the reader of the verdict must know about the old revision. */
  readonly remark?: string | undefined;
  /** Set if only the old revision has the unit. It lists the absolute paths of the unit and of its deleted ancestors. */
  readonly deletedFolders?: readonly string[];
  /** Maps the keys of the objects that another unit has taken over to that unit's path. */
  readonly movedObjects?: ReadonlyMap<string, string>;
  /** Undefined if it cannot be rendered. */
  readonly current?: RenderedRevision | undefined;
  /** Undefined without `against`, and if the unit is new. */
  readonly old?: RenderedRevision | undefined;
  /** Why there is no verdict, and what to do. */
  readonly reason?: string;
}

export type Step =
  | { readonly type: "install" | "upgrade" | "uninstall" | "restart" | "test" }
  | { readonly type: "self-upgrade"; readonly version: string };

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

export interface StepRecord extends StepOutcome {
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
  readonly workload?: { readonly images: Readonly<Record<string, string>>; readonly pods: readonly string[] };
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
  /** What was deleted before the upgrade, so that it is created again. */
  readonly replaced: readonly NamedObject[];
  /** Empty if the old revision was refused. Nothing follows a step that was refused. */
  readonly steps: readonly StepRecord[];
  /** From before and after the upgrade, unless that was refused. */
  readonly inventories?: { readonly before: Inventory; readonly after: Inventory } | undefined;
  /** The custom objects whose CRD is a stand-in. */
  readonly withoutSchema: readonly DefinedObject[];
}

/** The result of the third step. */
export interface PathReport extends RenderNotes {
  readonly path: string;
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

/** Says what is missing for a verdict, and what to do. */
export class NoVerdictError extends Error {}

/** Says why a chart or a kustomization cannot be rendered with any values. */
export class RenderError extends Error {
  constructor(
    message: string,
    readonly file: string,
    readonly line?: number,
  ) {
    super(message);
  }
}
