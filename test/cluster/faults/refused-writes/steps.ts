/** The building blocks of scenarios. Objects are written in YAML's flow style, without the outer braces. */
import { parse } from "yaml";
import type { DeleteCallOptions } from "../../../../cluster/methods/objects/delete.js";
import type { Step } from "./player.js";

/** Some controllers do not run in the default version. */
export const LATEST = { kubernetesVersion: "1.38" };

/** `object` is the API version, the kind and the name, such as `v1 Pod web`. */
export function create(object: string, fields = "", metadata = ""): Step {
  const [apiVersion, kind, name] = object.split(" ");
  const manifest = { apiVersion, kind, metadata: { name, ...parse(`{${metadata}}`) }, ...parse(`{${fields}}`) };
  return (cluster) => cluster.apply(manifest);
}

export const patch =
  (object: string, fields: string, options?: { subresource: "status" | "resize" }): Step =>
  (cluster) =>
    cluster.patch(object, parse(`{${fields}}`), options);

export const remove =
  (object: string, options?: DeleteCallOptions): Step =>
  (cluster) =>
    cluster.delete(object, { ...options, wait: false });

export const advance =
  (ms: number): Step =>
  (cluster) =>
    cluster.time.advance(ms);

export const inTurn =
  (...steps: readonly Step[]): Step =>
  async (cluster) => {
    for (const step of steps) await step(cluster);
  };

export const simulate = (name: string, value: string | null): string =>
  `annotations: {simulate.mockube.dev/${name}: ${JSON.stringify(value)}}`;

export const containers = (fields = ""): string => `containers: [{name: main, image: nginx, ${fields}}]`;

export const pod = (name: string, { spec = "", container = "", metadata = "" } = {}): Step =>
  create(`v1 Pod ${name}`, `spec: {${containers(container)}, ${spec}}`, `labels: {app: web}, ${metadata}`);

export const define = (group: string, kind: string, plural: string, scope: string): Step =>
  create(
    `apiextensions.k8s.io/v1 CustomResourceDefinition ${plural}.${group}`,
    `spec: {group: ${group}, scope: ${scope}, names: {kind: ${kind}, plural: ${plural}}, versions: [{
      name: v1, served: true, storage: true, subresources: {status: {}},
      schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}}}]}`,
    "annotations: {api-approved.kubernetes.io: unapproved}",
  );
