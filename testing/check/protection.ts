/** Reads the marks that ask a deployment tool not to delete an object. Source: the manuals of Helm, Flux and Argo CD. */
import type { ApiObject } from "../../client/api.js";

const FLUX_PRUNE = "kustomize.toolkit.fluxcd.io/prune";

/** Whether Flux or Argo CD leaves the object in the cluster once its manifest is removed. */
export function refusesPruning({ metadata: { annotations = {}, labels = {} } }: ApiObject): boolean {
  const isDisabled = [annotations[FLUX_PRUNE], labels[FLUX_PRUNE]].some((value) => value?.toLowerCase() === "disabled");
  const options = annotations["argocd.argoproj.io/sync-options"]?.split(",") ?? [];
  return isDisabled || options.some((option) => option.trim() === "Prune=false");
}

export const isProtected = (object: ApiObject): boolean =>
  refusesPruning(object) || object.metadata.annotations?.["helm.sh/resource-policy"] === "keep";
