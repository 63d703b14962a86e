import { describe, expect, it } from "vitest";
import { type SharedNode, shareNodes } from "../../../kubelet/sharing/plan.js";

const nodes = (holders: Readonly<Record<string, string | undefined>>): SharedNode[] =>
  Object.entries(holders).map(([name, holder]) => ({ name, holder }));

describe("the nodes of a cluster", () => {
  it("go to the only process", () => {
    expect(shareNodes(nodes({ a: undefined, b: undefined }), ["x"], "x")).toEqual({ take: ["a", "b"], pass: [] });
  });
  it("are taken by each process in part, and no node twice", () => {
    const free = nodes({ a: undefined, b: undefined, c: undefined, d: undefined, e: undefined });
    const [x, y] = ["x", "y"].map((me) => shareNodes(free, ["x", "y"], me).take);
    expect([x.length, y.length]).toEqual([3, 2]);
    expect([...x, ...y].sort()).toEqual(["a", "b", "c", "d", "e"]);
  });
  it("move to a process that has just begun, but only as many as it lacks", () => {
    const held = nodes({ a: "x", b: "x", c: "x", d: "x", e: "x" });
    expect(shareNodes(held, ["x", "y"], "x")).toEqual({
      take: [],
      pass: [
        { node: "d", to: "y" },
        { node: "e", to: "y" },
      ],
    });
    expect(shareNodes(held, ["x", "y"], "y")).toEqual({ take: [], pass: [] });
  });
  it("stay where they are when that is even enough", () => {
    const held = nodes({ a: "y", b: "y", c: "x" });
    for (const me of ["x", "y"]) expect(shareNodes(held, ["x", "y"], me)).toEqual({ take: [], pass: [] });
  });
  it("of a process that has ended are shared by the others", () => {
    const left = nodes({ a: "x", b: "x", c: "y", d: undefined, e: undefined, f: undefined });
    expect(shareNodes(left, ["x", "y"], "x").take).toHaveLength(1);
    expect(shareNodes(left, ["x", "y"], "y").take).toHaveLength(2);
  });
  it("stay with a holder that is no such process", () => {
    expect(shareNodes(nodes({ a: "kubelet", b: undefined }), ["x"], "x")).toEqual({ take: ["b"], pass: [] });
  });
});
