import { describe, expect, it } from "vitest";
import { listNodeNeeds, planNodePools } from "../../../testing/check/nodes.js";
import { deployment, manifest } from "../../diagnosis/support.js";
import { revision } from "./records.js";

const onDisk = { nodeSelectorTerms: [{ matchExpressions: [{ key: "disk", operator: "In", values: ["ssd"] }] }] };
const apart = { podAntiAffinity: { requiredDuringSchedulingIgnoredDuringExecution: [{ topologyKey: "zone" }] } };
const selecting = (nodeSelector: object) => deployment({}, { nodeSelector });

describe("the nodes of a path's cluster", () => {
  it.each<[string, object, string[]]>([
    ["an ordinary workload", deployment(), []],
    ["a label of every node", selecting({ "kubernetes.io/os": "linux" }), []],
    ["a node selector", selecting({ pool: "a" }), ["with the label pool=a"]],
    [
      "a device",
      deployment({ resources: { limits: { "example.com/gpu": 1 } } }),
      ["with the resource example.com/gpu"],
    ],
    ["replicas that avoid each other", deployment({}, { affinity: apart }, 5), ["for each of 5 replicas"]],
    [
      "a volume's affinity",
      manifest("v1", "PersistentVolume", "a", { spec: { nodeAffinity: { required: onDisk } } }),
      ["with the label disk=ssd"],
    ],
    ["a field of the wrong type", deployment({}, { containers: "main", nodeSelector: { pool: "a" } }), []],
    ["a pod without containers", deployment({}, { containers: undefined }), []],
    ["a CronJob without a spec", manifest("batch/v1", "CronJob", "a"), []],
    ["a volume without a spec", manifest("v1", "PersistentVolume", "a"), []],
    ["another project's Deployment", { ...selecting({ pool: "a" }), apiVersion: "example.com/v1" }, []],
  ])("lists the needs of %s", (_, object, expected) => {
    expect(listNodeNeeds(revision(object).objects).map(({ name }) => name)).toEqual(expected);
  });

  it("shares a pool between labels that do not conflict", () => {
    const { objects } = revision(selecting({ pool: "a" }), selecting({ disk: "ssd" }), selecting({ pool: "b" }));
    expect(planNodePools(objects).map(({ labels }) => labels)).toEqual([
      undefined,
      { pool: "a", disk: "ssd" },
      { pool: "b" },
    ]);
  });

  it("has a node that a pod names, and at most 20 in a pool", () => {
    const { objects } = revision(deployment({}, { nodeName: "attic" }), deployment({}, { affinity: apart }, 50));
    expect(planNodePools(objects)).toMatchObject([{ count: 20 }, { nodeName: "attic" }]);
  });
});
