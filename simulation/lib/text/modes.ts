/** Formats and parses file modes. */
import type { Stat } from "../../files/node.js";

/** A file's type, as the letter that `find -type` takes. */
export type FileType = "f" | "d" | "l" | "p" | "s" | "c";
type TypeFields = Pick<Stat, "kind" | "pipe" | "isDevice" | "isSocket">;

const KIND_LETTERS = { file: "f", directory: "d", link: "l" } as const;

/** Pipes, sockets and devices have the kind "file" too, so only this tells whether a file is a regular one. */
export function fileTypeOf({ kind, pipe, isDevice, isSocket }: TypeFields): FileType {
  if (pipe) return "p";
  if (isSocket) return "s";
  return isDevice ? "c" : KIND_LETTERS[kind];
}

/**
 * The owner, the group and others. `shift` moves a class's permissions into the low three bits. Each class also shows a
 * special bit (setuid, setgid or sticky), whose letter is uppercase if the execute bit is not set.
 */
const PERMISSION_CLASSES = [
  { shift: 6, specialBit: 0o4000, specialLetter: "s" },
  { shift: 3, specialBit: 0o2000, specialLetter: "s" },
  { shift: 0, specialBit: 0o1000, specialLetter: "t" },
];

/** Formats a mode, such as `drwxr-xr-x`. */
export function formatMode(stat: TypeFields & Pick<Stat, "mode">): string {
  const { mode } = stat;
  const permissions = PERMISSION_CLASSES.map(({ shift, specialBit, specialLetter }) => {
    const bits = mode >> shift;
    let executeLetter = bits & 1 ? "x" : "-";
    if (mode & specialBit) executeLetter = bits & 1 ? specialLetter : specialLetter.toUpperCase();
    return `${bits & 4 ? "r" : "-"}${bits & 2 ? "w" : "-"}${executeLetter}`;
  }).join("");
  return fileTypeOf(stat).replace("f", "-") + permissions;
}

const CLASS_MASKS: Readonly<Record<string, number>> = { u: 0o4700, g: 0o2070, o: 0o1007, a: 0o7777 };
const PERMISSION_BITS: Readonly<Record<string, number>> = { r: 0o444, w: 0o222, x: 0o111, s: 0o6000, t: 0o1000 };

/** Copies the permission bits of one class (`u`, `g` or `o`) to all three. */
function copyClassBits(mode: number, from: string): number {
  const bits = (mode >> { u: 6, g: 3, o: 0 }[from as "u" | "g" | "o"]) & 7;
  return bits * 0o111;
}

/** Converts the letters after an operator, such as `rw`, `X` or `g`, to bits for all three classes. */
function requestedBits(permissions: string, mode: number, isFolder: boolean): number {
  if (/^[ugo]$/.test(permissions)) return copyClassBits(mode, permissions);
  // `X` grants execute only to folders, and to files that someone can already execute.
  const conditionalExecute = isFolder || mode & 0o111 ? 0o111 : 0;
  let bits = 0;
  for (const letter of permissions) bits |= letter === "X" ? conditionalExecute : PERMISSION_BITS[letter];
  return bits;
}

/** Applies the actions of one clause, such as `+x-w`. Only the bits in `mask` can change. */
function applyActions(actions: string, mode: number, mask: number, isFolder: boolean): number {
  // `=` replaces the bits, but a folder keeps its setuid and setgid bits.
  const replacedBits = mask & (isFolder ? 0o1777 : 0o7777);
  let result = mode;
  for (const [, operator, permissions] of actions.matchAll(/([-+=])([rwxXst]*|[ugo])(?=[-+=]|$)/g)) {
    const bits = requestedBits(permissions, result, isFolder) & mask;
    if (operator === "+") result |= bits;
    else if (operator === "-") result &= ~bits;
    else result = (result & ~replacedBits) | bits;
  }
  return result;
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
    result = applyActions(actions, result, mask, isFolder);
  }
  return result;
}
