import { describe, expect, it } from "vitest";
import { manualClock } from "../../../client/clock/clock.js";
import { createJournal, type DecisionStatement, MAX_STATEMENTS } from "../../../client/explanations/journal.js";
import type { NamedObject } from "../../../client/explanations/phrase.js";
import { say, verbatim } from "../../../client/explanations/phrase.js";

const pod = (name: string): NamedObject => ({ kind: "Pod", namespace: "default", name });
const held = (name: string, because = "web-0 is not Ready"): DecisionStatement => ({
  about: pod(name),
  state: say`is not created`,
  because: verbatim(because),
});

describe("the decision journal", () => {
  it("keeps the latest statements, with the time when each first applied", () => {
    const clock = manualClock(0);
    const journal = createJournal(clock);
    const notes = journal.createNotes("statefulset-controller", "StatefulSet");
    notes.record("default/web", [held("web-1")]);
    clock.advance(5_000);
    notes.record("default/web", [held("web-1"), held("web-2")]);
    const reconciledObject = { kind: "StatefulSet", namespace: "default", name: "web" };
    expect(journal.decisionsAbout(reconciledObject)).toEqual([
      { ...held("web-1"), by: "statefulset-controller", reconciledObject, since: 0 },
      { ...held("web-2"), by: "statefulset-controller", reconciledObject, since: 5_000 },
    ]);
    expect(journal.decisionsAbout(pod("web-2"))).toMatchObject([{ since: 5_000 }]);
    clock.advance(1_000);
    notes.record("default/web", [held("web-1", "web-0 is terminating")]);
    expect(journal.decisionsAbout(reconciledObject)).toMatchObject([
      { because: verbatim("web-0 is terminating"), since: 6_000 },
    ]);
    notes.record("default/web");
    expect([...journal.decisionsAbout(reconciledObject), ...journal.decisionsAbout(pod("web-1"))]).toEqual([]);
  });

  it("answers a query without reading the statements about other objects", () => {
    const journal = createJournal(manualClock(0));
    const notes = journal.createNotes("a", "StatefulSet");
    let reads = 0;
    const about = {
      kind: "Pod",
      get name() {
        reads++;
        return "other-0";
      },
    };
    notes.record("default/other", [{ ...held("other-0"), about }]);
    expect(journal.decisionsAbout(pod("web-0"))).toEqual([]);
    reads = 0;
    notes.record("default/web", [held("web-0")]);
    expect(journal.decisionsAbout(pod("web-0"))).toHaveLength(1);
    expect(reads).toBe(0);
  });

  it("evicts the oldest object when full, and limits the statements per object", () => {
    const journal = createJournal(manualClock(0), 2);
    const notes = journal.createNotes("a", "StatefulSet");
    for (const name of ["x", "y", "z"]) notes.record(`default/${name}`, [held(`${name}-0`)]);
    expect(["x-0", "y-0", "z-0"].map((name) => journal.decisionsAbout(pod(name)).length)).toEqual([0, 1, 1]);
    notes.record(
      "default/y",
      Array.from({ length: 3 * MAX_STATEMENTS }, (_, i) => held("y-0", String(i))),
    );
    expect(journal.decisionsAbout(pod("y-0"))).toHaveLength(MAX_STATEMENTS);
    // updating a known object evicts nothing
    expect(journal.decisionsAbout(pod("z-0"))).toHaveLength(1);
    journal.registerSource("b", () => Array.from({ length: 3 * MAX_STATEMENTS }, (_, i) => held("q-0", String(i))));
    expect(journal.decisionsAbout(pod("q-0"))).toHaveLength(MAX_STATEMENTS);
  });

  it("stops querying a source after it is unregistered", () => {
    const journal = createJournal(manualClock(0));
    const stop = journal.registerSource("kubelet", (about) => [{ ...held("a"), about }]);
    expect(journal.decisionsAbout(pod("a"))).toEqual([{ ...held("a"), by: "kubelet", reconciledObject: pod("a") }]);
    stop();
    expect(journal.decisionsAbout(pod("a"))).toEqual([]);
  });
});
