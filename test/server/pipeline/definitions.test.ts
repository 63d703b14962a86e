import { describe, expect, it } from "vitest";
import type { KubeObject } from "../../../api/kinds/object.js";
import { createPipeline, rejectionStatus, type TestPipeline } from "./test-pipeline.js";

const schema = (longest: number) => ({
  type: "object",
  properties: {
    spec: {
      type: "object",
      properties: {
        stops: { type: "array", maxItems: 50, items: { type: "string", maxLength: 20 } },
        colour: { type: "string", default: "red" },
      },
      "x-kubernetes-validations": [
        { rule: `!has(self.stops) || size(self.stops) <= ${longest}`, message: "too many stops" },
        { rule: "self.colour == oldSelf.colour", message: "a line keeps its colour" },
      ],
    },
  },
});

const definition = (longest = 3) => ({
  spec: {
    group: "traffic.example.com",
    names: { plural: "lines", kind: "Line" },
    scope: "Namespaced",
    versions: [{ name: "v1", served: true, storage: true, schema: { openAPIV3Schema: schema(longest) } }],
  },
});

const PATH = "customresourcedefinitions/lines.traffic.example.com";

/** Sets NamesAccepted and any further conditions on the CRD, as its controller would. */
const accept = (pipeline: TestPipeline, ...types: string[]): Promise<KubeObject> => {
  const conditions = ["NamesAccepted", ...types].map((type) => ({
    type,
    status: "True",
    lastTransitionTime: "2026-01-01T00:00:00Z",
    reason: "Test",
    message: "",
  }));
  return pipeline.patch(`${PATH}/status`, { status: { acceptedNames: definition().spec.names, conditions } });
};

describe("CRD registration", () => {
  it("serves the kind as soon as its names are accepted", async () => {
    const pipeline = await createPipeline();
    await pipeline.create(PATH, definition());
    const found = () => pipeline.services.kinds.find("traffic.example.com", "v1", "lines");
    expect(found()).toBeUndefined();
    await accept(pipeline);
    expect(found()?.kind).toBe("Line");
    expect((await pipeline.create("lines/u1", { spec: { stops: ["a"] } })).spec).toEqual({
      stops: ["a"],
      colour: "red",
    });
  });

  it("rebuilds the kind when the schema changes, but not for a label", async () => {
    const pipeline = await createPipeline();
    await pipeline.create(PATH, definition());
    await accept(pipeline);
    const before = pipeline.services.kinds.find("traffic.example.com", "v1", "lines");
    await pipeline.patch(PATH, { metadata: { labels: { a: "b" } } });
    expect(pipeline.services.kinds.find("traffic.example.com", "v1", "lines")).toBe(before);
    await pipeline.patch(PATH, definition(1));
    expect(pipeline.services.kinds.find("traffic.example.com", "v1", "lines")).not.toBe(before);
  });

  it("rejects creates but allows updates while the CRD is terminating", async () => {
    const pipeline = await createPipeline();
    await pipeline.create(PATH, definition());
    await accept(pipeline);
    await pipeline.create("lines/u1", {});
    await pipeline.remove(PATH);
    expect(await rejectionStatus(pipeline.create("lines/u2", {}))).toMatchObject({
      code: 403,
      message:
        'lines.traffic.example.com "u2" is forbidden: create not allowed while custom resource definition is terminating',
    });
    expect((await pipeline.patch("lines/u1", { metadata: { labels: { a: "b" } } })).metadata.labels).toEqual({
      a: "b",
    });
  });
});

describe("CRD validation rules", () => {
  it("rejects invalid objects and transitions", async () => {
    const pipeline = await createPipeline();
    await pipeline.create(PATH, definition(1));
    await accept(pipeline);
    expect(await rejectionStatus(pipeline.create("lines/u1", { spec: { stops: ["a", "b"] } }))).toMatchObject({
      code: 422,
      message: 'Line.traffic.example.com "u1" is invalid: spec: Invalid value: too many stops',
    });
    await pipeline.create("lines/u1", { spec: { stops: ["a"] } });
    expect((await rejectionStatus(pipeline.patch("lines/u1", { spec: { colour: "blue" } }))).message).toBe(
      'Line.traffic.example.com "u1" is invalid: spec: Invalid value: a line keeps its colour',
    );
  });

  it("only warns about unchanged invalid values (ratcheting)", async () => {
    const pipeline = await createPipeline();
    await pipeline.create(PATH, definition(3));
    await accept(pipeline);
    await pipeline.create("lines/u1", { spec: { stops: ["a", "b", "c"] } });
    await pipeline.patch(PATH, definition(1));
    pipeline.warnings.length = 0;
    await pipeline.patch("lines/u1", { metadata: { labels: { a: "b" } } });
    expect(pipeline.warnings).toEqual(["spec: Invalid value: too many stops"]);
  });
});
