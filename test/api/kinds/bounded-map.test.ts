import { expect, it } from "vitest";
import { BoundedMap } from "../../../api/machinery/bounded-map.js";

it("evicts the key that was set longest ago", () => {
  const map = new BoundedMap<string, number>(2);
  map.set("a", 1).set("b", 2).set("a", 3);
  expect(map.get("b")).toBe(2);
  map.set("c", 4);
  expect([...map].flat()).toEqual(["a", 3, "c", 4]);
});

it("keeps its limit when a lookup inserts a key", () => {
  const map = new BoundedMap<string, number>(1);
  expect([map.getOrInsert("a", 1), map.getOrInsertComputed("b", () => 2), map.getOrInsert("b", 3)]).toEqual([1, 2, 2]);
  expect([...map.keys()]).toEqual(["b"]);
});
