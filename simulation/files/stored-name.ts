/**
 * Escapes file names that the host cannot store. Escaped names are recognized even on hosts that need no escaping,
 * because a volume may have been copied from another file system.
 */
import { createHash } from "node:crypto";

/** Windows treats these names as devices, with any extension. */
const DEVICE = /^(?:con|prn|aux|nul|conin\$|conout\$|(?:com|lpt)[\d\xb9\xb2\xb3]) *(?:\.|$)/i;
/** Matches an escaped name: the percent-encoded text, `~`, and a hash. */
const ESCAPED = /^(.+)~[0-9a-f]{16}$/;

/** Whether a string is a valid Linux file name, excluding `.` and `..`. */
export const isLinuxName = (name: string): boolean => !/^\.{0,2}$|[/\0]/.test(name);

/**
 * Whether Windows allows a name: it has no control or reserved character, no trailing dot or space, and is not a device
 * name. Source: "Naming Files, Paths, and Namespaces" in the Win32 documentation.
 */
export const isWindowsName = (name: string): boolean =>
  !/[^ -\uffff]|[<>:"/\\|?*]|[. ]$/.test(name) && !DEVICE.test(name);

/** Whether every file system stores a name unchanged. The name must be printable ASCII, and valid on Windows. */
export const isPortableName = (name: string): boolean => isWindowsName(name) && !/[^ -~]/.test(name);

export const percentEncode = (text: string): string =>
  [...Buffer.from(text)].map((byte) => `%${byte.toString(16).padStart(2, "0")}`).join("");

/**
 * Escapes a name so that any host can store it, such as `a:b` to `a%3ab~6783a31eabf68ccc`. The hash separates names
 * that differ only in case, and keeps ordinary names from being mistaken for escaped ones.
 */
export function escapeName(name: string): string {
  // Encode non-ASCII, control and reserved characters. Also encode the first letter of a Windows device name.
  const text = name
    .replace(/[^ -~]|[%<>:"\\|?*]/gu, percentEncode)
    .replace(DEVICE, (device) => percentEncode(device[0]) + device.slice(1));
  return `${text}~${createHash("sha256").update(name).digest("hex").slice(0, 16)}`;
}

/** Reverses `escapeName`. A name that was not escaped is returned unchanged. */
export function unescapeName(stored: string): string {
  const text = ESCAPED.exec(stored)?.[1];
  if (text === undefined) return stored;
  const bytes = text.replace(/%([0-9a-f]{2})/g, (_, hex: string) => String.fromCharCode(Number.parseInt(hex, 16)));
  const name = Buffer.from(bytes, "latin1").toString();
  return isLinuxName(name) && escapeName(name) === stored ? name : stored;
}
