import { execFileSync } from "node:child_process";
import { expect, it } from "vitest";
import { escapeControlCharacters } from "../../../api/kinds/text.js";
import { commandLine } from "../../../client/explanations/commands.js";

it.skipIf(process.platform === "win32").each(["it's a \\n", "two\nlines, it's a \\n\n", "\x1b1\u202e"])(
  "prints %j in a command so that a shell reads it back",
  (word) => {
    const printed = escapeControlCharacters(commandLine("printf", "%s", word));
    expect(execFileSync("bash", ["-c", printed], { encoding: "utf8" })).toBe(word);
  },
);
