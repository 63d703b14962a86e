/** CEL functions that treat lists as sets. Source: cel-go ext/sets.go. */
import type { CelLibrary, CelList } from "../evaluate/values.js";
import { ValueSet } from "./lists.js";

function contains(list: CelList, part: CelList): boolean {
  const members = new ValueSet(list);
  return part.every((item) => members.has(item));
}

export const SETS: CelLibrary = {
  "sets.contains": contains,
  "sets.equivalent": (a: CelList, b: CelList) => contains(a, b) && contains(b, a),
  "sets.intersects": (a: CelList, b: CelList) => {
    const members = new ValueSet(b);
    return a.some((item) => members.has(item));
  },
};
