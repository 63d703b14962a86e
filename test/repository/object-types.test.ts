/** `npm run typecheck` checks the `expectTypeOf` assertions. */
import { describe, expect, expectTypeOf, it } from "vitest";
import type { statefulSet } from "../../api/kinds/apps/statefulset/index.js";
import type { ApiObject } from "../../api/kinds/object.js";
import { PODS, type Pod, type StatefulSet } from "../../client/api.js";
import type { Informers } from "../../client/index.js";
import type * as library from "../../cluster/index.js";
import { isWriteOf } from "../../server/pipeline/admission/request.js";
import type { AdmissionAttributes } from "../../server/pipeline/contracts/admission.js";
import { projectFiles, read } from "./files.js";

describe("object types", () => {
  it("gives validators, admission plugins and controllers the generated types", () => {
    expectTypeOf<keyof ApiObject>().toEqualTypeOf<"apiVersion" | "kind" | "metadata">();
    expectTypeOf<Parameters<NonNullable<typeof statefulSet.validate>>[0]>().toEqualTypeOf<StatefulSet>();
    expectTypeOf((a: AdmissionAttributes) => isWriteOf(a, PODS) && a.object.spec).returns.toEqualTypeOf<
      Pod["spec"] | false
    >();
    expectTypeOf((informers: Informers) => informers.informer(PODS).list()[0]).returns.toEqualTypeOf<Pod>();
  });

  it("lets the library's users read any field", () => {
    const ref: library.ResourceRef = { group: "example.com", version: "v1", resource: "widgets" };
    expectTypeOf(({ informers }: library.Cluster) => informers.informer(ref).list()[0].colour).returns.toBeAny();
    expectTypeOf(
      async (client: library.Client) => (await client.resource(ref).get("", "a")).colour,
    ).returns.resolves.toBeAny();
    expectTypeOf(
      async (client: library.ResourceClient) => (await client.getScale("", "a")).spec,
    ).returns.resolves.toBeAny();
  });

  it("uses the permissive KubeObject only in the library's public types", () => {
    const sources = projectFiles().filter((file) => /\.tsx?$/.test(file) && !/^(test|examples|scripts)\//.test(file));
    expect(sources.filter((file) => /\bKubeObject\b/.test(read(file))).sort()).toEqual([
      "api/kinds/object.ts",
      "cluster/index.ts",
      "cluster/methods/clients/public-client.ts",
      "server/faults/writes.ts",
    ]);
  });
});
