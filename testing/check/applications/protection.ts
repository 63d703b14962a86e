/** Reads the marks that tell Helm, Flux or Argo CD how to treat one object. Source: their manuals. Pure. */
import type { ApiObject } from "../../../client/api.js";
import { helmHooksOf } from "../../../diagnosis/objects/workloads.js";
import { ownerOf, textOf } from "./owners.js";

/** Flux accepts a label or an annotation, in any case. */
export function hasFluxOption({ metadata }: ApiObject, name: string, value: string): boolean {
  const values = [metadata.annotations, metadata.labels].map((marks) =>
    textOf(marks, `kustomize.toolkit.fluxcd.io/${name}`),
  );
  return values.some((each) => each?.toLowerCase() === value);
}

const listValues = ({ metadata }: ApiObject, annotation: string): string[] =>
  textOf(metadata.annotations, annotation)
    ?.split(",")
    .map((value) => value.trim()) ?? [];

export const listSyncOptions = (object: ApiObject): string[] => listValues(object, "argocd.argoproj.io/sync-options");

export const isKeptByHelm = ({ metadata }: ApiObject): boolean =>
  textOf(metadata.annotations, "helm.sh/resource-policy")?.trim().toLowerCase() === "keep";

/** Whether Flux or Argo CD leaves the object in the cluster once its manifest is removed. */
export const refusesPruning = (object: ApiObject): boolean =>
  hasFluxOption(object, "prune", "disabled") || listSyncOptions(object).includes("Prune=false");

export const isProtected = (object: ApiObject): boolean =>
  refusesPruning(object) || isKeptByHelm(object) || listSyncOptions(object).includes("Delete=false");

/**
 * - `install`: it runs only when Helm installs the release.
 * - `upgrade`: it runs at every upgrade or sync.
 * - `never`: it runs for a test, a rollback, a failure or a deletion.
 */
type HookTime = "install" | "upgrade" | "never";

/** Returns undefined for an object that is no hook. To a Kustomization, these annotations mean nothing. */
export function hookTimeOf(object: ApiObject): HookTime | undefined {
  const kind = ownerOf(object)?.kind;
  if (kind === "Kustomization") return undefined;
  const argo = kind === "HelmRelease" ? [] : listValues(object, "argocd.argoproj.io/hook");
  if (argo.length > 0) return argo.some((hook) => /^(Pre|Post)?Sync$/.test(hook)) ? "upgrade" : "never";

  const helm = textOf(object.metadata.annotations, "helm.sh/hook") ? helmHooksOf(object) : [];
  if (helm.every((hook) => hook === "crd-install")) return undefined;
  if (helm.some((hook) => /^(pre|post)-upgrade$/.test(hook))) return "upgrade";
  if (!helm.some((hook) => /^(pre|post)-install$/.test(hook))) return "never";
  // Argo CD cannot tell an installation from an upgrade.
  return kind === "Application" ? "upgrade" : "install";
}
