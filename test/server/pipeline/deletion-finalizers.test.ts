import { expect, it } from "vitest";
import type { DeleteParameters } from "../../../server/pipeline/options/delete-options.js";
import { deletionFinalizers } from "../../../server/pipeline/verbs/delete.js";

it.each<[string[] | undefined, DeleteParameters, string[] | undefined]>([
  [undefined, {}, undefined],
  [["orphan", "a.io/keep"], {}, ["orphan", "a.io/keep"]],
  [["orphan", "orphan", "a.io/keep"], {}, ["a.io/keep", "orphan"]],
  [["foregroundDeletion", "orphan"], {}, ["foregroundDeletion"]],
  [["orphan", "a.io/keep"], { propagationPolicy: "Foreground" }, ["a.io/keep", "foregroundDeletion"]],
  [["orphan"], { orphanDependents: false }, []],
])("adjusts the finalizers %j for a deletion with %j", (finalizers, options, expected) => {
  expect(deletionFinalizers({}, { finalizers }, options)).toEqual(expected);
});
