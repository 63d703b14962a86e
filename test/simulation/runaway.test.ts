// biome-ignore-all lint/suspicious/noTemplateCurlyInString: these are shell scripts
import { setImmediate } from "node:timers/promises";
import { describe, expect, it, onTestFinished } from "vitest";
import { decode, encode } from "../../simulation/lib/text/encoding.js";
import { cluster, execute } from "./containers.js";

function start(script: string, image = "docker.io/nicolaka/netshoot:latest", memoryLimitBytes = 32 * 1024 * 1024) {
  const started = cluster(undefined, { memoryLimitBytes }).start({ image, command: ["bash", "-c", script] });
  onTestFinished(() => started.container.kill());
  return started;
}

async function outputOf(script: string): Promise<string> {
  const { container, out, error } = start(script);
  await container.exited;
  return (out.text + error.text).trimEnd();
}

describe("a runaway program", () => {
  it.each([
    "echo a | sed 'G;D'",
    "jq -n 'reduce range(40) as $i ([]; [., .]) | flatten'",
    "jq -n '[range(99999)] | contains(reverse)'",
    "echo 'scale = 90000; a(1)' | bc -l",
    "echo '#!/usr/bin/env /tmp/a' >/tmp/a; chmod +x /tmp/a; /tmp/a",
    "f() { eval f; eval f; }; f",
  ])("lets other commands run, and can be killed: %s", async (script) => {
    const { container } = start(script);
    for (let turn = 0; turn < 10; turn++) await setImmediate();
    expect((await execute(container, ["echo", "alive"])).out).toBe("alive\n");
    container.kill();
    expect(await container.exited).toBe(137);
  });

  it("crashes only the shell whose trap raises its own signal", async () => {
    expect(await start("trap 'kill 0' INT TERM EXIT; sleep 100 & :").container.exited).toBe(139);
    expect(await outputOf(`sh -c 'trap "kill $$" TERM; kill $$'; echo $?`)).toMatch(/^139\n.*Segmentation fault/);
  });

  it.each([
    `jq -n '[repeat("a" * 99999)]'`,
    "jq -n 'def f: . + [1] | f; [range(9999)] | f'",
    'f() { f "$@" "$@"; }; f x',
    "echo 'while (1) a[i++] = 9^9999' | bc",
  ])("is OOMKilled: %s", async (script) => {
    const { container } = start(script, undefined, 1024 * 1024);
    expect([await container.exited, container.isOomKilled]).toEqual([137, true]);
  });

  it.each([
    ["echo 'x = 2; while (1) x *= x' | bc", "bc: the number is too large for mockube"],
    ["shopt -s expand_aliases; alias echo='echo a; echo'\necho b; echo c", "a\nb\na\nc"],
  ])("ends: %s", async (script, output) => expect(await outputOf(script)).toBe(output));
});

describe("large values", () => {
  it.each([
    ["v=$(head -c 40000000 /dev/zero; printf 'a\\n\\0'); echo ${#v}", "1"],
    ["a=(x); a+=(y z); unset 'a[2]'; a+=(u); a[7]=v; a+=(w); echo ${!a[@]} ${#a[@]}", "0 1 2 7 8 5"],
    [`seq 20000 | jq -s 'reduce .[] as $i ({}; .["k\\($i)"] = 1) | length'`, "20000"],
    ["seq 20000 | jq -cs '(.[] |= -.) | del(.[] | select(. < -2)) | sort'", "[-2,-1]"],
  ])("computes %s", async (script, output) => expect(await outputOf(script)).toBe(output));

  it.each([
    ["reduce range(3) as $i (.; . + [.]) | .[40:] | map(length)", "[40,41,42]"],
    ["reduce range(3) as $i (.; .[$i] = [.]) | .[2][0][2]", "2"],
    ["[reduce range(3) as $i (.; . += [$i]), .] | map(length)", "[43,40]"],
    ["reduce range(3) as $i (.; . + ([7], [$i])) | .[40:]", "[0,1,2]"],
    ["[., ., .] | [add, .[0]] | map(length)", "[120,40]"],
    ["reduce range(3) as $i ({a: .}; (.a, .b) += .a) | map(length)", "[320,280]"],
  ])("never changes a jq value that is still in use: %s", async (filter, output) => {
    expect(await outputOf(`jq -cn '[range(40)] | ${filter}'`)).toBe(output);
  });

  it("keeps invalid UTF-8 in a shell's text", () => {
    const bytes = Buffer.concat([Buffer.from("é한😀"), Buffer.from("ffe08080eda080f4908080e282", "hex")]);
    expect([decode(bytes).slice(0, 5), Buffer.from(encode(decode(bytes)))]).toEqual(["é한😀\udcff", bytes]);
  });

  it("stores a Redis command with more values than fit on the stack", async () => {
    const { container } = start("redis-server", "docker.io/library/redis:8");
    await container.whenIdle();
    const script = `(printf 'rpush list '; seq -s ' ' 150000; echo rpop list 2; echo lpop list 2) | redis-cli`;
    expect((await execute(container, ["sh", "-c", script])).out).toBe("150000\n150000\n149999\n1\n2\n");
  });
});
