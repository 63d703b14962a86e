import { describe, expect, it } from "vitest";
import {
  awaitsCleanup,
  hasObjects,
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
/** With the status that it gets beside others. */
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

describe("the status of a definition", () => {
  const ball = settled(named("balls", "Ball", { shortNames: ["bl"], categories: ["all"] }));

  it("has the names, and says that the kind is served", () => {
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
  ])("tells who came too late for %s, until it is free", (_, late, reason, kind) => {
    const waiting = settled(late, ball);
    expect(conditions(waiting)).toEqual([
      `NamesAccepted=False ${reason}`,
      "Established=False NotAccepted: not all names are accepted",
    ]);
    expect(waiting.status.acceptedNames.kind).toBe(kind);
    expect(conditions(settled(waiting))).toEqual([ACCEPTED, ESTABLISHED]);
  });

  it("does not look at other groups", () => {
    const other = created(definition({ group: "other.example.com" }));
    expect(conditions(settled(other, ball))).toEqual([ACCEPTED, ESTABLISHED]);
  });

  it.each([
    ["https://example.com/1", "True ApprovedAnnotation: approved in https://example.com/1"],
    ["unapproved, a test", 'False UnapprovedAnnotation: not approved: "unapproved, a test"'],
  ])("says whether an API of the community is approved: %s", (annotation, text) => {
    const object = created(
      definition({ group: "toys.k8s.io" }, { annotations: { "api-approved.kubernetes.io": annotation } }),
    );
    expect(conditions(settled(object))).toEqual([
      ACCEPTED,
      ESTABLISHED,
      `KubernetesAPIApprovalPolicyConformant=${text}`,
    ]);
  });

  it("names what an old schema lacks, until it is put right", () => {
    const old = created(definition({ preserveUnknownFields: true }));
    const told = settled(old);
    expect(conditions(told)[2]).toBe(
      "NonStructuralSchema=True Violations: spec.preserveUnknownFields: Invalid value: true: must be false",
    );
    expect(conditions(settled({ ...told, spec: { ...told.spec, preserveUnknownFields: false } }))).toEqual([
      ACCEPTED,
      ESTABLISHED,
    ]);
  });
});

describe("the end of a definition", () => {
  const terminating = (object: Fixture | undefined): string | undefined => object && conditions(object).at(-1);
  const ball = settled(named("balls", "Ball"));
  const marked = markedForDeletion(ball, now) as Fixture;

  it("waits for its objects", () => {
    expect(marked.metadata).toMatchObject({
      deletionTimestamp: "2026-01-01T00:00:00Z",
      finalizers: ["customresourcecleanup.apiextensions.k8s.io"],
    });
    expect(terminating(marked)).toBe(
      "Terminating=True InstanceDeletionPending: CustomResourceDefinition marked for deletion; CustomResource deletion will begin soon",
    );
    expect([awaitsCleanup(ball), awaitsCleanup(marked), hasObjects(marked), markedForDeletion(marked, now)]).toEqual([
      false,
      true,
      true,
      undefined,
    ]);
    const begun = markDeletionInProgress(marked, now) as Fixture;
    expect(terminating(begun)).toBe(
      "Terminating=True InstanceDeletionInProgress: CustomResource deletion is in progress",
    );
    expect(markDeletionInProgress(begun, now)).toBeUndefined();
  });

  it.each([
    ["its objects are gone", marked, "InstanceDeletionCompleted: removed all instances"],
    [
      "it never had any",
      markedForDeletion(named("balls", "Ball"), now) as Fixture,
      "NeverEstablished: resource was never established",
    ],
  ])("comes when %s", (_, object, text) => {
    const done = markDeletionFinished(object, now);
    expect(done.metadata.finalizers).toEqual([]);
    expect(terminating(done)).toBe(`Terminating=False ${text}`);
  });
});
