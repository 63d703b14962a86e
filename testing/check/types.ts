/** What `mockube check PATH` is given, and what rendering makes of it. */

import type { ConventionalObject } from "../../api/kinds/conventions.js";
import type { NamedObject } from "../../client/explanations/phrase.js";
import type { ClusterOptions } from "../../cluster/options/index.js";
import type { Finding } from "../../diagnosis/findings/finding.js";
import type { GitOpsOwner } from "../../diagnosis/objects/gitops-marks.js";
import type { RecordedState } from "./recording/state.js";

export interface PathCheckOptions {
  /** A Git revision, an old copy or archive of the path, the root of another checkout, or the recording of a cluster. */
  readonly against?: string | undefined;
  /** Whether to rehearse what has not changed too. */
  readonly all?: boolean | undefined;
  /** Folders to leave out. */
  readonly exclude?: readonly string[] | undefined;
  /** A shell command that runs in a copy of each chart or kustomization, before it is rendered. */
  readonly prepare?: string | undefined;
  /** A shell command that prints the manifests of a path. */
  readonly render?: string | undefined;
  /** The tool that deploys a chart, if it is not Helm. */
  readonly as?: "argocd" | undefined;
  /** Names of the objects and folders whose removal is intended. */
  readonly allowRemoval?: readonly string[] | undefined;
  readonly namespace?: string | undefined;
  readonly release?: string | undefined;
  readonly valuesFiles: readonly string[];
  /** Flags for Helm, such as `--set=a=b`. */
  readonly helmFlags: readonly string[];
  /** What the user's cluster serves, for a chart's `.Capabilities.APIVersions`. */
  readonly apiVersions?: readonly string[] | undefined;
  /** Both are measured on the cluster's clock. */
  readonly timeoutMs: number;
  readonly minUptimeMs: number;
  readonly cluster: ClusterOptions;
  /** Whether a warning fails the check. */
  failsOn(code: string): boolean;
  onProgress(step: string): void;
  /** Called for each of several rehearsals. */
  onRehearsed?(line: string): void;
}

/** One run of the command. */
export interface PathRun {
  /** The temporary folder. */
  readonly scratch: string;
  readonly options: PathCheckOptions;
  readonly isAgainstRecording?: boolean;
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
  /** The object before that. */
  readonly original?: DefinedObject["object"] | undefined;
}

export interface RenderedChart {
  /** A copy, which may be changed. */
  readonly folder: string;
  readonly release: string;
  readonly flags: readonly string[];
  /** The APIs of other projects that its cluster must serve. */
  readonly apiVersions?: readonly string[];
}

/** The HelmRelease or Kustomization of Flux, or the Application of Argo CD, that deploys an object. */
export type Owner = GitOpsOwner;

/** What one revision has of an owner. */
export interface Application {
  readonly owner: Owner;
  readonly definition?: DefinedObject | undefined;
  readonly objects: readonly DefinedObject[];
}

/** One version of a unit. */
export interface RenderedRevision {
  readonly objects: readonly DefinedObject[];
  /** For the objects that name none. */
  readonly namespace: string;
  readonly chart?: RenderedChart | undefined;
  /** With `--as argocd`, a second rendering of the chart, which is what the next sync applies. */
  readonly repeated?: readonly DefinedObject[] | undefined;
  /** Those of the whole input by their keys, also if this revision has only some of its objects. */
  readonly applications?: ReadonlyMap<string, Application>;
  /** Set for an old revision that is loaded from the recording of a cluster, instead of being installed. */
  readonly recording?: RecordedState;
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
  /** The file of the chart's folder `ci` that it is rendered with, and whether the old revision has that too. */
  readonly valuesFile?: string | undefined;
  readonly hadValuesFile?: boolean;
  /** Set if it is a part of what the path renders. It is empty for the objects that have no owner. */
  readonly owners?: readonly Owner[] | undefined;
  /** Set if it is rehearsed even without a change. */
  readonly isRequired?: boolean | undefined;
  /** Set if it is only counted. */
  readonly isUnchanged?: boolean;
  /** Set if only the old revision has the unit. */
  readonly isRemoved?: boolean;
  /** The absolute paths of a unit that is removed, and of its deleted ancestors. */
  readonly deletedFolders?: readonly string[];
  /** Maps the keys of the objects that another unit has taken over to that unit's path. */
  readonly movedObjects?: ReadonlyMap<string, string>;
  /** Undefined if it cannot be rendered. */
  readonly current?: RenderedRevision | undefined;
  /** Undefined without `against`, and if the unit is new. */
  readonly old?: RenderedRevision | undefined;
  /** Why there is no verdict, and what to do. */
  readonly reason?: string | undefined;
  /** The same, unless the rehearsal finds an error. */
  readonly reservation?: string | undefined;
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
