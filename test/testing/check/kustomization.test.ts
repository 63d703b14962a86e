import { expect, it } from "vitest";
import { listPaths } from "../../../testing/check/kustomization.js";

it.each([
  ["the field of a label", { labels: [{ pairs: { path: "/a" }, fields: [{ path: "/spec/labels" }] }] }, []],
  ["the field of a transformer", { apiVersion: "builtin", fieldSpecs: [{ path: "/metadata/labels" }] }, []],
  ["an annotation", { commonAnnotations: { resources: "https://example.com" } }, []],
  ["a generator's label", { configMapGenerator: [{ files: ["k=a"], options: { labels: { env: "b" } } }] }, ["a"]],
  ["a patch", { patches: [{ path: "/patch.yaml" }], replacements: [{ path: "b.yaml" }] }, ["/patch.yaml", "b.yaml"]],
])("lists only the files of a kustomization with %s", (_, content, files) => {
  expect(listPaths(content).map(([, name]) => name)).toEqual(files);
});
