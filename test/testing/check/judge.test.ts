import { describe, expect, it } from "vitest";
import { type CheckedUnit, judge as judgeAll, type Policy } from "../../../testing/check/judge.js";
import type { ObservedFinding, PathReport } from "../../../testing/check/record.js";
import { deployment, manifest } from "../../diagnosis/support.js";
import { outcome, POLICY, revision, seen, step, upgraded } from "./records.js";

const judge = (unit: CheckedUnit, policy: Policy): PathReport => judgeAll([unit], policy)[0];

const summarize = ({ verdict, findings }: PathReport): string =>
  [verdict, ...findings.map(({ severity, code }) => `${severity} ${code}`)].join(", ");

const secret = { kind: "Secret", namespace: "default", name: "db" };
const crash = seen("error", "NotReady");
const refusedUpdate = seen("note", "RefusedUpdate", { refusedFields: ["spec.selector"] });
const helmError = seen("error", "HelmReleaseFailed", { key: "helm" });

describe("the judge", () => {
  it("names no installation if there was nothing to check", () => {
    const unit = { ...upgraded([step("upgrade")]), current: revision(manifest("v1", "Namespace", "shop")) };
    expect(judge(unit, POLICY)).toMatchObject({ verdict: "none", steps: [] });
  });

  it.each<[string, ObservedFinding[], string]>([
    ["nothing", [], "passed"],
    ["an error", [crash], "failed, error NotReady"],
    ["an ordinary warning", [seen("warning", "NoPodDNSNames")], "passed, warning NoPodDNSNames"],
    ["a warning about data", [seen("warning", "HiddenData")], "failed, error HiddenData"],
    ["a note about data", [seen("note", "HiddenData")], "passed, note HiddenData"],
    ["an error of a stand-in", [{ ...crash, isOfStandIn: true }], "passed"],
    ["a changed password", [seen("warning", "StaleSecret", { subject: secret })], "failed, error StaleSecret"],
    ["an invented password", [seen("warning", "StaleSecret", { subject: secret, isSubjectInvented: true })], "passed"],
    ["a missing port", [seen("warning", "UnknownIngressBackend")], "failed, error UnknownIngressBackend"],
    [
      "a missing Service",
      [seen("warning", "UnknownIngressBackend", { subject: { kind: "Service", name: "a" } })],
      "passed",
    ],
    ["a test that cannot run", [seen("warning", "HelmTestNotRun")], "passed"],
  ])("judges %s after the upgrade", (_, observations, expected) => {
    expect(summarize(judge(upgraded([step("upgrade", observations)]), POLICY))).toBe(expected);
  });

  it.each<[string, ObservedFinding, ObservedFinding, string]>([
    ["the same error", crash, crash, "passed, warning NotReady"],
    ["another error in the same words", { ...crash, key: "other" }, crash, "failed, error NotReady"],
    ["only a warning", seen("warning", "NotReady"), crash, "failed, error NotReady"],
    [
      "the same raised warning",
      seen("warning", "UnmountedClaim"),
      seen("warning", "UnmountedClaim"),
      "passed, warning UnmountedClaim",
    ],
    [
      "a changed password too",
      seen("warning", "StaleSecret"),
      seen("warning", "StaleSecret"),
      "failed, error StaleSecret",
    ],
  ])("judges an error if the old revision had %s", (_, before, after, expected) => {
    expect(summarize(judge(upgraded([step("upgrade", [after])], outcome([before])), POLICY))).toBe(expected);
  });

  it.each<[string, ObservedFinding[], string]>([
    ["nothing else", [], "failed, error HelmReleaseFailed"],
    ["the cluster's record of it", [seen("error", "HelmReleaseFailed")], "failed, error HelmReleaseFailed"],
    ["the refused update", [refusedUpdate, seen("error", "HelmReleaseFailed")], "failed, error RefusedUpdate"],
    [
      "the refused update and its effect",
      [refusedUpdate, seen("warning", "MisspeltSelector")],
      "failed, error RefusedUpdate",
    ],
  ])("reports one cause for an error of Helm and %s", (_, observations, expected) => {
    const report = judge(upgraded([step("upgrade", observations, { refusals: [helmError] })]), POLICY);
    expect(summarize(report)).toBe(expected);
    expect(report.steps).toEqual(["installed main", "upgraded (failed)"]);
  });

  it.each([
    ["upgrade", /mockube.dev\/replace/],
    ["self-upgrade", /a value that stays the same/],
  ] as const)("advises on an update that is refused at the step %s", (type, advice) => {
    const [{ message, fix }] = judge(upgraded([step(type, [refusedUpdate])]), POLICY).findings;
    expect(message).toMatch(/^the API server refused an update of spec.selector$/m);
    expect(message + fix).toMatch(advice);
  });

  it("reports a problem once, with the step at which it became an error", () => {
    const steps = [step("upgrade", [seen("warning", "NotReady")]), step("restart", [crash]), step("test", [crash])];
    expect(judge(upgraded(steps), POLICY).findings).toMatchObject([
      { severity: "error", message: 'the cause\nthis appeared at the step "restarted the pods"' },
    ]);
  });

  it("fails on a warning on request", () => {
    const unit = upgraded([step("upgrade", [seen("warning", "NoPodDNSNames")])]);
    expect(judge(unit, { ...POLICY, failsOn: (code) => code === "NoPodDNSNames" }).verdict).toBe("failed");
  });

  it.each([
    ["a Secret that is made elsewhere", "Secret", [], "passed"],
    [
      "a Secret that the change has removed",
      "Secret",
      [manifest("v1", "Secret", "db")],
      "failed, error UndefinedObject",
    ],
    ["a claim that is made elsewhere", "PersistentVolumeClaim", [], "passed, warning UndefinedObject"],
  ])("judges the need for %s", (_, kind, removed, expected) => {
    const need = { ...secret, kind, file: "app.yaml", user: crash.finding.object };
    const unit = {
      ...upgraded([step("upgrade", [], { unmetNeeds: [need] })]),
      old: revision(deployment(), ...removed),
    };
    expect(summarize(judge(unit, POLICY))).toBe(expected);
  });

  it.each<[string, CheckedUnit, RegExp]>([
    ["the old revision is refused", upgraded([], outcome([], { refusals: [helmError] })), /^main does not install/],
    [
      "a webhook is outside",
      upgraded([step("upgrade", [crash], { unreachableWebhook: "a.test" })]),
      /"a.test" is outside/,
    ],
    [
      "there are only Namespaces",
      { ...upgraded([step("upgrade")]), current: revision(manifest("v1", "Namespace", "shop")) },
      /nothing to check, because it has only Namespaces\./,
    ],
    ["there are no objects", { ...upgraded([]), current: revision(), rehearsal: undefined }, /nothing to check/],
  ])("gives no verdict if %s", (_, unit, reason) => {
    expect(judge(unit, POLICY)).toMatchObject({ verdict: "none", reason: expect.stringMatching(reason) });
  });
});
