import type { ConventionalObject } from "../../api/kinds/conventions.js";
import type { ClusterOptions } from "../../cluster/options/index.js";
import type { Finding } from "../../diagnosis/findings/finding.js";

export interface PathCheckOptions {
  /** A Git revision, or a folder with the old version of the path. */
  readonly against?: string | undefined;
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

/** What gets a cluster of its own. Paths are absolute. */
export type CheckUnit =
  | { readonly type: "chart" | "kustomization"; readonly path: string }
  | { readonly type: "manifests"; readonly path: string; readonly files: readonly string[] };

export interface DefinedObject {
  readonly object: ConventionalObject & { readonly kind: string; readonly apiVersion: string };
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

interface UncheckedPart {
  readonly what: string;
  readonly file?: string;
}

/** What rendering has met besides objects. */
export interface RenderNotes {
  readonly findings: FileFinding[];
  readonly needs: ClusterNeed[];
  readonly notChecked: UncheckedPart[];
}

export interface PathReport extends RenderNotes {
  readonly path: string;
  /** What was done, such as `upgraded`. */
  readonly steps: string[];
  objects: number;
  workloads: number;
  verdict: "passed" | "failed" | "none";
  /** Why there is no verdict, and what to do. */
  reason?: string;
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
