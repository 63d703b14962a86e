import { readFileSync } from "node:fs";
import { describe, expect, it } from "vitest";
import { COMMANDS } from "../../../simulation/commands/index.js";
import { file, folder, link } from "../../../simulation/files/layer.js";
import { boot, collector, given } from "../boot.js";

/**
 * What dash, busybox's shell and bash do with the same scripts. Lines of a script begin with `$` and `>`, then comes
 * for each shell the exit code, the output (`|`) and the errors (`!`); `-` behind the mark: the line has no end.
 */
interface Case {
  readonly shell: string;
  readonly script: string;
  readonly code: number;
  readonly out: string;
  readonly error: string;
}

const textOf = (lines: readonly string[], marks: string): string =>
  lines
    .filter((line) => marks.includes(line[0]))
    .map((line) => line.slice(2) + (line[1] === "-" ? "" : "\n"))
    .join("");

/** `bash-only.txt` has what bash adds, and how the others refuse it. */
const cases = ["real.txt", "bash-only.txt"]
  .flatMap((name) => readFileSync(new URL(name, import.meta.url), "utf8").split(/\n(?=\$ )/))
  .flatMap((text): Case[] => {
    const [head, ...results] = text.split(/^(?=(?:dash|ash|bash)[a-z ]*: \d+$)/m);
    const script = textOf(head.split("\n"), "$>").slice(0, -1);
    return results.flatMap((result) => {
      const [first, ...lines] = result.split("\n");
      const [shells, code] = first.split(": ");
      return shells
        .split(" ")
        .map((shell) => ({ shell, script, code: Number(code), out: textOf(lines, "|"), error: textOf(lines, "!") }));
    });
  });

const ENV = { PATH: "/usr/local/bin:/usr/bin:/bin", HOME: "/srv", LC_ALL: "C.UTF-8" };
const layer = folder({
  usr: folder({ bin: link("/bin") }),
  srv: folder({}),
  etc: folder({ passwd: file("root:x:0:0:root:/root:/bin/sh\n") }),
});

describe("shell compatibility", () => {
  it.each(cases)("matches the real $shell for $script", async ({ shell, script, code, out, error }) => {
    const { clock, files, kernel, isAtWork } = boot({ layer, programs: { sh: COMMANDS.dash } });
    files.makeFolder("/tmp/w");
    files.enter("/tmp/w");
    const [stdout, stderr] = [collector(), collector()];
    const descriptors = new Map([given("l1\nl2\n"), stdout, stderr].entries());
    let ended: number | undefined;
    // PID 1 ignores signals, so the shell runs as its child
    void kernel
      .start(
        { args: ["init"], program: (init) => init.until(init.run({ args: [shell, "-c", script] }).exited) },
        { env: new Map(Object.entries(ENV)), files, descriptors },
      )
      .exited.then((status) => {
        ended = status;
      });
    while (ended === undefined) {
      await new Promise((resolve) => setImmediate(resolve));
      const next = isAtWork() ? undefined : clock.next();
      if (next !== undefined && ended === undefined) clock.advance(next - clock.now());
    }
    expect([stdout.text, stderr.text, ended]).toEqual([out, error, code]);
  });
});
