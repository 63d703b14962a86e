import { describe, expect, it } from "vitest";
import { boot } from "../boot.js";
import { steps } from "./steps.js";

const statistics = (records: string, bytes: string): string =>
  `${records} records in\n${records} records out\n${bytes} copied, `;

describe("dd and truncate", () => {
  it("dd copies blocks and reports record counts", async () => {
    const { run, files } = boot();
    const result = await run(["dd", "if=/dev/zero", "of=/tmp/a", "bs=1M", "count=3"]);
    expect([result.code, result.error]).toEqual([
      0,
      expect.stringContaining(statistics("3+0", "3145728 bytes (3.0MB)")),
    ]);
    expect(files.stat("/tmp/a").size).toBe(3 * 1024 * 1024);
    expect((await run(["dd", "bs=4", "skip=1", "count=1", "status=none"], "abcdefghij")).out).toBe("efgh");
    expect((await run(["dd", "bs=4"], "abcdef")).error).toContain(statistics("1+1", "6 bytes (6B)"));
    await run(["dd", "of=/tmp/b", "bs=2", "seek=1", "conv=notrunc"], "xy");
    await run(["dd", "of=/tmp/b", "bs=1", "conv=notrunc"], "ab");
    expect(Buffer.from(files.read("/tmp/b")).toString()).toBe("abxy");
  });
  it("truncate shrinks and extends files, and both reject invalid arguments", async () => {
    await steps([
      ["truncate -s 10 /tmp/a", ""],
      ["truncate -s +1K /tmp/a", ""],
      ["stat -c %s /tmp/a", "1034\n"],
      ["truncate -s 3 /tmp/a", ""],
      ["stat -c %s /tmp/a", "3\n"],
      ["truncate -c -s 3 /tmp/none", ""],
      ["stat /tmp/none", "stat: can't stat '/tmp/none': No such file or directory\n", 1],
      ["truncate /tmp/a", "truncate: you must specify '-s'\n", 1],
      ["dd bs=0", "dd: invalid number '0'\n", 1],
      ["dd bs=1G", "dd: a block of more than 64 MiB is not simulated by mockube\n", 1],
      ["dd x=1", "dd: invalid argument 'x=1'\n", 1],
    ]);
  });
});
