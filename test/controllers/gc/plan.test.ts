import { describe, expect, it } from "vitest";
import type { KubeObject, OwnerReference } from "../../../api/kinds/object.js";
import { type OwnerState, planGarbageCollection } from "../../../controllers/gc/plan.js";

const ref = (uid: string, more: Partial<OwnerReference> = {}): OwnerReference => ({
  apiVersion: "v1",
  kind: "ConfigMap",
  name: uid,
  uid,
  ...more,
});
const object = (uid: string, meta: object = {}): KubeObject => ({ metadata: { name: uid, uid, ...meta } });
const there = (uid: string, meta: object = {}): OwnerState => ({ kind: "there", object: object(uid, meta) });
const absent: OwnerState = { kind: "absent" };
const foreground = { deletionTimestamp: "2025-01-01T00:00:00Z", finalizers: ["foregroundDeletion"] };
const me = object("me");

describe("garbage collector decisions", () => {
  it.each<[string, KubeObject, [OwnerReference, OwnerState][], KubeObject[], unknown]>([
    ["keeps an object without owners", me, [], [], { do: "nothing" }],
    ["keeps an object whose owner exists", me, [[ref("a"), there("a")]], [], { do: "nothing" }],
    [
      "keeps an object whose owner is still terminating",
      me,
      [[ref("a"), there("a", { deletionTimestamp: "x", finalizers: ["example.com/x"] })]],
      [],
      { do: "nothing" },
    ],
    [
      "deletes an object whose owners are all gone",
      me,
      [
        [ref("a"), absent],
        [ref("b"), absent],
      ],
      [],
      { do: "delete", policy: "Background" },
    ],
    [
      "removes the reference to one of two owners that is gone",
      me,
      [
        [ref("a"), absent],
        [ref("b"), there("b")],
      ],
      [],
      { do: "drop references", uids: ["a"] },
    ],
    [
      "keeps an object with an owner of an unknown kind",
      me,
      [
        [ref("a"), { kind: "unknown" }],
        [ref("b"), absent],
      ],
      [],
      { do: "nothing" },
    ],
    [
      "deletes a dependent during foreground deletion",
      me,
      [[ref("a"), there("a", foreground)]],
      [],
      { do: "delete", policy: "Background" },
    ],
    [
      "propagates foreground deletion to a dependent with dependents",
      me,
      [[ref("a"), there("a", foreground)]],
      [object("d")],
      { do: "delete", policy: "Foreground" },
    ],
    [
      "unblocks a cycle of foreground deletions",
      me,
      [[ref("a", { blockOwnerDeletion: true }), there("a", foreground)]],
      [object("d", foreground)],
      { do: "unblock owners" },
    ],
    [
      "only removes the reference during foreground deletion if another owner exists",
      me,
      [
        [ref("a"), there("a", foreground)],
        [ref("b"), there("b")],
      ],
      [],
      { do: "drop references", uids: ["a"] },
    ],
    [
      "honours the dependent's orphan finalizer",
      object("me", { finalizers: ["orphan"] }),
      [[ref("a"), absent]],
      [],
      { do: "delete", policy: "Orphan" },
    ],
    [
      "skips an object that is already terminating",
      object("me", { deletionTimestamp: "x", finalizers: ["example.com/x"] }),
      [[ref("a"), absent]],
      [],
      { do: "nothing" },
    ],
    [
      "orphans the dependents of an object with the orphan finalizer",
      object("me", { deletionTimestamp: "x", finalizers: ["orphan"] }),
      [],
      [object("d")],
      { do: "orphan dependents" },
    ],
    [
      "waits for a dependent with blockOwnerDeletion",
      object("me", foreground),
      [],
      [object("d", { ownerReferences: [ref("me", { blockOwnerDeletion: true })] })],
      { do: "wait for dependents" },
    ],
    [
      "removes the foregroundDeletion finalizer when no dependent blocks",
      object("me", foreground),
      [],
      [object("d", { ownerReferences: [ref("me")] })],
      { do: "drop finalizer" },
    ],
  ])("%s", (_, o, owners, dependents, decision) => {
    expect(planGarbageCollection(o, owners, dependents)).toEqual(decision);
  });
});
