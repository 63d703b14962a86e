import { describe, expect, it, onTestFinished } from "vitest";
import type { Mount, RunningContainer } from "../../containers/contract/index.js";
import { type ContainerSettings, cluster, execute } from "./containers.js";

const UNKNOWN = "example.com/shop:2";
const NGINX = "docker.io/library/nginx:1.27";
const BUSYBOX = "docker.io/library/busybox:1.37";
const REDIS = "docker.io/library/redis:7";
/** The address of a placeholder, and one where nothing listens. */
const [PEER, NOBODY] = ["10.244.1.3", "10.244.1.9"];

const CONFIG: Mount = {
  path: "/config",
  source: {
    kind: "files",
    files: () => [
      { path: "run.sh", content: "#!/bin/sh\nset -e\ntool --init\n", mode: 0o755 },
      { path: "run.py", content: "#!/usr/bin/python3\n", mode: 0o755 },
    ],
  },
};

const RESOLVER: Mount = {
  path: "/etc/resolv.conf",
  source: { kind: "file", content: () => "nameserver 10.96.0.10\n" },
};

/** Answers every DNS query with NXDOMAIN. */
const queryDns = async (query: Uint8Array): Promise<Uint8Array> =>
  Uint8Array.of(query[0], query[1], 0x81, 0x83, ...query.subarray(4));

const sh = (script: string): string[] => ["sh", "-c", script];

function launch(image: string, command: string[], config: ContainerSettings = {}, strict = false) {
  const sandbox = cluster("/nowhere", { ask: queryDns, strict });
  const skipped = new Set<string | undefined>();
  const peer = sandbox.start({ image: UNKNOWN, address: PEER });
  const started = sandbox.start({
    image,
    command,
    mounts: [CONFIG, RESOLVER],
    onSkipped: (name) => skipped.add(name),
    ...config,
  });
  onTestFinished(() => {
    for (const { container } of [peer, started]) container.kill();
  });
  /** The exit code, or "running" after ten seconds of the clock. */
  const outcome = async ({ exited }: Pick<RunningContainer, "exited"> = started.container) => {
    let result: number | "running" = "running";
    void exited.then((code) => (result = code));
    for (let second = 0; second < 10 && result === "running"; second++) {
      await started.container.whenIdle();
      sandbox.clock.advance(1000);
    }
    return result;
  };
  return { ...sandbox, ...started, skipped, outcome };
}

const UNKNOWN_RESULTS: [image: string, command: string[], missing: string][] = [
  [UNKNOWN, ["/bin/sh", "-ce", "/opt/shop/start"], "/opt/shop/start"],
  [UNKNOWN, ["timeout", "60", ...sh("bin/check")], "bin/check"],
  [UNKNOWN, ["sh", "/config/run.sh"], "tool"],
  [UNKNOWN, ["env", "A=1", "/config/run.sh"], "tool"],
  [UNKNOWN, sh("/config/run.py"), "/config/run.py"],
  [UNKNOWN, sh("echo a | xargs tool"), "tool"],
  [UNKNOWN, sh('name=to; eval "$name"ol'), "tool"],
  [UNKNOWN, sh("tool | grep ok"), "tool"],
  [UNKNOWN, sh('[ "$(tool)" = ok ]'), "tool"],
  [UNKNOWN, sh("! tool"), "tool"],
  [UNKNOWN, sh("tool && exit 1; exit 0"), "tool"],
  [UNKNOWN, sh("tool; [ $? = 2 ] || exit 1"), "tool"],
  [UNKNOWN, sh("until tool; do sleep 1; done"), "tool"],
  [UNKNOWN, sh("while tool; do sleep 1; done"), "tool"],
  [UNKNOWN, sh("tool & while [ ! -f /tmp/pid ]; do sleep 1; done"), "tool"],
  [UNKNOWN, sh("tool --out /tmp/key; cat /tmp/key"), "tool"],
  [UNKNOWN, sh("command -v tool || exit 1"), "/usr/bin/tool"],
  [UNKNOWN, ["sh", "/opt/shop/start.sh"], "/opt/shop/start.sh"],
  [UNKNOWN, sh(". /opt/shop/env.sh"), "/opt/shop/env.sh"],
  [UNKNOWN, sh("set -e; cd /app"), "/app"],
  [UNKNOWN, sh("cp -r /opt/themes/* /tmp"), "/opt/themes/*"],
  [UNKNOWN, sh("if [ ! -d /app ]; then exit 1; fi"), "/app"],
  [UNKNOWN, sh("until [ -f /app/ready ]; do :; done"), "/app/ready"],
  [UNKNOWN, sh("wget -q http://db$(cat /app/suffix)"), "/app/suffix"],
  [UNKNOWN, sh("set -u; echo $SHOP_HOME"), "$SHOP_HOME"],
  [UNKNOWN, sh("chown shop /tmp"), "/etc/passwd"],
  [UNKNOWN, sh("mkfifo /tmp/p; tool /tmp/p & read line < /tmp/p"), "tool"],
  [UNKNOWN, sh("while :; do tool; done"), "tool"],
  [UNKNOWN, sh("ls /opt | grep shop"), "/opt"],
  [UNKNOWN, sh("grep -q Photon /etc/os-release"), "/etc/os-release"],
  [UNKNOWN, sh("[ $(id -u) != 0 ]"), "the image's user"],
  [BUSYBOX, sh("cat /proc/net/tcp"), "/proc/net/tcp"],
  [NGINX, sh("cp /etc/ssl/openssl.cnf /tmp"), "/etc/ssl/openssl.cnf"],
  [NGINX, sh("openssl version | grep 3"), "openssl"],
  [BUSYBOX, sh("df -i | grep overlay"), "df"],
  [BUSYBOX, sh("wget -q https://kubernetes.io"), "the request to kubernetes.io"],
  [BUSYBOX, sh(`wget -qO- ${PEER} | grep green`), "the request to port 80"],
  [BUSYBOX, sh(`while [ "$s" != green ]; do s=$(wget -qO- ${PEER}); sleep 1; done`), "the request to port 80"],
  [BUSYBOX, sh(`for i in $(seq 99); do wget -qO- ${PEER} | grep up && exit; sleep 1; done`), "the request to port 80"],
  [REDIS, sh(`until redis-cli -h ${PEER} ping; do sleep 1; done`), "the request to port 6379"],
  ["docker.io/library/mysql:8", sh(`mysql -h ${PEER} -e 'select * from orders'`), "mysql"],
  ["docker.io/library/postgres:17", sh(`psql -h ${PEER} -c 'select * from orders'`), "psql"],
];

const UNKNOWN_CASES = UNKNOWN_RESULTS.map(
  ([image, command, missing]) => [`"${command.join(" ")}" in ${image}`, image, command, missing] as const,
);

const REAL_RESULTS: [image: string, script: string, outcome: number | "running"][] = [
  [NGINX, "ngnix", 127],
  [NGINX, "openssl version; ngnix", 127],
  [NGINX, "cat /opt/missing", 1],
  [UNKNOWN, "cat /config/missing", 1],
  [UNKNOWN, "/config/missing.sh", 127],
  [UNKNOWN, "cp /config/missing /etc/shop.conf", 1],
  [UNKNOWN, "set -e; cat /config/missing; tool", 1],
  [UNKNOWN, "tool; cat /config/missing || { echo no; exit 4; }", 4],
  [UNKNOWN, "tool && curl -s db", 6],
  [UNKNOWN, "tool; until nslookup db; do sleep 1; done", "running"],
  [UNKNOWN, "tool; exit 3", 3],
  [UNKNOWN, "false && tool", 1],
  [NGINX, "cat /usr/share/nginx/html/ready", 1],
  [UNKNOWN, "echo bad > /status; grep ok /status", 1],
  [UNKNOWN, "cat /tmp/healthy", 1],
  [UNKNOWN, "touch /healthy; rm /healthy; cat /healthy", 1],
  [UNKNOWN, '[ -n "$PASSWORD" ] || exit 2', 2],
  [UNKNOWN, "echo a > /config/a", 1],
  [BUSYBOX, `wget -qO- ${PEER} && test -f /missing`, 1],
  [BUSYBOX, `wget -qO- ${PEER} | cat; wget -q ${NOBODY}`, 1],
  [BUSYBOX, `while true; do wget -qO- ${PEER} | cat; sleep 1; done`, "running"],
  [BUSYBOX, `i=0; while [ $i -lt 99 ]; do wget -qO- ${PEER} | cat; i=$((i+1)); sleep 1; done`, "running"],
];

describe("a command whose result is unknown", () => {
  it.each(UNKNOWN_CASES)("succeeds in an init container, and is reported: %s", async (_, image, command, missing) => {
    const { outcome, skipped } = launch(image, command, { isExpectedToExit: true });
    expect([await outcome(), [...skipped][0]]).toEqual([0, missing]);
  });

  it.each(UNKNOWN_CASES)("leaves a server running and answering: %s", async (_, image, command) => {
    const { outcome, get } = launch(image, command, { isBackgroundWork: true });
    expect(await outcome()).toBe("running");
    expect((await get("/", 9000)).body).toContain("mockube simulates this container");
  });

  it("stops a placeholder with SIGTERM, whatever its image's stop signal is", async () => {
    const { container } = launch(NGINX, sh("openssl s_server"));
    await container.whenIdle();
    container.signal("TERM");
    expect(await container.exited).toBe(0);
  });

  it.each(UNKNOWN_CASES)("passes as a probe, and is reported: %s", async (_, image, command, missing) => {
    const { outcome, container, skipped } = launch(image, ["sleep", "1000"]);
    const probe = container.exec(command, {}, undefined, (name) => skipped.add(name));
    expect([await outcome(probe), [...skipped][0]]).toEqual([0, missing]);
  });

  it("passes as a probe that times out", async () => {
    const { container } = launch(UNKNOWN, ["sleep", "1000"]);
    const probes = ["tool; sleep 9", "sleep 9"].map((script) => container.exec(sh(script), {}, undefined, () => {}));
    await container.whenIdle();
    for (const probe of probes) probe.kill();
    expect(await Promise.all(probes.map(({ exited }) => exited))).toEqual([0, 137]);
  });

  it("exits with 0 in a probe but with 1 under kubectl exec if it uses an unsimulated Redis command", async () => {
    const { container } = launch(REDIS, ["redis-server"]);
    await container.whenIdle();
    const command = sh("redis-cli MEMORY DOCTOR | grep Sam");
    expect(await container.exec(command, {}, undefined, () => {}).exited).toBe(0);
    expect((await execute(container, command)).code).toBe(1);
  });

  it("keeps what ran before, and takes neither branch of a condition", async () => {
    const script = "touch /tmp/before; if tool; then touch /tmp/then; else touch /tmp/else; fi";
    const { container } = launch(UNKNOWN, sh(script));
    await container.whenIdle();
    expect((await execute(container, ["ls", "/tmp"])).out).toBe("before\n");
  });

  it("still starts a built-in server after a skipped step", async () => {
    const { container, get } = launch(NGINX, sh("openssl version && exec nginx -g 'daemon off;'"));
    await container.whenIdle();
    expect((await get("/")).body).toContain("Welcome to nginx");
  });

  it.each([
    ["tool; echo done", 127],
    ["until tool; do sleep 1; done", 127],
    ["cat /opt/shop/version", 1],
  ])("fails in strict mode: %s", async (script, code) => {
    expect(await launch(UNKNOWN, sh(script), { isExpectedToExit: true }, true).outcome()).toBe(code);
  });
});

describe("a command whose result does not depend on what is missing", () => {
  it.each(REAL_RESULTS)("ends as on a real node: %s %s", async (image, script, expected) => {
    expect(await launch(image, sh(script), { isExpectedToExit: true }).outcome()).toBe(expected);
  });

  it("is not reported for a request that a placeholder answers", async () => {
    const { outcome, skipped } = launch(BUSYBOX, sh(`cd /tmp; wget -q ${PEER}`), { isExpectedToExit: true });
    expect([await outcome(), skipped.size]).toEqual([0, 0]);
  });
});

describe("tail -F in a container that must end", () => {
  it("is abandoned when a pipeline waits for the log of a skipped daemon", async () => {
    const { outcome, skipped } = launch(UNKNOWN, sh("tool --daemon; tail -F /tmp/log | grep -m1 up"), {
      isExpectedToExit: true,
    });
    expect([await outcome(), [...skipped][0]]).toEqual([0, "tool"]);
  });

  it.each([
    ["nothing was skipped", "tail -F /tmp/log | grep -m1 up", "running"],
    ["nothing reads its output", "tool; tail -F /tmp/log", "running"],
    ["it runs in the background", "tool; tail -F /tmp/log | cat & sleep 5; exit 3", 3],
    ["it runs in a background subshell", "tool; (tail -F /tmp/log | cat) & sleep 5; exit 3", 3],
  ])("keeps following when %s", async (_, script, expected) => {
    expect(await launch(UNKNOWN, sh(script), { isExpectedToExit: true }).outcome()).toBe(expected);
  });
});

describe("programs that come from packages", () => {
  it.each([
    ["postgres:17", "gpg --version; locale-gen; unxz dump.xz"],
    ["mariadb:11", "rsync a b; ss -l; ps"],
    ["mysql:8", "bzip2 dump; zstdcat dump.zst"],
    ["mongo:7", "ps; update-ca-certificates"],
    ["httpd:2.4-alpine", "perl script.pl"],
    ["ubuntu", "vmstat"],
    ["debian", "apt-get install -y ca-certificates; update-ca-certificates"],
    ["alpine", "apk add bind-tools; nsupdate zone"],
    ["mysql:8", "microdnf install -y jq; jq --version"],
  ])("do not fail a script in %s: %s", async (image, script) => {
    expect(
      await launch(`docker.io/library/${image}`, sh(`set -e; ${script}`), { isExpectedToExit: true }).outcome(),
    ).toBe(0);
  });

  it("are not found if their package is known and was not installed", async () => {
    expect(
      await launch("docker.io/library/alpine", sh("apk add curl; jq ."), { isExpectedToExit: true }).outcome(),
    ).toBe(127);
  });
});

it("ends a TLS handshake with a placeholder at once", async () => {
  const { container } = launch(NGINX, ["sleep", "1000"]);
  expect((await execute(container, ["curl", "-ks", `https://${PEER}`])).code).toBe(35);
});

describe("other waits for a skipped daemon", () => {
  it.each([
    ["abandons a read of a named pipe without a writer", "mkfifo /tmp/p; tool -d; read x </tmp/p; exit 3", 0],
    [
      "reads a named pipe that a background job writes",
      "mkfifo /tmp/p; tool -d; (sleep 1; echo >/tmp/p) & read x </tmp/p; exit 3",
      3,
    ],
    ["keeps reading a named pipe if nothing was skipped", "mkfifo /tmp/p; read x </tmp/p", "running"],
    ["abandons a recursive poll", "f() { curl -sf localhost || { sleep 1; f; }; }; tool -d; f", 0],
    ["keeps polling recursively if nothing was skipped", "f() { false || { sleep 9; f; }; }; f", "running"],
  ])("%s", async (_, script, expected) => {
    expect(await launch(UNKNOWN, sh(script), { isExpectedToExit: true }).outcome()).toBe(expected);
  });
});
