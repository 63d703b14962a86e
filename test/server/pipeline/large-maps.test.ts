import { describe, expect, it } from "vitest";
import { create } from "../../../server/pipeline/verbs/create.js";
import { createPipeline } from "./test-pipeline.js";

/** Keys that JavaScript objects treat specially, in byte order. */
const ODD = ["0", "10", "9", "Ab", "__proto__", "a.b", "constructor"];
const KEYS = [...ODD, ...Array.from({ length: 5000 }, (_, i) => `k${10_000 + i}`), "toJSON"];

const textOf = (value: string, keys = KEYS): string => `{${keys.map((key) => `"${key}":${value}`).join(",")}}`;
const entries = (value: string, keys = KEYS): Record<string, string> => JSON.parse(textOf(JSON.stringify(value), keys));
const fields = (keys: readonly string[]): string => keys.map((key) => `"f:${key}":{}`).join(",");

describe("pipeline: maps with thousands of keys", () => {
  it.each([
    ["ConfigMap data", "configmaps", { data: entries("<") }, '"\\u003c"'],
    ["Secret data", "secrets", { data: entries("QQ==") }, '"QQ=="'],
    ["Secret stringData", "secrets", { stringData: entries("A") }, '"QQ=="'],
  ])("stores all keys of %s in order, with their managedFields", async (_name, resource, given, value) => {
    const { services, ctx, target } = await createPipeline();
    const answer = await create(services, ctx(), target(`${resource}/a`), { metadata: { name: "a" }, ...given });
    const stored = answer.entry?.bytes.toString();
    expect(stored).toContain(`"data":${textOf(value)}`);
    expect(stored).toContain(`"f:data":{".":{},${fields(KEYS)}}`);
  });

  it("supports patch and apply by different managers", async () => {
    const pipeline = await createPipeline();
    await pipeline.create("configmaps/a", { data: entries("v", KEYS.slice(5)) }, { fieldManager: "first" });
    await pipeline.patch("configmaps/a", { data: { ...entries("w", ODD), k10000: null } }, undefined, {
      fieldManager: "second",
    });
    const applied = {
      apiVersion: "v1",
      kind: "ConfigMap",
      metadata: { name: "a" },
      data: entries("v", KEYS.slice(ODD.length + 1)),
    };
    const { data, metadata } = await pipeline.patch("configmaps/a", applied, "application/apply-patch+yaml", {
      fieldManager: "third",
    });
    expect(Object.entries(data ?? {})).toEqual(Object.entries({ ...entries("w", ODD), ...applied.data }));
    expect(metadata.managedFields?.map(({ manager }) => manager)).toEqual(["third", "first", "second"]);
  });
});
