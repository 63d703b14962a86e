import { describe, expect, it } from "vitest";
import { divideIntoApplications } from "../../../testing/check/applications/divide.js";
import type { RenderedUnit } from "../../../testing/check/types.js";
import { claim, deployment, manifest, secretVariable } from "../../diagnosis/support.js";
import {
  application,
  crd,
  fluxKustomization,
  helmRelease,
  inNamespace,
  ofApplication,
  ofKustomization,
  ofRelease,
} from "./gitops.js";
import { revision, upgraded } from "./records.js";

const map = (name: string, value = "1") => manifest("v1", "ConfigMap", name, { data: { value } });
const secret = (token: string) => manifest("v1", "Secret", "token", { stringData: { token } });
const reader = deployment(secretVariable("token", "token"));
const namespace = manifest("v1", "Namespace", "tea");

function divide(before: readonly object[], after: readonly object[], rest: Partial<RenderedUnit> = {}) {
  const unit = { ...upgraded([]), old: revision(...before), current: revision(...after), ...rest };
  return divideIntoApplications(unit, { against: "main" });
}

/** Names the applications of each cluster. */
const listClusters = (...args: Parameters<typeof divide>) =>
  divide(...args)
    .filter(({ isUnchanged }) => !isUnchanged)
    .map(
      ({ owners }) =>
        owners
          ?.map(({ name }) => name)
          .sort()
          .join("+") ?? "all",
    );

describe("the applications that get a cluster", () => {
  const b = ofRelease("b", map("b"));
  const tea = ofRelease("b", manifest("example.com/v1", "Tea", "green"));
  const inTea = ofRelease("b", inNamespace(map("b"), "tea"));
  const mounting = ofRelease(
    "b",
    deployment({}, { volumes: [{ name: "data", persistentVolumeClaim: { claimName: "data" } }] }),
  );
  it.each([
    ["nothing has changed", [...ofRelease("a", map("a")), ...b], [...b, ...ofRelease("a", map("a"))], []],
    ["nothing without an owner has changed", [map("a"), map("b")], [map("b"), map("a")], []],
    ["an object without an owner has changed", [map("a")], [map("a", "2")], ["all"]],
    ["an object has changed", [...ofRelease("a", map("a")), ...b], [...ofRelease("a", map("a", "2")), ...b], ["a"]],
    ["one has appeared", b, [...ofApplication("a", map("a")), ...b], ["a"]],
    ["one has vanished", [...ofKustomization("a", map("a")), ...b], b, ["a"]],
    ["a definition has changed", [...b, helmRelease("b")], [...b, helmRelease("b", { releaseName: "c" })], ["b", ""]],
    [
      "an object has moved",
      [...ofRelease("a", map("a"), map("c")), ...b],
      [...ofRelease("a", map("a")), ...ofRelease("b", map("b"), map("c"))],
      ["a+b"],
    ],
    ["another's Namespace is deleted", [...ofRelease("a", namespace), ...inTea], inTea, ["a+b"]],
    ["an unused Namespace is deleted", [...ofRelease("a", namespace), ...b], b, ["a"]],
    ["another's CRD is deleted", [...ofRelease("a", crd), ...tea], tea, ["a+b"]],
    [
      "another's Secret has changed",
      [...ofRelease("a", secret("1")), ...ofRelease("b", reader)],
      [...ofRelease("a", secret("2")), ...ofRelease("b", reader)],
      ["a+b"],
    ],
    [
      "they share a claim",
      [...ofRelease("a", claim(), map("a")), ...mounting],
      [...ofRelease("a", claim()), ...mounting],
      ["a+b"],
    ],
  ])("are the right ones if %s", (_, before, after, expected) => {
    expect(listClusters(before, after)).toEqual(expected);
  });

  it("are all of them with --all", () => {
    expect(listClusters(b, b, { isRequired: true })).toEqual(["b"]);
  });

  it("get what they need from the others, in both revisions", () => {
    const lender = ofKustomization("a", secret("1"), map("a"));
    const [{ old, current }] = divide([...b, ...lender], [...ofRelease("b", reader), ...lender]);
    expect(old?.objects.map(({ object }) => object.kind)).toEqual(["Secret", "ConfigMap"]);
    expect(current?.objects.map(({ object }) => object.kind)).toEqual(["Secret", "Deployment"]);
  });

  it("say that deletion is assumed without a definition", () => {
    const [unit] = divide(ofRelease("b", map("b"), claim()), b);
    expect(unit.remark).toBe("the input lacks HelmRelease default/b, so mockube assumes that it prunes");
  });
});

describe("a change that the input does not show", () => {
  const source = (tag: string) =>
    manifest("source.toolkit.fluxcd.io/v1", "OCIRepository", "a", { spec: { ref: { tag } } });
  const referring = helmRelease("a", { chartRef: { kind: "OCIRepository", name: "a" } });
  const own = ofRelease("a", map("a"));
  const parent = (...objects: ReturnType<typeof map>[]) => [
    ...ofKustomization("all", map("all"), ...objects),
    fluxKustomization("all", { prune: false }),
  ];
  const destined = (destination: object) => [
    { ...application("a"), spec: { destination } },
    ...ofApplication("a", map("a")),
  ];
  it.each([
    [
      "a changed HelmRelease",
      [helmRelease("a")],
      [helmRelease("a", { values: { a: 1 } })],
      /^HelmRelease default.a has changed/,
    ],
    [
      "a changed source of one",
      [referring, source("1")],
      [referring, source("2")],
      /^HelmRelease default.a has changed/,
    ],
    ["a removed Application", [application("a"), map("a")], [map("a")], /^Application a is removed/],
    [
      "objects in only one revision",
      [helmRelease("a"), ...own],
      [helmRelease("a")],
      /only the old one has its objects/,
    ],
    [
      "two versions of an object",
      own,
      [...own, ...ofRelease("b", map("a", "2"))],
      /^the new revision has two different versions of configmap.a/,
    ],
    [
      "another cluster of Flux",
      [helmRelease("a"), ...own],
      [helmRelease("a", { kubeConfig: { secretRef: { name: "b" } } }), ...own],
      /another cluster/,
    ],
    ["another cluster of Argo CD", destined({ name: "a" }), destined({ name: "b" }), /another cluster/],
  ])("gets no verdict for %s", (_, before, after, expected) => {
    const reasons = divide(before, after).flatMap(({ reason, reservation }) => reason ?? reservation ?? []);
    expect(reasons).toEqual([expect.stringMatching(expected)]);
  });

  it.each([
    ["an unchanged HelmRelease", [helmRelease("a"), map("a")], [helmRelease("a"), map("a", "2")]],
    ["a new one", [map("a")], [helmRelease("a"), map("a")]],
    ["a changed one with its objects", [helmRelease("a"), ...own], [helmRelease("a", { values: { a: 1 } }), ...own]],
    ["a removed one that its owner keeps", parent(helmRelease("a") as never), parent()],
    ["an object that two owners have alike", own, [...own, ...ofRelease("b", map("a"))]],
    [
      "another name for the same cluster",
      destined({ name: "in-cluster" }),
      destined({ server: "https://kubernetes.default.svc" }),
    ],
  ])("does not keep %s from a verdict", (_, before, after) => {
    expect(divide(before, after).flatMap(({ reason, reservation }) => reason ?? reservation ?? [])).toEqual([]);
  });
});
