/** Reads which HelmRelease, Kustomization or Application deploys an object, from the marks of Flux and Argo CD. Pure. */
import type { ApiObject } from "../../client/api.js";
import type { NamedObject } from "../../client/explanations/phrase.js";

export interface GitOpsOwner extends NamedObject {
  readonly kind: "HelmRelease" | "Kustomization" | "Application";
}

export const GITOPS_GROUPS: Readonly<Record<GitOpsOwner["kind"], string>> = {
  HelmRelease: "helm.toolkit.fluxcd.io",
  Kustomization: "kustomize.toolkit.fluxcd.io",
  Application: "argoproj.io",
};
/** A HelmRelease comes first, because its objects can inherit the labels of the Kustomization that applies it. */
export const FLUX_KINDS = ["HelmRelease", "Kustomization"] as const;
/** Its value is `[NAMESPACE_]APPLICATION:GROUP/KIND:NAMESPACE/NAME`. */
export const TRACKING_ID = "argocd.argoproj.io/tracking-id";

/** The object may come from a file that nothing has validated. */
function readMark(marks: Readonly<Record<string, unknown>> | undefined, key: string): string | undefined {
  const text = marks?.[key];
  return typeof text === "string" && text !== "" ? text : undefined;
}

export function gitOpsOwnerOf({ metadata }: ApiObject): GitOpsOwner | undefined {
  for (const kind of FLUX_KINDS) {
    const name = readMark(metadata.labels, `${GITOPS_GROUPS[kind]}/name`);
    if (name) return { kind, namespace: readMark(metadata.labels, `${GITOPS_GROUPS[kind]}/namespace`), name };
  }
  const [, namespace, name] = /^(?:([^:_]+)_)?([^:]+):/.exec(readMark(metadata.annotations, TRACKING_ID) ?? "") ?? [];
  return name ? { kind: "Application", namespace, name } : undefined;
}
