import path from "node:path";
import { expect, it } from "vitest";
import { pairRenames, type RenameCandidate, withMoves } from "../../../testing/check/moves.js";
import { manifest } from "../../diagnosis/support.js";
import { revision, upgraded } from "./records.js";

const withMaps = (names: string) => revision(...[...names].map((name) => manifest("v1", "ConfigMap", name)));
const unit = (folder: string, names: string, chartName?: string): RenameCandidate => ({
  path: path.resolve(folder),
  chartName,
  revision: withMaps(names),
});

it.each<[string, RenameCandidate[], RenameCandidate[], number[]]>([
  ["a chart by its name", [unit("a", "a", "shop")], [unit("b", "a", "blog"), unit("c", "x", "shop")], [1]],
  ["no chart by its objects", [unit("a", "a", "shop")], [unit("b", "a")], [-1]],
  ["a kustomization by its objects", [unit("a", "abc")], [unit("b", "ax"), unit("c", "abx")], [1]],
  ["no kustomization that shares little", [unit("a", "abc")], [unit("b", "ax")], [-1]],
  [
    "equal overlays by their folders",
    [unit("a/dev", "a"), unit("a/prod", "a")],
    [unit("b/prod", "a"), unit("b/dev", "a")],
    [1, 0],
  ],
])("follows %s", (_, vanished, newcomers, expected) => {
  const renames = pairRenames(vanished, newcomers);
  expect(vanished.map((from) => newcomers.indexOf(renames.get(from) ?? from))).toEqual(expected);
});

it.each([
  ["has gained it", "kustomization", "x", ["other"]],
  ["had it all along", "kustomization", "ax", []],
  ["has gained it from a chart", "chart", "x", []],
] as const)("finds a move only if appropriate when another unit %s", (_, type, former, expected) => {
  const loser = { ...upgraded([]), type, old: withMaps("ab"), current: withMaps("b") };
  const other = { ...upgraded([]), path: "other", old: withMaps(former), current: withMaps("ax") };
  expect([...(withMoves([loser, other])[0].movedObjects?.values() ?? [])]).toEqual(expected);
});
