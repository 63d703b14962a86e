/** Lists as sets. Source: cel-go ext/sets.go. */
import type { CelLibrary, CelList } from "../evaluate/values.js";
import { Members } from "./lists.js";

function contains(list: CelList, part: CelList): boolean {
  const members = new Members(list);
  return part.every((each) => members.has(each));
}

export const SETS: CelLibrary = {
  "sets.contains": contains,
  "sets.equivalent": (a: CelList, b: CelList) => contains(a, b) && contains(b, a),
  "sets.intersects": (a: CelList, b: CelList) => {
    const members = new Members(b);
    return a.some((each) => members.has(each));
  },
};
