import { execFile } from "node:child_process";
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import os from "node:os";
import path from "node:path";
import { pathToFileURL } from "node:url";
import { promisify } from "node:util";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { hasNamespaces, hasTool } from "../support/tools.js";
import { buildOnce, mockube, run, type Started } from "./mockube.js";

const executable = (): string => path.join(buildOnce(), "mockube");

describe("a wrapped command, if the user has a cluster", () => {
  const home = mkdtempSync(path.join(os.tmpdir(), "mockube-own-"));
  const state = path.join(home, "state");
  const kubeconfig = path.join(state, "kubeconfig");
  const env = { HOME: home, MOCKUBE_STATE: state, KUBECONFIG: kubeconfig, MOCKUBE_OWN_CLUSTER: undefined };
  const exec = (script: string, ...args: string[]) =>
    run(["exec", "--nodes", "0", "--", "sh", "-c", script, executable(), ...args], { env });
  function write(name: string, text: string): string {
    const file = path.join(home, name);
    mkdirSync(path.dirname(file), { recursive: true });
    writeFileSync(file, text);
    return file;
  }
  let own: Started;
  beforeAll(async () => {
    own = mockube(["up", "--port", "0", "--dns-port", "0", "--no-page", "--nodes", "0"], { env });
    await own.shows(/API +https/);
  });
  afterAll(async () => {
    own.kill("SIGKILL");
    await own.ended;
    rmSync(home, { recursive: true, force: true });
  });

  it("is refused by exec if it names that kubeconfig, and runs as the refusal advises", async () => {
    const refusal = /names your own kubeconfig, .*, which leads to https:.*\$KUBECONFIG.*sh -c.*=allow\n$/;
    for (const word of [`--kubeconfig=${kubeconfig}`, `KUBECONFIG=${kubeconfig}`])
      expect(await exec("echo started", word)).toEqual({ code: 1, stdout: "", stderr: expect.stringMatching(refusal) });
    expect(await exec('grep -q "$MOCKUBE_URL" "$KUBECONFIG"')).toEqual({ code: 0, stdout: "", stderr: "" });
    const allowed = { env: { ...env, MOCKUBE_OWN_CLUSTER: "allow" } };
    expect((await run(["exec", "--", "sh", "-c", "echo $HOME", kubeconfig], allowed)).stdout).toBe(`${home}\n`);
  });

  it("has the real home folder, so that emptying a copy keeps the original", async () => {
    mkdirSync(path.join(home, "fixtures"));
    const fixture = write("fixtures/orders", "precious");
    const listHome = (): string[] => readdirSync(home).filter((name) => name !== ".mockube-shims");
    const before = listHome();
    const { stdout } = await exec('echo "$HOME"; cp -r ~/fixtures ~/copy; rm -rf ~/copy/*; rmdir ~/copy');
    expect([stdout, readFileSync(fixture, "utf8"), listHome()]).toEqual([`${home}\n`, "precious", before]);
  });

  it.skipIf(!hasTool("kubectl"))("reaches that cluster in a script only as the refusal advises", async () => {
    const command = `kubectl --kubeconfig '${kubeconfig}' get namespace default -o name`;
    const { stdout, stderr } = await exec(
      'sh "$1"',
      write("choose.sh", `${command}; MOCKUBE_OWN_CLUSTER=allow ${command}`),
    );
    expect([stdout, stderr]).toEqual([
      "namespace/default\n",
      expect.stringMatching(/^mockube refused to run kubectl.*\n$/),
    ]);
  });

  describe("in Node", () => {
    const REQUEST = `const { env } = process, text = require("fs").readFileSync(env.HOME + "/state/kubeconfig", "utf8");
      const request = () => new Promise((resolve) => require("https")
        .get(/server: (.*)/.exec(text)[1] + "/api", { rejectUnauthorized: false }, (response) => resolve(response.resume().statusCode))
        .on("error", (error) => resolve(error.message.split(",")[0])));`;
    const node = async (script: string, start = "node") => {
      const { stdout, stderr } = await exec(
        'sh "$1"',
        write("start.sh", `${start} '${write("main.cjs", REQUEST + script)}'`),
      );
      return stdout + stderr;
    };

    it("refuses requests to that cluster, even if the program sets KUBECONFIG, until it turns the guards off", async () => {
      const script = `env.KUBECONFIG = env.HOME + "/state/kubeconfig";
        request().then(console.log).then(() => { env.MOCKUBE_OWN_CLUSTER = "allow"; return request(); }).then(console.log)`;
      expect(await node(script)).toMatch(/^mockube refused a request to your own cluster\n40[13]\n$/);
    });

    it("gives a child the run's cluster after the program has deleted KUBECONFIG", async () => {
      const script = `const { KUBECONFIG } = env; delete env.KUBECONFIG;
        console.log(String(require("child_process").execSync("echo $KUBECONFIG")).trim() === KUBECONFIG)`;
      expect(await node(script)).toBe("true\n");
    });

    it("does not take an inherited KUBECONFIG for a choice, and still starts other programs", async () => {
      const script = `request().then((result) => console.log(result, String(require("child_process").execSync("echo $KUBECONFIG"))))`;
      expect(await node(script, `KUBECONFIG='${kubeconfig}' node`)).toBe(
        "mockube refused a request to your own cluster /dev/null/none-because-mockube-hides-your-own-cluster\n\n",
      );
    });

    it("gives KUBECONFIG to a child that has only HOME and PATH", async () => {
      const script = `const { HOME, PATH } = env; console.log(String(require("child_process").execSync("echo $KUBECONFIG", { env: { HOME, PATH } })).trim() === env.KUBECONFIG)`;
      expect(await node(script)).toBe("true\n");
    });

    it("leaves NODE_OPTIONS unset for a script that gives it a default", async () =>
      // biome-ignore lint/suspicious/noTemplateCurlyInString: this is the shell's syntax
      expect((await exec('echo "${NODE_OPTIONS:-default}"')).stdout).toBe("default\n"));

    it("gives a pod's local program none of the guards' variables", async () => {
      const script = `require(${JSON.stringify(path.join(buildOnce(), "../dist/cluster/index.cjs"))})
        .startCluster({ pace: "instant", run: [{ image: "app", command: ["printenv"], mounts: false }] }).then(async (cluster) => {
          await cluster.apply({ apiVersion: "v1", kind: "Pod", metadata: { name: "app" }, spec: { restartPolicy: "Never", containers: [{ name: "app", image: "app" }] } });
          await cluster.wait("pod/app", (pod) => pod.status.phase === "Succeeded");
          console.log(await cluster.logs("pod/app"));
          await cluster.stop();
        })`;
      const output = await node(script);
      expect(output).toContain("KUBERNETES_SERVICE_HOST=");
      expect(output).not.toMatch(/guard-|-guard|_GUARD_/);
    });

    it("lets mockube itself use the cluster that a flag selects", async () =>
      expect(await exec('"$0" check --state "$1"', state)).toMatchObject({ code: 0, stderr: "" }));
  });

  for (const shell of ["bash", "zsh", "fish"] as const)
    it.skipIf(shell !== "bash" && !hasTool(shell))(
      `keeps KUBECONFIG after the startup file of ${shell} -i`,
      async () => {
        const [file, text] = {
          bash: [".bashrc", `export KUBECONFIG=${kubeconfig} READ=yes`],
          zsh: [".zshrc", `export KUBECONFIG=${kubeconfig} READ=yes`],
          fish: [".config/fish/config.fish", `set -gx KUBECONFIG ${kubeconfig}; set -gx READ yes`],
        }[shell];
        write(file, text);
        const commands = 'echo "read: $READ"; grep -c "$MOCKUBE_URL" "$KUBECONFIG"';
        // fish cannot read from the socket that Node gives a child as its input.
        const args = ["-c", 'echo "$1" | "$0" exec --nodes 0 -- "$2" -i', executable(), commands, shell];
        const { stdout } = await promisify(execFile)("sh", args, { env: { ...process.env, ...env } });
        expect(stdout).toContain("read: yes\n1\n");
      },
    );

  it.skipIf(!hasNamespaces())("has shims even if the temporary folder is mounted with noexec", async () => {
    const script = `mkdir noexec; mount -t tmpfs -o noexec none noexec; TMPDIR=$PWD/noexec "$0" exec --nodes 0 -- sh -c 'env -i HOME="$HOME" printenv KUBECONFIG'`;
    const args = ["--map-root-user", "--mount", "sh", "-ec", script, executable()];
    const { stdout } = await promisify(execFile)("unshare", args, { env: { ...process.env, ...env }, cwd: home });
    expect(stdout).toContain("/noexec/");
    expect(readdirSync(path.join(home, ".mockube")).join()).not.toContain("mockube-");
  });

  it.skipIf(!hasTool("kubectl"))(
    "stops kubectl in a lab's nested shell whose startup file sets KUBECONFIG",
    async () => {
      write(".bashrc", `export KUBECONFIG=${kubeconfig}`);
      const script = "kubectl get nodes -o name; bash -ic 'kubectl get nodes' </dev/null";
      const args = ["lab", "start", "first-pod", "--page-port", "0", "--", "sh", "-c", script];
      const { stdout, stderr } = await run(args, { env });
      expect(stdout).toContain("\nnode/");
      expect(stderr).toContain("mockube refused to run kubectl with your own kubeconfig");
    },
  );

  it("gets a warning from run", async () => {
    const { stderr } = await run(["run", "deployment/none", "--", "true", kubeconfig], { env });
    expect(stderr).toContain(`names your own kubeconfig, ${kubeconfig}`);
  });

  it("is refused by explore", async () => {
    const { code, stderr } = await run(["explore", home, "--", "true", "state/kubeconfig"], { env, cwd: home });
    expect([code, stderr]).toEqual([1, expect.stringContaining("names your own kubeconfig")]);
  });

  it("is warned that kubeconfig prints the user's cluster, unless a flag selects that", async () => {
    const { stdout, stderr } = await exec('"$0" kubeconfig --path; "$0" kubeconfig --path --state "$1"', state);
    expect(stdout).toBe(`${kubeconfig}\n`.repeat(2));
    expect(stderr).toMatch(/^[^\n]*kubectl uses the temporary cluster[^\n]*\n$/);
  });

  it("sees the test's cluster under mockube/register, and cannot stop the user's by accident", async () => {
    const script = `import { spawnSync } from "node:child_process";
      for (const args of ["down --delete --yes", "kubeconfig --path", "status --json"])
        spawnSync(process.argv[1], args.split(" "), { stdio: "inherit" });
      console.log(process.env.KUBECONFIG);`;
    const register = pathToFileURL(path.join(buildOnce(), "../dist/runners/register.js")).href;
    const args = ["--import", register, "--input-type=module", "-e", script, executable()];
    const { stdout, stderr } = await promisify(execFile)(process.execPath, args, { env: { ...process.env, ...env } });
    const [printedPath, status, testKubeconfig] = stdout.split("\n");
    expect(stderr).toMatch(/^.*temporary cluster of a test, which stops.*\n.*this command reads.*cluster of a test/);
    expect([printedPath, JSON.parse(status)]).toMatchObject([
      kubeconfig,
      { status: "running", kubeconfig: testKubeconfig },
    ]);
    expect((await run(["status"], { env })).code).toBe(0);
  });

  it("sees the temporary cluster in status, and stops the user's only if a flag selects it", async () => {
    const status = await exec('echo "$MOCKUBE_URL"; "$0" status --json');
    const [url, json] = status.stdout.split("\n");
    expect(JSON.parse(json)).toMatchObject({ status: "running", url });

    const down = await exec('"$0" down --delete --yes; "$0" status --state "$1" && "$0" down --state "$1"', state);
    expect(down.stderr).toContain(`If you mean the cluster in ${state}, add --state`);
    expect(down.stdout).toMatch(/^mockube is running.*mockube has stopped\n$/s);
  });
});
