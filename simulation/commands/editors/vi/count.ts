import type { ViKey, ViSteps } from "./session.js";

/** The limit on a command's repeat count. */
const MAX_COUNT = 1_000_000;

/** Reads an optional repeat count, and the key after it. A leading `0` is a key, not a digit. */
export function* readCount({ name }: ViKey): ViSteps<{ key: string; count: number | undefined }> {
  let key = name;
  let digits = "";
  while (/^\d$/.test(key) && (digits !== "" || key !== "0")) {
    digits += key;
    key = (yield).name;
  }
  return { key, count: digits === "" ? undefined : Math.min(Number(digits), MAX_COUNT) };
}
