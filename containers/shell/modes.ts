/** Formats and parses file modes. */
import type { Stat } from "../files/files.js";

const KINDS = { file: "-", directory: "d", link: "l" } as const;
/**
 * The setuid, setgid and sticky bits. Each has two letters: the first is shown if the execute bit is also set, and the
 * second if not.
 */
const SPECIAL = [
  [0o4000, "s", "S"],
  [0o2000, "s", "S"],
  [0o1000, "t", "T"],
] as const;

/** Formats a mode, such as `drwxr-xr-x`. */
export function formatMode({ kind, mode, pipe, isDevice }: Pick<Stat, "kind" | "mode" | "pipe" | "isDevice">): string {
  const text = SPECIAL.map(([bit, withX, withoutX], i) => {
    // Move the owner's, the group's or the others' permissions into the low three bits.
    const bits = mode >> (6 - 3 * i);
    let executeLetter = bits & 1 ? "x" : "-";
    if (mode & bit) executeLetter = bits & 1 ? withX : withoutX;
    return `${bits & 4 ? "r" : "-"}${bits & 2 ? "w" : "-"}${executeLetter}`;
  });
  return (pipe ? "p" : isDevice ? "c" : KINDS[kind]) + text.join("");
}

const CLASS_MASKS: Readonly<Record<string, number>> = { u: 0o4700, g: 0o2070, o: 0o1007, a: 0o7777 };
const PERMISSION_BITS: Readonly<Record<string, number>> = { r: 0o444, w: 0o222, x: 0o111, s: 0o6000, t: 0o1000 };

/** Copies the permission bits of one class (`u`, `g` or `o`) to all three. */
function copyClassBits(mode: number, from: string): number {
  const bits = (mode >> { u: 6, g: 3, o: 0 }[from as "u" | "g" | "o"]) & 7;
  return bits * 0o111;
}

/**
 * Applies a chmod mode such as `u+x,go-w` or `0644`. Returns undefined if it is invalid. The umask applies to clauses
 * without `u`, `g`, `o` or `a`.
 */
export function applyModeSpec(text: string, mode: number, { umask = 0, isFolder = false } = {}): number | undefined {
  if (/^[0-7]{1,5}$/.test(text)) return Number.parseInt(text, 8) & 0o7777;
  let result = mode;
  for (const clause of text.split(",")) {
    const [, classes, actions] = /^([ugoa]*)((?:[-+=](?:[rwxXst]*|[ugo]))+)$/.exec(clause) ?? [];
    if (actions === undefined) return undefined;
    const mask =
      classes === "" ? 0o7777 & ~umask : [...classes].reduce((bits, letter) => bits | CLASS_MASKS[letter], 0);
    for (const [, operator, permissions] of actions.matchAll(/([-+=])([rwxXst]*|[ugo])(?=[-+=]|$)/g)) {
      const copiedBits = /^[ugo]$/.test(permissions) ? copyClassBits(result, permissions) : 0;
      // `X` grants execute only to folders, and to files that someone can already execute.
      const conditionalExecute = isFolder || result & 0o111 ? 0o111 : 0;
      const requestedBits =
        copiedBits ||
        [...permissions].reduce(
          (bits, letter) => bits | (letter === "X" ? conditionalExecute : (PERMISSION_BITS[letter] ?? 0)),
          0,
        );
      if (operator === "+") result |= requestedBits & mask;
      else if (operator === "-") result &= ~(requestedBits & mask);
      // `=` replaces the bits, but a folder keeps its setuid and setgid bits.
      else result = (result & ~(mask & (isFolder ? 0o1777 : 0o7777))) | (requestedBits & mask);
    }
  }
  return result;
}
