import { execFile } from "node:child_process";
import { once } from "node:events";
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import http from "node:http";
import http2 from "node:http2";
import type { AddressInfo } from "node:net";
import path from "node:path";
import { afterAll, beforeAll, beforeEach, describe, expect, it, onTestFinished } from "vitest";
import { installedProject, VITEST } from "../runners/project.js";
import { kubeconfigFor } from "./scratch-home.js";

const RUNNERS = process.env.MOCKUBE_TEST_RUNNERS;
const { folder, env } = installedProject();
const home = path.join(folder, "home");
const ownFile = path.join(home, ".kube/config");
const write = (file: string, text: string): void => writeFileSync(path.join(folder, file), text);

/** Stands in for the user's API server, and records the paths that it is asked for. */
let received: string[] = [];
const own = http.createServer((request, response) => response.end(String(received.push(String(request.url)))));
let server: string;
beforeAll(async () => {
  await new Promise<void>((resolve) => own.listen(0, "127.0.0.1", resolve));
  server = `http://127.0.0.1:${(own.address() as AddressInfo).port}`;
  mkdirSync(path.dirname(ownFile), { recursive: true });
  writeFileSync(ownFile, kubeconfigFor(server));
  write("package.json", "{}");
});
afterAll(() => void own.close());
beforeEach(() => {
  received = [];
});

function run(args: string[], variables: NodeJS.ProcessEnv = {}): Promise<string> {
  const user = { HOME: home, KUBECONFIG: undefined, MOCKUBE_OWN_CLUSTER: undefined, SERVER: server, OWN: ownFile };
  return new Promise((resolve, reject) =>
    execFile(
      process.execPath,
      args,
      { cwd: folder, env: { ...env, ...user, ...variables } },
      (error, stdout, stderr) => (error ? reject(new Error(stdout + stderr)) : resolve(stdout + stderr)),
    ),
  );
}

/** Runs a script in a process that has imported a helper, after `before`. */
function runGuarded(script: string, { before = "", variables = {} } = {}): Promise<string> {
  write(
    "script.mjs",
    `import cp, { execSync } from "node:child_process";
    import fs from "node:fs";
    import http from "node:http";
    import http2 from "node:http2";
    import { promisify } from "node:util";
    const { SERVER, OWN, HOME, PATH } = process.env;
    const execFile = promisify(cp.execFile);
    const get = (url, options = {}) => new Promise((resolve, reject) =>
      http.get(url, options, (response) => response.resume().on("end", resolve)).on("error", reject));
    const attempt = async (call) => {
      try { await call(); console.log("passed"); } catch (error) { console.log((error.cause ?? error).message); }
    };
    ${before}
    await import("mockube/node-test");
    ${script}
    process.exit();`,
  );
  return run(["script.mjs"], variables);
}
const lines = (output: string): string[] => output.trim().split("\n");

describe("a process that has imported a test helper", () => {
  it("refuses requests to the user's cluster from every kind of client, and says what to do", async () => {
    const before = `await get(SERVER + "/open"); await (await fetch(SERVER + "/open")).text();`;
    const output = await runGuarded(
      `await attempt(() => get(SERVER + "/api/v1"));
      await attempt(() => get(SERVER.replace("127.0.0.1", "localhost") + "/apis"));
      await attempt(() => get(SERVER, { path: SERVER + "/api/v1" }));
      await attempt(() => fetch(SERVER + "/api/v1", { method: "POST", body: "{}" }));
      await get(SERVER + "/other-service");`,
      { before },
    );
    const refusal = new RegExp(
      `^mockube refused a request to your own cluster, ${server}\\. .*mockube/register.*=allow$`,
    );
    expect(lines(output)).toEqual(Array(4).fill(expect.stringMatching(refusal)));
    expect(received).toEqual(["/open", "/open", "/other-service"]);
  });

  it("sends nothing of a refused HTTP/2 request, on a new or an open connection", async () => {
    const own2 = http2.createServer((request, response) => response.end(String(received.push(request.url))));
    onTestFinished(() => void own2.close());
    await once(own2.listen(0, "127.0.0.1"), "listening");
    const url = `http://127.0.0.1:${(own2.address() as AddressInfo).port}`;
    write("http2.yaml", kubeconfigFor(url));
    const output = await runGuarded(
      `const connect = () => http2.connect("${url}").on("error", () => {});
      const send = (session, headers) => new Promise((resolve, reject) =>
        session.request(headers).on("response", resolve).on("error", reject));
      const open = connect();
      await send(open, { ":path": "/open" });
      await attempt(() => send(open, { ":method": "DELETE", ":path": "/api" }));
      await attempt(() => send(connect(), [":method", "GET", ":path", "/api"]));
      await attempt(() => send(connect(), { ":authority": "kubernetes", ":path": "/api" }));
      await send(connect(), { ":path": "/last" });`,
      { variables: { KUBECONFIG: path.join(folder, "http2.yaml") } },
    );
    expect(lines(output)).toEqual(Array(3).fill(expect.stringContaining("refused a request to your own cluster")));
    expect(received).toEqual(["/open", "/last"]);
  });

  it("saves a kubeconfig that a test's child has replaced, before the next test", async () => {
    const KUBECONFIG = path.join(folder, "replaced.yaml");
    write("replaced.yaml", kubeconfigFor(server));
    write("replace.sh", 'cat "$KUBECONFIG" >replaced.yaml');
    write(
      "replace.mjs",
      `import { execSync } from "node:child_process";
      import { it } from "node:test";
      import { clusterPerTest } from "mockube/node-test";
      clusterPerTest({ nodes: 0 });
      it("replaces", () => void execSync("sh <replace.sh"));
      it("ends without an exit event", () => process.reallyExit(0));`,
    );
    const [, copy] = /Its old content is in (.*)/.exec(await run(["replace.mjs"], { KUBECONFIG })) ?? [];
    expect(readFileSync(copy, "utf8")).toBe(kubeconfigFor(server));
  });

  it("refuses a child that is given the user's kubeconfig", async () => {
    const output = await runGuarded(
      `await attempt(() => execFile("true", ["--kubeconfig=" + OWN]));
      await attempt(() => execFile("true", [".kube/config"], { cwd: HOME }));
      await attempt(() => execSync("true " + OWN));
      await attempt(() => cp.execFileSync("true", { env: { PATH, KUBECONFIG: OWN } }));
      await attempt(() => cp.spawnSync("true", undefined, { env: { PATH, KUBE_CONFIG_PATH: OWN } }));`,
    );
    const refusal = `refused to start a program with your own kubeconfig, ${ownFile}, which leads to ${server}. To reach`;
    expect(lines(output)).toEqual(Array(5).fill(expect.stringContaining(refusal)));
  });

  it("gives a child KUBECONFIG and the guards, unless its environment is the subject of the test", async () => {
    const output = await runGuarded(
      `const script = 'echo "$HOME $KUBECONFIG" \${MOCKUBE_GUARD_FOLDER:+guarded}';
      for (const env of [undefined, { HOME, PATH }, { PATH }, { HOME: "/other", PATH }, {}])
        process.stdout.write(execSync(script, { env }) + (await execFile("/bin/sh", ["-c", script], { env })).stdout);`,
    );
    const hidden = "/dev/null/none-because-no-test-with-a-cluster-runs guarded";
    const expected = [`${home} ${hidden}`, `${home} ${hidden}`, ` ${hidden}`, "/other ", " "];
    expect(output).toBe(expected.map((line) => `${line}\n${line}\n`).join(""));
  });

  it("guards a Node process below a child", async () => {
    write("request.cjs", `fetch(process.env.SERVER + "/api").catch((error) => console.log(error.cause.message));`);
    const output = await runGuarded(
      `execSync(JSON.stringify(process.execPath) + " request.cjs", { stdio: "inherit" });`,
    );
    expect([output, received]).toEqual([expect.stringContaining("refused a request to your own cluster"), []]);
  });

  it("lets a child delete what an earlier one has written to the home folder", async () => {
    await runGuarded(`for (const script of ["echo a >~/token", "rm ~/token", "test ! -e ~/token"]) execSync(script);`);
    expect(readdirSync(home)).toEqual([".kube", ".mockube-shims"]);
  });

  const USES_OWN_CLUSTER = `await get(SERVER + "/api"); console.log(String(execSync('echo "$HOME" ' + OWN)));`;
  it.each([
    ["the test sets KUBECONFIG to its absolute path", "process.env.KUBECONFIG = OWN;", {}],
    ["the guards are off", "", { MOCKUBE_OWN_CLUSTER: "allow" }],
  ])("uses the user's cluster if %s", async (_, choice, variables) => {
    expect(await runGuarded(choice + USES_OWN_CLUSTER, { variables })).toBe(`${home} ${ownFile}\n\n`);
    expect(received).toEqual(["/api"]);
  });

  it("does not take the user's own KUBECONFIG for a choice", () =>
    expect(runGuarded(USES_OWN_CLUSTER, { variables: { KUBECONFIG: ownFile } })).rejects.toThrow("refused a request"));

  it("changes nothing for a user without a kubeconfig", async () => {
    const HOME = path.join(folder, "empty-home");
    mkdirSync(HOME);
    const output = await runGuarded(`console.log(cp.execSync === original, String(execSync("echo $HOME")));`, {
      before: "const original = cp.execSync;",
      variables: { HOME },
    });
    expect([output, readdirSync(HOME)]).toEqual([`true ${HOME}\n\n`, []]);
  });
});

describe("a Node process with the preload", () => {
  /** Runs a shell script below a process that has imported a helper. */
  const runBelow = (script: string, variables = {}): Promise<string> =>
    runGuarded(`cp.spawnSync("sh", ["-c", ${JSON.stringify(script)}], { stdio: "inherit" });`, {
      variables: { NODE: process.execPath, NODE_OPTIONS: undefined, PYTHONPATH: undefined, ...variables },
    });

  it("does not load node:http2", async () =>
    expect(await runBelow(`"$NODE" -p 'process.moduleLoadList.filter((name) => /http2$/.test(name))'`)).toBe("[]\n"));

  it("guards a worker thread that has variables of its own", async () => {
    write(
      "worker.mjs",
      `import { isMainThread, Worker, workerData } from "node:worker_threads";
      const options = { env: { STAGE: "test" }, workerData: process.env.SERVER };
      if (isMainThread) for (const more of [{}, { execArgv: [] }]) new Worker(import.meta.filename, { ...options, ...more });
      else await fetch(workerData + "/api").catch((error) => console.log(process.env.STAGE, process.env.KUBECONFIG, error.cause.message));`,
    );
    const refusal = expect.stringMatching(/^test \/dev\/null\/\S+ mockube refused a request/);
    expect(lines(await runBelow('"$NODE" worker.mjs'))).toEqual([refusal, refusal]);
    expect(received).toEqual([]);
  });

  describe("and an --env-file", () => {
    beforeAll(() => {
      write("setup.cjs", "globalThis.setups = (globalThis.setups ?? 0) + 1;");
      write("first.env", "NODE_OPTIONS=--require ./missing.cjs");
      write("last.env", 'NODE_OPTIONS="--require ./setup.cjs"\r\nPYTHONPATH=src\r\n');
      write(
        "app.cjs",
        `const { argv, env } = process;
        fetch(env.SERVER + "/api").catch(() => console.log(globalThis.setups, argv.slice(2), env.PYTHONPATH.split(":").slice(1).join()));`,
      );
    });

    it("has both the file's options and the guards", async () => {
      const output = await runBelow('"$NODE" --env-file first.env --env-file-if-exists=last.env app.cjs -a "b c"');
      expect(output).toBe("1 [ '-a', 'b c' ] src\n");
      expect(received).toEqual([]);
    });

    it("prefers the user's own variable to the file, as Node does", async () => {
      const output = await runBelow('"$NODE" --env-file=last.env app.cjs', { NODE_OPTIONS: "--no-warnings" });
      expect(output).toBe("undefined [] src\n");
    });

    it("stops if it cannot start again, and runs after following the advice", async () => {
      const fork = `"$NODE" -e 'child_process.fork("app.cjs", { execArgv: ["--env-file=last.env"] })' 2>&1`;
      const output = await runBelow(`${fork}; NODE_OPTIONS="$NODE_OPTIONS --require ./setup.cjs" ${fork}`);
      expect(lines(output)).toEqual([
        expect.stringMatching(
          /^mockube stopped Node, .* in last\.env, .* Append --require \.\/setup\.cjs to the variable/,
        ),
        "1 [] src",
      ]);
    });
  });
});

describe("a test's choice of the user's cluster", () =>
  it.each([[[]], [["--import", "mockube/register"]]])(
    "does not reach the next test, with the flags %j",
    async (flags) => {
      write(
        "choice.mjs",
        `import { describe, it } from "node:test";
      import { clusterPerTest } from "mockube/node-test";
      const request = (name) => fetch(process.env.SERVER + "/api/" + name).catch(() => {});
      const choose = () => void (process.env.KUBECONFIG = process.env.OWN);
      it("chooses without a cluster", () => (choose(), request("first")));
      describe("with clusters", () => {
        clusterPerTest({ nodes: 0 });
        it("does not choose", () => request("second"));
        it("chooses", () => (choose(), request("third")));
      });
      it("does not choose", () => request("fourth"));`,
      );
      await run([...flags, "choice.mjs"]);
      expect(received).toEqual(["/api/first", "/api/third"]);
    },
  ));

describe("a later file in the same worker, which does not use mockube", () => {
  const LATER = `test("chooses", async () => {
    await expect(fetch(process.env.SERVER + "/api/unchosen")).rejects.toThrow();
    process.env.KUBECONFIG = process.env.OWN;
    await fetch(process.env.SERVER + "/api/chosen");
  });`;
  /** Both runners begin with the larger file. */
  const PADDING = `\n//${"-".repeat(1000)}`;

  it("stays guarded in Vitest until it chooses a cluster", async () => {
    write("a.v.test.mjs", `import { test } from "mockube/vitest"; test("hides", () => {});${PADDING}`);
    write("b.v.test.mjs", `import { expect, test } from "vitest"; ${LATER}`);
    await run([...VITEST, "--no-isolate", "--maxWorkers=1", "--no-cache", "v.test"], { KUBECONFIG: ownFile });
    expect(received).toEqual(["/api/chosen"]);
  });

  if (RUNNERS)
    it("stays guarded in Jest until it chooses a cluster", async () => {
      write("a.jest.cjs", `require("mockube/jest"); test("hides", () => {});${PADDING}`);
      write("b.jest.cjs", LATER);
      const jest = path.join(RUNNERS, "node_modules/jest/bin/jest.js");
      await run([jest, "-i", "--no-cache", "--transform={}", "--testMatch=**/*.jest.cjs"]);
      expect(received).toEqual(["/api/chosen"]);
    });
});
