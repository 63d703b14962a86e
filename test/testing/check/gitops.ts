/** Builds what a renderer for Flux or Argo CD prints. */
import { type Manifest, manifest } from "../../diagnosis/support.js";

type Marks = Record<string, string>;

export const withMarks = <T extends { metadata: object }>(
  object: T,
  annotations: Marks = {},
  labels: Marks = {},
): T => {
  const metadata: { annotations?: Marks; labels?: Marks } = object.metadata;
  return {
    ...object,
    metadata: {
      ...metadata,
      annotations: { ...metadata.annotations, ...annotations },
      labels: { ...metadata.labels, ...labels },
    },
  };
};

export const inNamespace = (object: Manifest, namespace: string) => ({
  ...object,
  metadata: { ...object.metadata, namespace },
});

const ofFlux =
  (group: string) =>
  (name: string, ...objects: Manifest[]) =>
    objects.map((object) => withMarks(object, {}, { [`${group}/name`]: name, [`${group}/namespace`]: "default" }));

export const ofRelease = ofFlux("helm.toolkit.fluxcd.io");
export const ofKustomization = ofFlux("kustomize.toolkit.fluxcd.io");
export const ofApplication = (name: string, ...objects: Manifest[]) =>
  objects.map((object) =>
    withMarks(object, { "argocd.argoproj.io/tracking-id": `${name}:/${object.kind}:default/${object.metadata.name}` }),
  );

export const helmRelease = (name: string, spec: object = {}) =>
  inNamespace(
    manifest("helm.toolkit.fluxcd.io/v2", "HelmRelease", name, {
      spec: { chart: { spec: { chart: "shop" } }, ...spec },
    }),
    "default",
  );

export const fluxKustomization = (name: string, spec: object = {}) =>
  inNamespace(
    manifest("kustomize.toolkit.fluxcd.io/v1", "Kustomization", name, { spec: { prune: true, ...spec } }),
    "default",
  );

export const CASCADE = ["resources-finalizer.argocd.argoproj.io"];

export const application = (
  name: string,
  syncPolicy: object = { automated: { prune: true } },
  finalizers = CASCADE,
) => ({
  ...manifest("argoproj.io/v1alpha1", "Application", name, { spec: { syncPolicy } }),
  metadata: { name, namespace: "argocd", finalizers },
});

export const syncOptions = (options: string) => ({ "argocd.argoproj.io/sync-options": options });

export const crd = manifest("apiextensions.k8s.io/v1", "CustomResourceDefinition", "teas.example.com", {
  spec: {
    group: "example.com",
    scope: "Namespaced",
    names: { kind: "Tea", plural: "teas" },
    versions: [{ name: "v1", served: true, storage: true, schema: { openAPIV3Schema: { type: "object" } } }],
  },
});
