import { describe, expect, it } from "vitest";
import { boot, collector, given } from "../boot.js";
import { answers } from "./text.cases.js";

const missing = (name: string): string => `${name}: /none: No such file or directory\n`;

describe("cat, head, tail and wc", () => {
  answers({
    "cat few gaps": "one\ntwo\nthree\nfourq\n\nr",
    "cat -n gaps": "     1\tq\n     2\t\n     3\tr",
    "cat -b gaps": "     1\tq\n\n     2\tr",
    "cat -A": { input: "a\tb\x01\n", out: "a^Ib^A$\n" },
    "cat /none": { error: "cat: can't open '/none': No such file or directory\n", code: 1 },
    "cat /data": { error: "cat: read error: Is a directory\n", code: 1 },
    "head -n1 few gaps": "==> few <==\none\n\n==> gaps <==\nq\n",
    "head -2 few": "one\ntwo\n",
    "head -n -2 few": "one\ntwo\n",
    "head -c 5 few": "one\nt",
    "head -c -10 few": "one\ntwo\n",
    "head -n x few": { error: "head: invalid number 'x'\n", code: 1 },
    "head /none": { error: missing("head"), code: 1 },
    "tail -n 2 few": "three\nfour",
    "tail -2 ten": "9\n10\n",
    "tail -n +9 ten": "9\n10\n",
    "tail +10 ten": "10\n",
    "tail -c 3 ten": "10\n",
    "tail -c +19 ten": "10\n",
    "tail -n 0 ten": "",
    "tail -q -n1 ten gaps": "10\nr",
    "tail -n1": { input: "a\nb\n", out: "b\n" },
    "tail /none": { error: "tail: can't open '/none': No such file or directory\ntail: no files\n", code: 1 },
    "wc few": "        3         4        18 few\n",
    "wc -l few": "3 few\n",
    "wc -l": { input: "a\nb\n", out: "2\n" },
    "wc -l few ten": "        3 few\n       10 ten\n       13 total\n",
    "wc -m": { input: "é\n", out: "2\n" },
  });

  it.each(["cat", "head -c 256", "tail -c 256", "tail -c +1", "tee", "sed s/x/x/", "sed -z p;d", "tac", "tr a a"])(
    "%s preserves binary data",
    async (line) => {
      const bytes = Uint8Array.from({ length: 256 }, (_, i) => i ^ 128);
      const out = collector();
      await boot().start(line.split(" "), given(bytes), out, out).exited;
      const wanted = line === "tac" ? [...bytes.subarray(139), ...bytes.subarray(0, 139)] : [...bytes];
      expect([...out.bytes]).toEqual(wanted);
    },
  );

  it("tail -f follows appends and truncation, and idles on /dev/null", async () => {
    const { clock, files, kernel, start } = boot();
    const [idle, log] = [collector(), collector()];
    files.write("/tmp/log", "a\nb\n");
    start(["tail", "-f", "/dev/null"], given(""), idle, idle);
    start(["tail", "-n1", "-f", "/tmp/log"], given(""), log, log);
    await kernel.whenIdle();
    expect(log.text).toBe("b\n");
    files.write("/tmp/log", "c\n", { append: true });
    clock.advance(1000);
    await kernel.whenIdle();
    expect(log.text).toBe("b\nc\n");
    files.write("/tmp/log", "new\n");
    clock.advance(1000);
    await kernel.whenIdle();
    expect(log.text).toBe("b\nc\nnew\n");
    expect(idle.text).toBe("");
  });
});
