import { readFileSync } from "node:fs";
import { describe, expect, it } from "vitest";
import { boot } from "../boot.js";

/** Scripts with what dash and bash print for them, and their exit codes. */
function casesOf(shell: string): readonly { readonly script: string; readonly out: string; readonly code: number }[] {
  const text = readFileSync(new URL(`${shell}.txt`, import.meta.url), "utf8");
  return text
    .split(/^=== .*\n/m)
    .slice(1)
    .map((section) => {
      const [, script, code, isOpen, out] = /^(.*?)\n--- (\d+)( without newline)?\n(.*)$/s.exec(section) ?? [];
      return { script, code: Number(code), out: isOpen ? out.slice(0, -1) : out };
    });
}

describe.each(["sh", "bash"])("%s language", (shell) => {
  it.each(casesOf(shell))("matches the real shell for $script", async ({ script, out, code }) => {
    const { run, files } = boot();
    files.makeFolder("/empty");
    files.enter("/empty");
    const result = await run([shell, "-c", script]);
    expect([result.out, result.code]).toEqual([out, code]);
  });
});
