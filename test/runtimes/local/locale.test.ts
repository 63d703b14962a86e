import { expect, it } from "vitest";
import { chooseLocale } from "../../../runtimes/local/launcher/servers/locale.js";

it.each([
  [undefined, "8", [], "C.UTF-8", undefined],
  ["installed", "18", [], "en_US.utf8", undefined],
  ["missing", "18", [], "C.UTF-8", expect.stringContaining("Install the package locales")],
  ["missing", "18-alpine", [], "C.UTF-8", undefined],
  ["installed", "18-alpine", ["secret"], "C.UTF-8", undefined],
  ["installed", "alpine3.22", ["--locale=en_US.UTF-8"], "C.UTF-8", expect.stringContaining("as in Alpine")],
] as const)(
  "with a locale that is %s, gives the tag %s and the values %j the LANG %s",
  (kind, tag, values, lang, note) => {
    expect(chooseLocale(kind && { kind }, tag, values)).toEqual({ lang, note });
  },
);
