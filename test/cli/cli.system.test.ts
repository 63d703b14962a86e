import { spawnSync } from "node:child_process";
import {
  chmodSync,
  existsSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import net from "node:net";
import os from "node:os";
import path from "node:path";
import { fileURLToPath } from "node:url";
import { afterAll, afterEach, beforeAll, describe, expect, it } from "vitest";
import { parse } from "yaml";
import { hasTool } from "../support/tools.js";
import { buildOnce, mockube, run, type Started } from "./mockube.js";

const FREE = ["--port", "0", "--dns-port", "0"];
const kubectl = hasTool("kubectl");
let dir: string;
const running: Started[] = [];

beforeAll(() => {
  buildOnce();
  dir = mkdtempSync(path.join(os.tmpdir(), "mockube-cli-"));
});
afterEach(async () => {
  for (const started of running.splice(0)) {
    started.kill("SIGKILL");
    await started.ended;
  }
});
afterAll(() => rmSync(dir, { recursive: true, force: true }));

function up(...args: string[]): Started {
  const started = mockube(["up", ...FREE, ...args], { env: { HOME: dir } });
  running.push(started);
  return started;
}
const ready = (started: Started): Promise<unknown> => started.shows(/export KUBECONFIG=|no kubeconfig was written/);
const api = (started: Started): string => /API +(\S+)/.exec(started.output())?.[1] ?? "";

/** Asserts a failure with a one-line error, no stack trace and no stdout. */
function expectLine(end: { code: unknown; stdout: string; stderr: string }, text: RegExp): void {
  expect(end.stderr).toMatch(text);
  expect(end.stderr).not.toMatch(/\n\s+at |node:internal/);
  expect(
    end.stderr
      .trim()
      .split("\n")
      .filter((line) => !line.startsWith("(")).length,
  ).toBe(1);
  expect(end.stdout).toBe("");
  expect(end.code).not.toBe(0);
}

it("starts from the code cache that the build has recorded", () => {
  const look = "const loader = require(process.argv[1]); loader.load(); console.log(loader.isCodeCacheUsed());";
  const loader = path.join(buildOnce(), "../dist/bundle/load.cjs");
  // in a new process, because V8 rejects the cache under other flags, such as those of a test worker
  const { stdout, stderr } = spawnSync(process.execPath, ["-e", look, loader], { encoding: "utf8" });
  expect(stdout + stderr).toBe("true\n");
});

it("compiles the bundle with little memory when there is no code cache", () => {
  const code = `new vm.Script(fs.readFileSync(process.argv[1], "utf8"));
    console.log(v8.getHeapStatistics().peak_malloced_memory);`;
  const bundle = path.join(buildOnce(), "../dist/bundle/mockube.cjs");
  const { stdout } = spawnSync(process.execPath, ["-e", code, bundle], { encoding: "utf8" });
  expect(Number.parseInt(stdout, 10)).toBeLessThan(40e6);
});

// esbuild escapes strings but not regular expressions, where the source has to use \u escapes
it("has an ASCII bundle, because one other character doubles the memory that V8 needs for its text", () => {
  const text = readFileSync(path.join(buildOnce(), "../dist/bundle/mockube.cjs"), "utf8");
  expect(text.match(/^.*\P{ASCII}.*$/gmu)).toBeNull();
});

describe("CLI: help", () => {
  it.each([
    ["mockube", ["--help"], ["up", "exec", "kubeconfig"]],
    [
      "mockube up",
      ["up", "--help-all"],
      ["--state", "--memory", "--port", "--dns-port", "--kubeconfig", "--environment", "--nodes", "--pace", "--images"],
    ],
    ["mockube exec", ["exec", "--help-all"], ["--environment", "--nodes", "--pace", "--images", "KUBECONFIG"]],
    ["mockube kubeconfig", ["kubeconfig", "--help"], ["--state", "--path"]],
  ])("lists options and examples for %s", async (_name, args, words) => {
    const end = await run(args);
    expect(end.code).toBe(0);
    expect(end.stderr).toBe("");
    for (const word of [...words, "Examples:"]) expect(end.stdout).toContain(word);
  });
  it.each(["up", "exec"])(
    "fits the help of %s on a screen, and ends it with the way to see all flags",
    async (name) => {
      const lines = (await run([name, "--help"])).stdout.trimEnd().split("\n");
      expect(lines.length).toBeLessThanOrEqual(32);
      expect(lines).toContainEqual(expect.stringContaining("--environment <name>"));
      expect(lines.at(-1)).toBe(`\`mockube ${name} --help-all\` lists all options.`);
    },
  );
  it("prints its version", async () => {
    const { version } = JSON.parse(readFileSync(new URL("../../package.json", import.meta.url), "utf8")) as {
      version: string;
    };
    expect(await run(["--version"])).toMatchObject({ code: 0, stdout: `${version}\n` });
    expect((await run(["version"])).stdout).toContain(`mockube ${version} (Kubernetes 1.36, Node `);
    expect(JSON.parse((await run(["version", "--json"])).stdout)).toMatchObject({ version, kubernetesVersion: "1.36" });
  });
  it("prints the commit that it was built from, if Git knows it", async () => {
    const { commitOf } = await import(new URL("../../scripts/build-stamp.mjs", import.meta.url).href);
    const commit = commitOf(fileURLToPath(new URL("../..", import.meta.url)));
    expect(JSON.parse((await run(["version", "--json"])).stdout).commit).toBe(commit);
    expect(/, commit (.*)\)$/m.exec((await run(["version"])).stdout)?.[1]).toBe(commit);
  });
});

describe("CLI: one-line errors", () => {
  it.each([
    ["an unknown option", ["up", "--nope"], /unknown option '--nope'/],
    ["an unknown command", ["upp"], /unknown command 'upp'/],
    ["kubectl's get", ["get", "pods"], /To get objects, use kubectl/],
    ["minikube's kubectl", ["kubectl", "get", "pods"], /Use kubectl itself/],
    ["minikube's dashboard", ["dashboard"], /run: mockube ui/],
    [
      "a non-numeric port",
      ["up", "--port", "x"],
      /'--port <port>' argument 'x' is invalid\. must be a whole number from 0 to 65535/,
    ],
    ["a port out of range", ["up", "--port", "65536"], /whole number from 0 to 65535/],
    [
      "--dns-extra without a port",
      ["up", "--dns-extra", "verified"],
      /expected MODE=PORT, with insecure, verified, disabled for MODE/,
    ],
    ["a duplicate --dns-extra mode", ["up", "--dns-extra", "verified=1,verified=2"], /verified is given twice/],
    ["an invalid --dns-extra port", ["up", "--dns-extra", "verified=x"], /whole number from 0 to 65535/],
    ["an unknown --dns-pods mode", ["up", "--dns-pods", "maybe"], /Allowed choices are insecure, verified, disabled/],
    [
      "--grpc-plaintext without --grpc-port",
      ["up", "--memory", "--grpc-plaintext"],
      /--grpc-plaintext requires --grpc-port/,
    ],
    ["a negative DNS port", ["up", "--dns-port", "-1"], /whole number from 0 to 65535/],
    ["a fractional node count", ["up", "--nodes", "1.5"], /'--nodes <count>' argument '1\.5' is invalid/],
    [
      "--nodes with --node-pools",
      ["up", "--nodes", "2", "--node-pools", "pools.yaml"],
      /'--node-pools <file>' cannot be used with option '--nodes <count>'/,
    ],
    ["a missing node pool file", ["exec", "--node-pools", "none.yaml", "--", "true"], /there is no none\.yaml/],
    ["an unknown pace", ["up", "--pace", "slow"], /Allowed choices are instant, brisk, real/],
    [
      "an unknown environment",
      ["up", "--environment", "moon"],
      /Allowed choices are eks, gke, aks, kind, kind-full, minikube, k3s, local, none/,
    ],
    [
      "--service without an address",
      ["up", "--service", "hook.default"],
      /expected NAME\.NAMESPACE=HOST:PORT, such as webhook\.default=127\.0\.0\.1:9443/,
    ],
    [
      "--service without a namespace",
      ["up", "--service", "hook=127.0.0.1:1"],
      /"hook" is not a Service name: use NAME\.NAMESPACE, or NAME\.NAMESPACE:PORT for one of its ports/,
    ],
    [
      "--service without a host",
      ["up", "--service", "a.b=:1"],
      /":1" is not a valid address: use HOST:PORT, such as 127\.0\.0\.1:9443/,
    ],
    [
      "a duplicate --service",
      ["up", "--service", "a.b=localhost:1", "--service", "a.b=localhost:2"],
      /a\.b is given twice/,
    ],
    ["exec without a command", ["exec"], /missing required argument 'command'/],
    ["an extra argument", ["up", "extra"], /too many arguments/],
  ])("reports %s", async (_name, args, text) => expectLine(await run(args), text));

  it("reports a port in use", async () => {
    const server = net.createServer().listen(0, "127.0.0.1");
    await new Promise((resolve) => server.once("listening", resolve));
    const { port } = server.address() as net.AddressInfo;
    try {
      expectLine(
        await run(["up", "--memory", "--port", `${port}`, "--dns-port", "0"]),
        new RegExp(`^mockube: port ${port} on 127\\.0\\.0\\.1 is in use`),
      );
      expectLine(
        await run(["up", "--memory", "--port", "0", "--dns-port", `${port}`]),
        new RegExp(`^mockube: port ${port} on 127\\.0\\.0\\.1 is in use`),
      );
    } finally {
      server.close();
    }
  });
  it("reports a state path that is a file or below one", async () => {
    const file = path.join(dir, "file");
    writeFileSync(file, "");
    expectLine(await run(["up", ...FREE, "--state", file]), /^mockube: .*file is not a folder/);
    expectLine(await run(["up", ...FREE, "--state", path.join(file, "below")]), /^mockube: .*file.* is not a folder/);
  });
  // root may write everywhere
  if (process.getuid?.() !== 0)
    it("reports a state folder without write permission", async () => {
      const closed = mkdtempSync(path.join(dir, "closed-"));
      chmodSync(closed, 0o500);
      expectLine(
        await run(["up", ...FREE, "--state", path.join(closed, "state")]),
        /^mockube: cannot write .*: permission denied/,
      );
    });
  if (existsSync("/proc/self"))
    it.each(["/proc/mockube", "/proc/mockube/deep"])("reports that %s cannot be created", async (state) => {
      expectLine(
        await run(["up", ...FREE, "--state", state]),
        /^mockube: cannot write \/proc\/mockube: the system does not allow creating it/,
      );
    });
  it("reports a state folder that is in use", async () => {
    const state = path.join(dir, "taken");
    await ready(up("--state", state));
    expectLine(await run(["up", ...FREE, "--state", state]), /^mockube: .*taken/);
  });
  it("reports a missing kubeconfig", async () => {
    expectLine(
      await run(["kubeconfig", "--state", path.join(dir, "none")]),
      /^mockube: no kubeconfig in .*none: start a cluster there with/,
    );
  });
  it("reports an unwritable kubeconfig", async () => {
    const file = path.join(dir, "file2");
    writeFileSync(file, "");
    expectLine(
      await run(["up", "--memory", ...FREE, "--kubeconfig", path.join(file, "kubeconfig")]),
      /^mockube: .*file2 is not a folder/,
    );
  });
});

describe("CLI: up", () => {
  it("prints its addresses, exits with 0 on SIGINT and SIGTERM, and keeps its credentials", async () => {
    const state = path.join(dir, "kept");
    const first = up("--state", state);
    await ready(first);
    expect(first.output()).toMatch(
      /^mockube is ready \(Kubernetes 1\.36, \d\.\d\d s\)\n {2}API +https:\/\/127\.0\.0\.1:\d+\n {2}web UI +http:\/\/127\.0\.0\.1:\d+\/#\S+\n {2}DNS +127\.0\.0\.1:\d+ \(UDP and TCP\)\n/,
    );
    expect(first.output()).toContain(
      `  state       ${state}\n  cluster     3 nodes, pods start in about a second (--pace brisk)\n`,
    );
    expect(first.output()).toContain(`\n  kubeconfig  ${state}/kubeconfig\n`);
    const config = readFileSync(path.join(state, "kubeconfig"), "utf8");
    expect(parse(config).clusters[0].cluster.server).toBe(api(first));
    expect(statSync(path.join(state, "kubeconfig")).mode & 0o777).toBe(0o600);
    first.kill("SIGINT");
    expect(await first.ended).toMatchObject({ code: 0, stderr: "\nStopping\n" });

    const second = up("--state", state);
    await ready(second);
    const again = readFileSync(path.join(state, "kubeconfig"), "utf8");
    expect(parse(again).users).toEqual(parse(config).users);
    expect(parse(again).clusters[0].cluster["certificate-authority-data"]).toBe(
      parse(config).clusters[0].cluster["certificate-authority-data"],
    );
    expect((await run(["kubeconfig", "--state", state])).stdout).toBe(again);
    expect((await run(["kubeconfig", "--state", state, "--path"])).stdout).toBe(`${state}/kubeconfig\n`);
    second.kill("SIGTERM");
    expect((await second.ended).code).toBe(0);
  });
  it("prints the node count of a new and an existing cluster", async () => {
    const state = path.join(dir, "single");
    for (const counted of ["1 node", "resumed as it was, 1 node"]) {
      const started = up("--state", state, "--nodes", "1");
      await ready(started);
      expect(started.output()).toContain(`  cluster     ${counted}, pods start in about a second (--pace brisk)\n`);
      started.kill("SIGTERM");
      await started.ended;
    }
  });
  it("exits with 0 and cleans up on Ctrl-C during startup", async () => {
    const home = mkdtempSync(path.join(dir, "early-"));
    const started = mockube(["up", "--memory", ...FREE, "--log-level", "silent"], {
      env: { HOME: home, TMPDIR: home },
    });
    running.push(started);
    // the temporary folder shows that startup is under way
    while (!readdirSync(home).some((name) => name.startsWith("mockube-")))
      await new Promise((resolve) => setImmediate(resolve));
    started.kill("SIGINT");
    expect((await started.ended).code).toBe(0);
    expect(readdirSync(home)).toEqual([]);
  });
  it("keeps its state in ~/.mockube by default", async () => {
    await ready(up());
    expect(existsSync(path.join(dir, ".mockube/store.db"))).toBe(true);
    expect(existsSync(path.join(dir, ".mockube/kubeconfig"))).toBe(true);
  });
  it("leaves only the requested kubeconfig with --memory", async () => {
    const home = mkdtempSync(path.join(dir, "home-"));
    const started = mockube(["up", "--memory", ...FREE, "--kubeconfig", "config/here"], {
      cwd: home,
      env: { HOME: home, TMPDIR: home },
    });
    running.push(started);
    await ready(started);
    expect(started.output()).toContain(`export KUBECONFIG=${path.join(home, "config/here")}`);
    started.kill("SIGINT");
    await started.ended;
    expect(existsSync(path.join(home, ".mockube"))).toBe(false);
    expect(existsSync(path.join(home, "config/here"))).toBe(true);
    expect(readdirSync(home)).toEqual(["config"]);
  });
  it("writes a kubeconfig whose context uses the admin user", async () => {
    const file = path.join(dir, "admin");
    const started = up("--memory", "--kubeconfig", file);
    await ready(started);
    const config = parse(readFileSync(file, "utf8"));
    expect(config.contexts[0].context.user).toBe(config.users[0].name);
    expect(config.users[0].name).toMatch(/admin/);
  });
});

describe("CLI: exec", () => {
  const sh = (script: string, ...flags: string[]) =>
    run(["exec", ...flags, "--", "sh", "-c", script], { env: { TMPDIR: dir } });

  it("returns the command's exit code, output and errors", async () => {
    expect(await sh("echo out; echo err >&2; exit 7")).toEqual({ code: 7, stdout: "out\n", stderr: "err\n" });
    expect((await sh("true")).code).toBe(0);
    expect((await sh("kill -TERM $$")).code).toBe(143);
  });
  it("passes stdin and the arguments after -- unchanged", async () => {
    expect((await run(["exec", "--", "cat"], { input: "given" })).stdout).toBe("given");
    expect((await run(["exec", "--", "printf", "%s|", "a b", "--help", "-x"])).stdout).toBe("a b|--help|-x|");
  });
  it("exits with 127 for an unknown command", async () => {
    const end = await run(["exec", "--", "no-such-command"]);
    expect(end).toEqual({ code: 127, stdout: "", stderr: "mockube: no-such-command: command not found\n" });
  });
  it("overrides variables that point to other clusters, and cleans up", async () => {
    const theirs = {
      KUBECONFIG: "/theirs",
      KUBE_CONFIG_PATH: "/theirs",
      KUBERNETES_SERVICE_HOST: "10.96.0.1",
      HELM_KUBEAPISERVER: "https://production",
      K8S_AUTH_KUBECONFIG: "/theirs",
    };
    const show =
      'printf "%s " "$KUBECONFIG" "$MOCKUBE_URL" "$MOCKUBE_DNS" "$KUBE_CONFIG_PATH" $KUBERNETES_SERVICE_HOST $HELM_KUBEAPISERVER $K8S_AUTH_KUBECONFIG; test -s "$KUBECONFIG"';
    const { code, stdout } = await run(["exec", "--", "sh", "-c", show], { env: { ...theirs, TMPDIR: dir } });
    const [config, url, dns, ...others] = stdout.trim().split(" ");
    expect([code, others]).toEqual([0, [config]]);
    expect(url).toMatch(/^https:\/\/127\.0\.0\.1:\d+$/);
    expect(dns).toMatch(/^127\.0\.0\.1:\d+$/);
    expect(existsSync(config)).toBe(false);
    expect(readdirSync(dir).filter((name) => name.startsWith("mockube-"))).toEqual([]);
  });
  it.runIf(kubectl)("gives kubectl a cluster configured by the flags", async () => {
    const end = await sh("kubectl get nodes,sc -o name", "--nodes", "2", "--environment", "kind");
    expect(end).toEqual({
      code: 0,
      stdout: "node/node-0\nnode/node-1\nstorageclass.storage.k8s.io/standard\n",
      stderr: "",
    });
  });
  it("gives concurrent runs separate clusters", async () => {
    const [a, b] = await Promise.all([sh("echo $MOCKUBE_URL"), sh("echo $MOCKUBE_URL")]);
    expect(a.stdout).not.toBe(b.stdout);
  });
});

describe("the package", () => {
  it("bin can be started from any folder, through a link", async () => {
    const link = path.join(dir, "linked");
    symlinkSync(path.join(buildOnce(), "mockube"), link);
    const { execFileSync } = await import("node:child_process");
    expect(execFileSync(link, ["--version"], { cwd: "/", encoding: "utf8" })).toMatch(/^\d+\.\d+\.\d+\n$/);
  });
});
