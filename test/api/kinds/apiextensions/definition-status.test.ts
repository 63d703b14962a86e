import { describe, expect, it } from "vitest";
import {
  awaitsCleanup,
  canHaveObjects,
  markDeletionFinished,
  markDeletionInProgress,
  markedForDeletion,
} from "../../../../api/kinds/apiextensions/definition/deletion.js";
import { planStatus } from "../../../../api/kinds/apiextensions/definition/status.js";
import type { CustomResourceDefinitionNames } from "../../../../api/kinds/schema/api/apiextensions.v1.js";
import type { Fixture } from "../../../support/fixture.js";
import { created, definition, now } from "./definitions.js";

const named = (plural: string, kind: string, rest: Partial<CustomResourceDefinitionNames> = {}): Fixture =>
  created(definition({ names: { plural, kind, ...rest } }));
/** Returns the CRD with the status that it gets when the other CRDs exist. */
function settled(object: Fixture, ...others: Fixture[]): Fixture {
  const status = planStatus(object, () => [object, ...others], now);
  return status ? { ...object, status } : object;
}
const conditions = ({ status }: Fixture): string[] =>
  status.conditions.map(
    ({ type, status: is, reason, message }: Record<string, string>) => `${type}=${is} ${reason}: ${message}`,
  );

const ACCEPTED = "NamesAccepted=True NoConflicts: no conflicts found";
const ESTABLISHED = "Established=True InitialNamesAccepted: the initial names have been accepted";

describe("CRD status", () => {
  const ball = settled(named("balls", "Ball", { shortNames: ["bl"], categories: ["all"] }));

  it("accepts the names and sets Established", () => {
    expect(ball.status.acceptedNames).toEqual({
      plural: "balls",
      singular: "ball",
      kind: "Ball",
      listKind: "BallList",
      shortNames: ["bl"],
      categories: ["all"],
    });
    expect(conditions(ball)).toEqual([ACCEPTED, ESTABLISHED]);
    expect(planStatus(ball, () => [ball], now + 1000)).toBeUndefined();
  });

  it.each([
    [
      "its kind",
      named("bullets", "Ball", { listKind: "Bullets", singular: "bullet" }),
      'KindConflict: "Ball" is already in use',
      "",
    ],
    [
      "short names",
      named("blocks", "Block", { shortNames: ["bl", "bk"] }),
      'ShortNamesConflict: "bl" is already in use',
      "Block",
    ],
  ])("reports a conflict over %s until the name is free", (_, late, reason, kind) => {
    const waiting = settled(late, ball);
    expect(conditions(waiting)).toEqual([
      `NamesAccepted=False ${reason}`,
      "Established=False NotAccepted: not all names are accepted",
    ]);
    expect(waiting.status.acceptedNames.kind).toBe(kind);
    expect(conditions(settled(waiting))).toEqual([ACCEPTED, ESTABLISHED]);
  });

  it("ignores equal names in other groups", () => {
    const other = created(definition({ group: "other.example.com" }));
    expect(conditions(settled(other, ball))).toEqual([ACCEPTED, ESTABLISHED]);
  });

  it.each([
    ["https://example.com/1", "True ApprovedAnnotation: approved in https://example.com/1"],
    ["unapproved, a test", 'False UnapprovedAnnotation: not approved: "unapproved, a test"'],
  ])("reports the api-approved annotation '%s' in a condition", (annotation, text) => {
    const object = created(
      definition({ group: "toys.k8s.io" }, { annotations: { "api-approved.kubernetes.io": annotation } }),
    );
    expect(conditions(settled(object))).toEqual([
      ACCEPTED,
      ESTABLISHED,
      `KubernetesAPIApprovalPolicyConformant=${text}`,
    ]);
  });

  it("reports NonStructuralSchema until the violation is fixed", () => {
    const old = created(definition({ preserveUnknownFields: true }));
    const settledDefinition = settled(old);
    expect(conditions(settledDefinition)[2]).toBe(
      "NonStructuralSchema=True Violations: spec.preserveUnknownFields: Invalid value: true: must be false",
    );
    expect(
      conditions(settled({ ...settledDefinition, spec: { ...settledDefinition.spec, preserveUnknownFields: false } })),
    ).toEqual([ACCEPTED, ESTABLISHED]);
  });
});

describe("CRD deletion", () => {
  const terminating = (object: Fixture | undefined): string | undefined => object && conditions(object).at(-1);
  const ball = settled(named("balls", "Ball"));
  const marked = markedForDeletion(ball, now) as Fixture;

  it("adds the cleanup finalizer and the Terminating condition", () => {
    expect(marked.metadata).toMatchObject({
      deletionTimestamp: "2026-01-01T00:00:00Z",
      finalizers: ["customresourcecleanup.apiextensions.k8s.io"],
    });
    expect(terminating(marked)).toBe(
      "Terminating=True InstanceDeletionPending: CustomResourceDefinition marked for deletion; CustomResource deletion will begin soon",
    );
    expect([
      awaitsCleanup(ball),
      awaitsCleanup(marked),
      canHaveObjects(marked),
      markedForDeletion(marked, now),
    ]).toEqual([false, true, true, undefined]);
    const begun = markDeletionInProgress(marked, now) as Fixture;
    expect(terminating(begun)).toBe(
      "Terminating=True InstanceDeletionInProgress: CustomResource deletion is in progress",
    );
    expect(markDeletionInProgress(begun, now)).toBeUndefined();
  });

  it.each([
    ["all custom resources are deleted", marked, "InstanceDeletionCompleted: removed all instances"],
    [
      "the CRD was never established",
      markedForDeletion(named("balls", "Ball"), now) as Fixture,
      "NeverEstablished: resource was never established",
    ],
  ])("removes the finalizer when %s", (_, object, text) => {
    const done = markDeletionFinished(object, now);
    expect(done.metadata.finalizers).toEqual([]);
    expect(terminating(done)).toBe(`Terminating=False ${text}`);
  });
});
