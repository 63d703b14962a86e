import { describe, expect, it } from "vitest";
import { cluster, execute } from "./containers.js";

const MIB = 1024 * 1024;
const DEBIAN = "docker.io/library/debian:12";
const idle = { command: ["sleep", "infinity"] };
const limited = (memoryBytes: number) => ({ limits: () => ({ memoryBytes }) });

describe("a program that buffers without bound", () => {
  it.each([
    "tail /dev/zero",
    "head -n -1 /dev/zero",
    "grep x /dev/zero",
    "yes | grep -B 2000000000 x",
    "yes | sort",
    "yes | tac",
    "yes | join - /etc/passwd",
    "shuf -i 1-8000000",
    "od -w2000000000 /dev/zero",
    "dd if=/dev/zero of=/dev/null bs=60M",
    "yes $(seq 100) | sed -n H",
    "awk 1 /dev/zero",
    "awk 'BEGIN { while (1) a[i++] = i }'",
    `awk 'BEGIN { s = "x"; while (1) s = s s }'`,
    "x=$(yes)",
    "x=x; while :; do x=$x$x; done",
    "read x < /dev/zero",
    "yes $(seq 1000) | mapfile lines",
    "sh < /dev/zero",
    ". /dev/zero",
    "(echo 'cat <<END'; yes $(seq 100)) | bash",
    `yes "$(seq -s, 100)"'\\' | read x`,
    'x=$(seq 50000); f() { f <<<"$x"; }; f',
    "f() { f | f & }; f; sleep 1000",
  ])("is OOMKilled without a memory limit: %s", async (script) => {
    const { container } = cluster(undefined, { memoryLimitBytes: 2 * MIB }).start({ image: DEBIAN, ...idle });
    expect((await execute(container, ["bash", "-c", script])).code).toBe(137);
    expect([await container.exited, container.isOomKilled]).toEqual([137, true]);
  });

  it("is OOMKilled at its container's limit, and not below it", async () => {
    const command = ["sh", "-c", "head -c 3000000 /dev/zero | tail | wc -c"];
    const { start } = cluster();
    const [small, large] = [start({ command, ...limited(2 * MIB) }), start({ command, ...limited(4 * MIB) })];
    expect([await small.container.exited, small.container.isOomKilled]).toEqual([137, true]);
    expect([await large.container.exited, large.container.isOomKilled, large.out.text]).toEqual([
      0,
      false,
      "3000000\n",
    ]);
  });

  it("is the victim when a smaller container needs the last of the shared memory", async () => {
    const { start } = cluster(undefined, { memoryLimitBytes: 4 * MIB });
    const large = start({ command: ["sh", "-c", "(head -c 3500000 /dev/zero; sleep 1000) | tail"] }).container;
    await large.whenIdle();
    const small = start({ command: ["sh", "-c", "head -c 1000000 /dev/zero | tail > /dev/null"] }).container;
    expect([await small.exited, await large.exited]).toEqual([0, 137]);
  });

  it("is killed without stopping a lab's workstation container", async () => {
    const { container } = cluster(undefined, { memoryLimitBytes: 2 * MIB, laptopCommands: {} }).start(idle);
    expect(await execute(container, ["sh", "-c", "tail /dev/zero; echo $?"])).toMatchObject({
      code: 0,
      out: expect.stringMatching(/137\n$/),
    });
  });
});

describe("freed memory", () => {
  it.each([
    "for i in $(seq 8); do head -c 600000 /dev/zero | tail; done",
    'for i in $(seq 20); do x=$(printf %200000s); a=("$x"); unset a; done',
    "yes $(seq 1000) | head -c 5000000 | tail -n 1",
    'x=$(seq 50000); for i in $(seq 20); do cat <<<"$x"; done',
    "yes $(seq 1000) | head -c 5000000 | grep -c -B 2 y | cat",
    "awk 'BEGIN { while (i++ < 40000) { a[i] = i; delete a[i - 1] } }'",
  ])("does not count towards the limit: %s", async (script) => {
    const { container } = cluster(undefined, { memoryLimitBytes: 2 * MIB }).start({ image: DEBIAN, ...idle });
    expect((await execute(container, ["bash", "-c", `{ ${script}; } > /dev/null`])).code).toBe(0);
  });
});

describe("files in memory", () => {
  it("share one quota, which is freed when a container exits", async () => {
    const { start } = cluster(undefined, { memoryLimitBytes: 2 * MIB });
    const [first, second] = [start(idle).container, start(idle).container];
    const fill = ["truncate", "-s", "200M", "/file"];
    expect((await execute(first, fill)).code).toBe(0);
    expect((await execute(second, fill)).error).toContain("No space left on device");
    first.kill();
    await first.exited;
    expect((await execute(second, fill)).code).toBe(0);
  });

  it("are limited in number, and deleted ones do not count", async () => {
    const { container } = cluster(undefined, { memoryLimitBytes: MIB / 8 }).start(idle);
    expect(
      (await execute(container, ["sh", "-ec", "for i in $(seq 300); do touch /tmp/$i; rm /tmp/$i; done"])).code,
    ).toBe(0);
    expect((await execute(container, ["sh", "-c", "cd /tmp; touch $(seq 300)"])).error).toContain(
      "No space left on device",
    );
  });
});

describe("a huge field width", () => {
  it.each(["expand -t 400000000", "nl -w 400000000", "stat -c %400000000s /"])("is refused: %s", async (script) => {
    const { container } = cluster().start(idle);
    expect(await execute(container, ["sh", "-c", script])).toMatchObject({
      code: 1,
      error: expect.stringContaining("is not in 0..10000 range"),
    });
  });

  it.each(["seq -f %400000000g 1", "printf '%*s\\n' -400000000 x", `awk 'BEGIN { printf "%.400000000d\\n", 1 }'`])(
    "is capped: %s",
    async (script) => {
      // BusyBox's seq has no format.
      const { container } = cluster().start(script.startsWith("seq") ? { image: DEBIAN, ...idle } : idle);
      expect((await execute(container, ["sh", "-c", `${script} | wc -c`])).out).toBe("1000001\n");
    },
  );
});
