/** Shortens reports, in which a retrying server and the replicas of a workload say the same thing many times. Pure. */
import { say } from "../../client/explanations/phrase.js";
import { formatList } from "./finding.js";
import type { PhraseTranslator } from "./sentence.js";

/** Timestamps, process IDs, addresses, and hexadecimal IDs such as those of Redis Cluster's nodes. */
const NUMBER = /\b(?=[a-f]*\d)[\da-f]{7,}\b|\d+/gi;

export const withoutNumbers = (line: string): string => line.replace(NUMBER, "0");

/** Keeps the last of the lines that differ only in numbers, with their count, so that a repeated failure is seen as such. */
export function foldLines(text: string, { countsIdentical = true } = {}): string {
  const lines = text.split("\n").map((line) => line.trimEnd());
  const groups = Map.groupBy([...lines.keys()], (index) => withoutNumbers(lines[index]));
  const folded = new Map<number, string>();
  for (const indexes of groups.values()) {
    const last = indexes[indexes.length - 1];
    const isIdentical = indexes.every((index) => lines[index] === lines[last]);
    if (isIdentical && !countsIdentical) for (const index of indexes) folded.set(index, lines[index]);
    else if (indexes.length === 1) folded.set(last, lines[last]);
    else folded.set(last, `[${indexes.length}×${isIdentical ? "" : ", numbers vary"}] ${lines[last]}`);
  }
  return lines.flatMap((_, index) => (lines[index] && folded.get(index)) || []).join("\n");
}

/** Source: apimachinery's util/rand, which leaves out vowels and digits that look like them. */
const GENERATED = "[bcdfghjklmnpqrstvwxz2456789]";

/** Matches the names that controllers give to the pods of a workload. */
function podNamesOf(workload: string): RegExp {
  const prefix = RegExp.escape(workload);
  return new RegExp(`(?<![\\w.-])${prefix}-(?:(?:\\d+-|${GENERATED}{5,10}-)?${GENERATED}{5}|\\d+)(?![\\w-])`);
}

const isLogLine = (line: string): boolean => /^\s*\| /.test(line);

/**
 * Of the blocks of lines that differ only in which pod of the workload they name first, keeps the first block, and lists the
 * other pods below it. The quoted logs may differ in numbers.
 */
export function foldPods(
  blocks: readonly (readonly string[])[],
  workloadOf: (index: number) => string,
  translate: PhraseTranslator,
): string[][] {
  const described = blocks.map((lines, index) => {
    const pod = podNamesOf(workloadOf(index)).exec(lines.join("\n"))?.[0];
    const own = pod && new RegExp(`${RegExp.escape(pod)}(?![\\w-])`, "g");
    const key =
      own && lines.map((line) => (isLogLine(line) ? withoutNumbers : String)(line.replace(own, ""))).join("\n");
    return { lines, pod, key: key ?? index };
  });
  return [...Map.groupBy(described, ({ key }) => key).values()].map(([first, ...others]) => {
    const pods = others.flatMap(({ pod }) => (pod && pod !== first.pod ? pod : []));
    const indent = /^ */.exec(first.lines[0])?.[0] ?? "";
    const same = pods.length > 0 ? [`${indent}  ${translate(say`the same for ${formatList(pods)}`)}`] : [];
    return [...first.lines, ...same];
  });
}
