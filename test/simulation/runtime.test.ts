import { PassThrough, Writable } from "node:stream";
import { describe, expect, it, onTestFinished, vi } from "vitest";
import { toReference } from "../../api/machinery/image-reference.js";
import { readBuffered } from "../support/streams.js";
import { cluster, execute, START } from "./containers.js";
import { type StartTime, startTimeOf } from "./start-time.js";

describe("container runtime", () => {
  it("runs a command with its mounts as the given user", async () => {
    const { container, out } = cluster().start({
      command: ["cat", "/etc/config/a/key", "/etc/hostname"],
      mounts: [
        {
          path: "/etc/config",
          source: { kind: "files", files: () => [{ path: "a/key", content: "value\n", mode: 0o644 }] },
        },
        { path: "/etc/hostname", source: { kind: "file", content: () => "web-0\n" } },
      ],
      uid: 1000,
    });
    expect(await container.exited).toBe(0);
    expect(out.text).toBe("value\nweb-0\n");
  });
  it("exposes sysctls, which only a privileged container may change", async () => {
    const map = "vm.max_map_count";
    const { start } = cluster();
    const sysctls = new Map([["kernel.shm_rmid_forced", "1"]]);
    const [plain, privileged] = [{}, { isPrivileged: true }].map(
      (more) => start({ command: ["sleep", "9"], sysctls, ...more }).container,
    );
    const sysctl = async (container: typeof plain, ...words: string[]) => {
      const { out, error, code } = await execute(container, ["sysctl", ...words]);
      return [out + error, code];
    };
    expect(await sysctl(plain, "kernel.shm_rmid_forced", "no.such")).toEqual([
      "kernel.shm_rmid_forced = 1\nsysctl: error: 'no.such' is an unknown key\n",
      1,
    ]);
    expect(await sysctl(plain, "-n", "kernel/hostname")).toEqual(["web-0\n", 0]);
    expect(await sysctl(plain, "-w", `${map}=7`)).toEqual([
      `sysctl: error setting key '${map}': Read-only file system\n`,
      1,
    ]);
    expect(await sysctl(privileged, "-w", `${map}=7`)).toEqual([`${map} = 7\n`, 0]);
    expect((await execute(privileged, ["cat", "/proc/sys/vm/max_map_count"])).out).toBe("7\n");
    expect(await sysctl(privileged, "-qw", `${map}=8`, "-w", `${map}=9`)).toEqual([
      "sysctl: error: '-w' must be of the form name=value\n",
      1,
    ]);
    expect((await sysctl(plain, "-a"))[0]).toContain(`\n${map} = 1048576\n`);
  });
  it.each(["debian:12", "example.com/tuner:1"])(
    "accepts a second -w for sysctl in %s, which may have procps",
    async (image) => {
      const script = "apt-get install -y procps; sysctl -w vm.swappiness=1 -w fs.file-max=100000";
      const command = ["sh", "-c", image.startsWith("debian") ? script : script.split("; ")[1]];
      const { container, out, error } = cluster().start({
        image: image.includes("/") ? image : `docker.io/library/${image}`,
        command,
        isPrivileged: true,
        isExpectedToExit: true,
      });
      expect([await container.exited, error.text]).toEqual([0, expect.not.stringContaining("sysctl:")]);
      expect(out.text).toContain("fs.file-max = 100000\n");
    },
  );
  it.each([
    ["runs a setuid program as its owner", {}, "Effective uid: 0\n"],
    ["ignores setuid with no_new_privs", { noNewPrivileges: true }, "Effective uid: 1000\n"],
  ])("%s", async (_name, more, text) => {
    const { container, out } = cluster().start({
      image: "registry.k8s.io/e2e-test-images/nonewprivs:1.4",
      uid: 1000,
      ...more,
    });
    expect(await container.exited).toBe(0);
    expect(out.text).toBe(text);
  });
  it("shares a process namespace between containers", async () => {
    const { start } = cluster();
    const share = (isPod: boolean) => ({
      command: ["sleep", "9"],
      pidNamespace: { name: `${isPod}`, hasPauseProcess: isPod },
    });
    const [first, other, debugged] = [share(true), share(true), share(false)].map((config) => start(config).container);
    const debugger_ = start({ ...share(false), command: ["sleep", "8"] }).container;
    const ps = async (container: typeof first) =>
      (await execute(container, ["ps"])).out
        .split("\n")
        .flatMap((line) => /^ *(\d+) \w+ +\S+ (?!ps)(.*)$/.exec(line)?.slice(1).join(" ") ?? []);
    expect(await ps(first)).toEqual(["1 /pause", "2 sleep 9", "3 sleep 9"]);
    expect(await ps(debugger_)).toEqual(["1 sleep 9", "2 sleep 8"]);
    expect(await ps(debugged)).toEqual(["1 sleep 9", "2 sleep 8"]);
    await execute(debugged, ["sh", "-c", "echo here > /tmp/x"]);
    expect(
      (await execute(debugger_, ["sh", "-c", "cd /proc/1/root && cat tmp/x; cd /proc/2/root && ls tmp"])).out,
    ).toBe("here\n");
    await execute(first, ["kill", "3"]);
    expect(await other.exited).toBe(143);
    expect(await ps(first)).toEqual(["1 /pause", "2 sleep 9"]);
    debugger_.kill();
    expect(await ps(debugged)).toEqual(["1 sleep 9"]);
  });
  it("exposes current resource limits in cgroup files", async () => {
    let limits = {};
    const { container } = cluster().start({ command: ["sleep", "9"], limits: () => limits });
    const readLimits = async (): Promise<string> => {
      const files = ["cpu.max", "cpu.weight", "memory.max"].map((name) => `/sys/fs/cgroup/${name}`);
      return (await execute(container, ["cat", ...files, "/proc/1/oom_score_adj"])).out;
    };
    expect(await readLimits()).toBe("max 100000\n1\nmax\n0\n");
    limits = { cpuShares: 1024, cpuQuota: 50_000, memoryBytes: 1e6, oomScoreAdj: 900 };
    expect(await readLimits()).toBe("50000 100000\n100\n1000000\n900\n");
    expect((await execute(container, ["mount", "-t", "cgroup2"])).out).toMatch(
      /^cgroup on \/sys\/fs\/cgroup type cgroup2 /,
    );
  });
  it("mounts an image volume read-only", async () => {
    const image = "registry.k8s.io/e2e-test-images/kitten:1.9";
    const { container, out, error } = cluster().start({
      command: ["sh", "-c", "cat /v/data.json /other/os-release | grep -e image -e ^NAME; echo > /v/x"],
      mounts: [
        { path: "/v", source: { kind: "image", image } },
        { path: "/other", source: { kind: "image", image }, subPath: "etc" },
      ],
    });
    expect(await container.exited).toBe(1);
    expect([out.text, error.text]).toEqual([
      '  "image": "kitten.jpg"\nNAME="Alpine Linux"\n',
      "sh: can't create /v/x: Read-only file system\n",
    ]);
  });
  it("fails to start a missing or non-executable command", () => {
    const { start } = cluster();
    expect(() => start({ command: ["no-such-program"] })).toThrow("No such file or directory");
    expect(() => start({ command: ["/etc/passwd"] })).toThrow("Permission denied");
  });
  it.each<[string, string, string[], boolean, string?]>([
    ["fails for a misspelt command in nginx", "nginx:1.27", ["ngnix"], true],
    ["simulates envsubst in nginx:alpine", "nginx:alpine", ["envsubst"], false],
    ["fails for a missing path in alpine", "alpine:3.22", ["/nope"], true],
    ["fails for python3 in alpine", "alpine:3.22", ["python3", "-V"], true],
    ["simulates dpkg in debian", "debian:12", ["/usr/bin/dpkg", "-l"], false],
    ["simulates redis-sentinel in redis", "redis:8", ["redis-sentinel", "/etc/sentinel.conf"], false],
    // a volume can have it
    ["simulates a path inside an image volume", "alpine:3.22", ["/tools/own"], false, "/tools"],
    ["simulates a command if an image volume is on PATH", "alpine:3.22", ["own"], false, "/usr/local/bin"],
    ["fails for a command if the image volume is not on PATH", "alpine:3.22", ["own"], true, "/tools"],
  ])("%s", async (_name, image, command, isMissing, mount) => {
    const mounts = mount ? [{ path: mount, source: { kind: "image" as const, image: "example.com/tools" } }] : [];
    const start = () => cluster().start({ image: `docker.io/library/${image}`, command, mounts });
    if (isMissing) return expect(start).toThrow("No such file or directory");
    const { container, out } = start();
    await container.whenIdle();
    expect(out.text).toBe(`mockube simulates this container: ${command.join(" ")}\n`);
  });
  it("runs a placeholder for an unknown image until it is stopped", async () => {
    const { container, out } = cluster().start({ image: "example.com/shop:2", args: ["--port", "80"] });
    await container.whenIdle();
    expect(out.text).toBe("mockube simulates this container: shop --port 80\n");
    expect([container.handlesSignal("TERM"), container.handlesSignal("INT")]).toEqual([true, false]);
    container.signal("TERM");
    expect(await container.exited).toBe(0);
  });
  it("gives an unknown image a shell if it has a TTY", async () => {
    const { container, out } = cluster().start({ image: "example.com/tools:1", stdin: true, tty: true });
    const stdin = new PassThrough();
    container.attach({ stdin });
    await container.whenIdle();
    stdin.write("exit 3\r");
    expect(await container.exited).toBe(3);
    expect(out.text).toMatch(/^mockube simulates this container: tools\r\n.*exit 3/s);
  });
  it("runs a script up to a command that mockube lacks, and says so", async () => {
    const { container, out } = cluster().start({
      image: "docker.io/library/debian:12",
      command: ["sh", "-c", "echo one; perl app.pl"],
    });
    await container.whenIdle();
    expect(out.text).toBe("one\nmockube simulates this container: sh -c echo one; perl app.pl\n");
    expect(await execute(container, ["ls", "-d", "/proc/1"])).toMatchObject({ code: 0 });
  });
  it("supports exec, and attach with stdin", async () => {
    const { container, out } = cluster().start({ command: ["cat"], stdin: true, stdinOnce: true });
    expect(await execute(container, ["cat", "/etc/group", "/nowhere"])).toMatchObject({
      code: 1,
      error: "cat: can't open '/nowhere': No such file or directory\n",
    });
    const [stdin, seen] = [new PassThrough(), new PassThrough()];
    const attached = container.attach({ stdin, stdout: seen });
    stdin.end("typed");
    expect(await attached.exited).toBe(0);
    expect([out.text, String(readBuffered(seen))]).toEqual(["typed", "typed"]);
    expect(() => container.exec(["cat"], {})).toThrow("No such process");
  });
  it("disconnects an attached client that stops reading for ten seconds", async () => {
    const { start, clock } = cluster();
    const { container, out } = start({ command: ["cat", "/dev/stdin"], stdin: true, stdinOnce: true });
    const stuck = new Writable({ highWaterMark: 1, write: () => {} });
    const stdin = new PassThrough();
    container.attach({ stdout: stuck });
    container.attach({ stdin });
    stdin.write("one");
    await new Promise(setImmediate);
    await container.whenIdle();
    expect(out.text).toBe("one");
    stdin.end("two");
    clock.advance(10_000);
    expect(await container.exited).toBe(0);
    expect([out.text, stuck.destroyed]).toEqual(["onetwo", true]);
  });
  it("backdates the logs of a lazily started container", async () => {
    // catching up is limited in real time, which a busy machine would exceed
    const now = vi.spyOn(performance, "now").mockReturnValue(performance.now());
    onTestFinished(() => now.mockRestore());
    const { start } = cluster();
    const { container, error } = start({ image: "docker.io/library/nginx:1.27", startedAt: START - 3_600_000 });
    await container.whenIdle();
    expect(error.text).toContain('2026/01/02 02:04:05 [notice] 1#1: using the "epoll" event method\n');
    container.signal("TERM");
    await container.exited;
    expect(error.text).toContain("2026/01/02 03:04:05 [notice] 1#1: signal 3 (SIGQUIT) received, shutting down\n");
  });
});

describe("scripts in volumes", () => {
  const script = (text: string) =>
    [
      { path: "/scripts", source: { kind: "files", files: () => [{ path: "start.sh", content: text, mode: 0o755 }] } },
    ] as const;
  const image = "docker.io/library/redis:7";
  it.each<[string, string, string[], string]>([
    [
      "runs a script as the command",
      "#!/bin/sh\nexec redis-server --port 7000\n",
      ["/scripts/start.sh"],
      "Ready to accept connections tcp\n",
    ],
    [
      "runs a script through sh -c",
      "#!/bin/bash\nexec redis-server\n",
      ["sh", "-c", "/scripts/start.sh 1"],
      "Ready to accept connections tcp\n",
    ],
    [
      "simulates a script that starts an unsimulated server",
      "#!/bin/sh\nexec redis-sentinel\n",
      ["/scripts/start.sh"],
      "mockube simulates this container: ",
    ],
    [
      "fails a script that starts a missing command",
      "#!/bin/sh\nexec no-such-server\n",
      ["/scripts/start.sh"],
      "no-such-server: not found",
    ],
  ])("%s", async (_name, text, command, log) => {
    const { container, out, error } = cluster().start({ image, command, mounts: script(text) });
    await container.whenIdle();
    expect(out.text + error.text).toContain(log);
    container.kill();
  });
  it.each([image, "example.com/shop:2"])("cannot start a script that the ConfigMap lacks in %s", (image) => {
    expect(() => cluster().start({ image, command: ["/scripts/other.sh"], mounts: script("") })).toThrow(
      "No such file",
    );
  });
});

describe("classifyCommand", () => {
  const { containers } = cluster();
  const cases: [StartTime, string, string[]?, string[]?][] = [
    ["waits", "docker.io/library/nginx:1.27"],
    ["waits", "registry.k8s.io/pause:3.10"],
    ["waits", "docker.io/library/redis:7", ["docker-entrypoint.sh", "redis-server"]],
    ["none", "docker.io/library/nginx:1.27", ["service", "nginx", "status"]],
    ["waits", "docker.io/library/busybox:1.36", ["sleep", "3600"]],
    ["waits", "docker.io/library/busybox:1.36", ["sh", "-c", "echo hello && sleep 3600"]],
    ["waits", "docker.io/library/alpine:3.20", ["/bin/sh"], ["-c", "while true; do sleep 30; done"]],
    ["waits", "example.com/shop:2", ["tail", "-f", "/dev/null"]],
    ["waits", "docker.io/library/busybox:1.36", ["sleep", "5"]],
    ["acts", "docker.io/library/busybox:1.36", ["sh", "-c", "sleep 5; echo done"]],
    ["acts", "docker.io/library/busybox:1.36", ["sh", "-uc", "echo $UNSET; sleep 3600"]],
    ["acts", "registry.k8s.io/pause:3.10", ["sleep", "3600"]],
    ["acts", "docker.io/library/redis:7", ["redis-server", "--no-such-option"]],
    ["acts", "docker.io/hashicorp/http-echo:1.0"],
    ["acts", "docker.io/library/busybox:1.36", ["sh", "-c", "echo hello > /data/x; sleep 3600"]],
    ["acts", "docker.io/library/busybox:1.36", ["sh", "-c", "while true; do echo hello; sleep 5; done"]],
    ["acts", "docker.io/library/busybox:1.36", ["no-such-program"]],
    ["acts", "docker.io/library/python:3.13", ["python", "--version"]],
    ["none", "docker.io/library/python:3.13", ["python", "app.py"]],
    ["acts", "docker.io/library/debian:12", ["sh", "-c", "apt-get update && apt-get install -y curl"]],
    ["acts", "docker.io/library/debian:12", ["sh", "-c", "apt-get install -y ruby && exec ruby app.rb"]],
    ["acts", "docker.io/library/debian:12", ["sh", "-c", "echo $(ruby app.rb)"]],
    ["acts", "docker.io/library/debian:12", ["bash", "-c", "ports=(80 443)\necho $ports > /tmp/first-port"]],
    [
      "acts",
      "docker.io/library/bash:5",
      ["bash", "-c", 'declare -A id; id[a]=1; shopt -s nullglob; mapfile -t p < /x; echo "$id"'],
    ],
    ["acts", "docker.io/library/debian:12", ["sh", "-c", "cat > /x <<END\nkey value\nEND\nwork() { sleep 5; }\nwork"]],
    ["acts", "docker.io/library/debian:12", ["sh", "-c", "if true; then"]],
    ["waits", "docker.io/library/debian:12", ["sh", "-c", "echo hello >&2; exec sleep infinity"]],
    ["waits", "docker.io/library/debian:12", ["sh", "-c", "trap : TERM; sleep infinity 2> /dev/null"]],
    ["acts", "docker.io/library/busybox:1.37", ["sh", "-c", "trap 'exit 0' TERM; while :; do sleep 1; done"]],
    ["acts", "docker.io/library/busybox:1.37", ["sh", "-c", "trap 'echo bye; exit 0' TERM; while :; do sleep 1; done"]],
    ["acts", "docker.io/library/nginx:1.27", ["sh", "-c", "echo ls > /v/own.sh; chmod +x /v/own.sh; /v/own.sh"]],
    ["acts", "docker.io/library/nginx:1.27", ["sh", "-c", "chmod +x /v/own.sh; /v/own.sh"]],
    ["none", "example.com/shop:2"],
    ["none", "example.com/shop:2", ["sh", "-ce", "echo starting; exec /app/server"]],
    ["acts", "example.com/shop:2", ["sh", "-c", "echo starting || /app/server"]],
    ["none", "example.com/shop:2", ["/app/server"]],
    ["none", "example.com/shop:2", undefined, ["install", "now"]],
    // only a program that we know says its version
    ["none", "example.com/shop:2", undefined, ["check", "-v"]],
    ["acts", "example.com/shop:2", undefined, ["sh", "-c", "echo hello"]],
    ["acts", "registry.k8s.io/e2e-test-images/agnhost:2.53", ["/agnhost-2", "entrypoint-tester"]],
    // what an image certainly lacks must fail
    ["acts", "docker.io/library/nginx:1.27", ["ngnix"]],
    ["acts", "docker.io/library/alpine:3.22", ["/nope"]],
    ["acts", "docker.io/library/alpine:3.22", ["./nope"]],
    ["none", "docker.io/library/nginx:1.27", ["openssl", "version"]],
    ["none", "docker.io/library/python:3.13", ["gunicorn"]],
    ["waits", "curlimages/curl", undefined, ["sleep", "infinity"]],
  ];
  for (const [nature, image, command, args] of cases) {
    const line = [...(command ?? []), ...(args ?? [])].join(" ").replaceAll("\n", " ");
    it(`returns '${nature}' for ${image} with ${line || "its default command"}`, () => {
      expect(startTimeOf(containers.classifyCommand(toReference(image), command, args, { volumeMounts: [] }))).toBe(
        nature,
      );
    });
  }
});
