/** Builds the input of the judge without a cluster. */
import path from "node:path";
import { KINDS } from "../../../api/kinds/registry.js";
import type { CheckedUnit, Policy } from "../../../testing/check/judge.js";
import type { ObservedFinding, Step, StepOutcome, StepRecord } from "../../../testing/check/record.js";
import type { FileFinding, RenderedRevision } from "../../../testing/check/types.js";
import { deployment } from "../../diagnosis/support.js";

export const POLICY: Policy = {
  against: "main",
  failsOn: () => false,
  valuesFiles: [],
  helmFlags: [],
  kinds: KINDS,
  allowances: [],
};

export const revision = (...objects: readonly object[]): RenderedRevision => ({
  namespace: "default",
  objects: objects.map((object) => ({ object: object as RenderedRevision["objects"][0]["object"], file: "app.yaml" })),
});

export function seen(
  severity: FileFinding["severity"],
  code: string,
  facts: Partial<ObservedFinding> = {},
): ObservedFinding {
  const object = { kind: "Deployment", namespace: "default", name: "shop" };
  const finding = { severity, code, object, field: "", message: "the cause", fix: "", file: "app.yaml" };
  return { finding, key: code, ...facts };
}

export const outcome = (
  observations: readonly ObservedFinding[] = [],
  rest: Partial<StepOutcome> = {},
): StepOutcome => ({
  observations,
  refusals: [],
  unmetNeeds: [],
  workloads: 1,
  ...rest,
});

export const step = (type: Step["type"], ...args: Parameters<typeof outcome>): StepRecord => ({
  step: type === "self-upgrade" ? { type, version: "1.0.1" } : { type },
  ...outcome(...args),
});

export const upgraded = (steps: readonly StepRecord[], baseline = outcome()): CheckedUnit => ({
  type: "manifests",
  path: "app",
  absolutePath: path.resolve("/repository/app"),
  findings: [],
  needs: [],
  notChecked: [],
  current: revision(deployment()),
  old: revision(deployment()),
  rehearsal: { baseline, steps, withoutSchema: [] },
});
