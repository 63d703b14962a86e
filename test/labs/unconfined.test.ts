/** Labs as they run on Windows: in the simulated shell, with the user's own kubectl. */
import { once } from "node:events";
import { existsSync, mkdtempSync, rmSync } from "node:fs";
import os from "node:os";
import path from "node:path";
import { afterAll, afterEach, beforeAll, describe, expect, it, onTestFinished, vi } from "vitest";
import { WebSocket } from "ws";
import { type Cluster, startCluster } from "../../cluster/index.js";
import { type Lab, readLab } from "../../labs/definition/format.js";
import { type FindSandbox, openMachine, type SoloMachine } from "../../labs/engine/machine.js";
import { runLab } from "../../labs/engine/start.js";
import { playLab } from "../../labs/play/index.js";
import { mapFileArguments, withUnixLineEndings } from "../../labs/unconfined/arguments.js";
import { openUnconfined } from "../../labs/unconfined/index.js";
import { replaceHostPath } from "../../labs/unconfined/paths.js";
import { servePage } from "../../ui/server/index.js";
import { hasTool } from "../support/tools.js";
import { writeLabFiles } from "./course/own-labs.js";

const folder = mkdtempSync(path.join(os.tmpdir(), "김 민수, "));
afterAll(() => rmSync(folder, { recursive: true, force: true }));
afterEach(() => vi.unstubAllEnvs());

const newFolder = (): string => mkdtempSync(path.join(folder, "lab-"));
const labOnWindows = async (fields: object): Promise<Lab> => ({
  ...(await readLab(writeLabFiles(newFolder(), { steps: [{}], ...fields }, {}))),
  lacksHostShell: true,
});

describe("the command line of an unconfined kubectl", () => {
  it.each([
    "apply -f <a>,<b> -f<c> --filename=<d> -Rf <e> -k <f>",
    "apply -f - -f https://example.com/web.yaml",
    "create configmap a --from-file <a> --from-file=key=<b>,<c> --from-literal=path=/tmp",
    "create secret tls a --cert <a> --key=<b>",
    "-n cp cp -c main <a> web:/a",
    "kustomize <a> -o <b>",
    "get pods -o jsonpath-file=<a> -o jsonpath={.file=a}",
    "apply -f C:\\Downloads\\web.yaml",
    "logs -f web",
    "exec web -- tail -f /a",
  ])("has its files in %s", (line) => {
    const args = line.replace(/[<>]/g, "").split(" ");
    expect(mapFileArguments(args, (file) => `<${file}>`).join(" ")).toBe(line);
  });

  it("turns off CRLF only for commands that open an editor", () => {
    expect(withUnixLineEndings(["-n", "a", "edit", "pv"])).toContain("--windows-line-endings=false");
    expect(withUnixLineEndings(["get", "clusterrole", "edit"])).toHaveLength(3);
  });

  it.each([
    [String.raw`stored to "C:\\a (b)\\home\\.kube\\x.yaml"`, 'stored to "/shell/.kube/x.yaml"'],
    [String.raw`replace -f C:\a (b)\home\x.yaml a\b`, String.raw`replace -f /shell/x.yaml a\b`],
    [String.raw`C:\a (b)\homes`, String.raw`C:\a (b)\homes`],
  ])("shows the shell's path in %s", (message, expected) =>
    expect(replaceHostPath(message, String.raw`C:\a (b)\home`, "/shell")).toBe(expected),
  );
});

describe("a lab with sandbox: true", () => {
  const fail = () => Promise.reject(new Error("no namespaces"));
  it.each<[string, FindSandbox | undefined, RegExp]>([
    ["is not configured", undefined, /runs only in a sandbox/],
    ["is missing", async () => "only Linux", /runs only in a sandbox/],
    ["cannot be probed", fail, /no namespaces/],
    ["does not open", async () => fail, /could not be prepared/],
    ["is the unconfined one", async () => openUnconfined, /cannot use an unconfined kubectl/],
  ])("runs no kubectl if the sandbox %s", async (_, findSandbox, message) => {
    const lab = await labOnWindows({
      sandbox: true,
      steps: [{ before: "kubectl config set-context a --kubeconfig ran" }],
    });
    for (const lacksHostShell of [true, false]) {
      const options = { language: "en", executable: "", state: newFolder(), findSandbox };
      await expect(runLab({ ...lab, lacksHostShell }, options, { url: () => undefined })).rejects.toThrow(message);
      expect(existsSync(path.join(options.state, "shell/homes/learner/ran"))).toBe(false);
    }
    expect((await playLab(lab, { findSandbox })).problems).toEqual([expect.stringMatching(message)]);
  });
});

describe.skipIf(!hasTool("kubectl"))("a lab without a shell on the host", () => {
  const state = newFolder();
  let cluster: Cluster;
  let machine: SoloMachine;
  async function start(): Promise<void> {
    cluster = await startCluster({ state, dnsPort: false });
    const owner = { cluster, lab: await labOnWindows({}), language: () => "en", resetStep: async () => {} };
    machine = await openMachine(path.join(state, "shell"), openUnconfined, owner);
  }
  const stop = (): Promise<unknown> => machine.close().then(() => cluster.stop());
  const run = async (script: string): Promise<string> =>
    (await machine.home.runAsLearner(`set +e; exec 2>&1; ${script}`)).stdout;

  async function openTerminal() {
    const page = await servePage({ port: 0 }, "token", () => ({ routes: {}, terminals: machine.terminals }));
    const socket = new WebSocket(`ws://${new URL(page.url).host}/terminal`, ["mockube", "token"]);
    onTestFinished(() => {
      socket.terminate();
      page.close();
    });
    let screen = "";
    socket.on("message", (text) => (screen += text));
    await once(socket, "open");
    return {
      resize: (columns: number, rows: number) => socket.send(JSON.stringify({ columns, rows })),
      async type(keys: string, expected: RegExp): Promise<string> {
        screen = "";
        socket.send(JSON.stringify({ keys }));
        await expect.poll(() => screen).toMatch(expected);
        return screen;
      },
    };
  }

  beforeAll(async () => {
    await start();
    await run("kubectl run web --image nginx");
    await cluster.wait("pod/web", "ready");
  });
  afterAll(stop);

  it("runs setups, solutions and checks in the simulated shell, and asks for no sandbox", async () => {
    const checks = [{ name: "done", run: "kubectl get configmap -o name laptop", host: true }];
    const step = { before: "hostname > name", solution: "kubectl create configmap $(cat name)", checks };
    const findSandbox = vi.fn();
    expect((await playLab(await labOnWindows({ steps: [step] }), { isQuick: true, findSandbox })).problems).toEqual([]);
    expect(findSandbox).not.toHaveBeenCalled();
  });

  it("never gives kubectl the user's kubeconfig", async () => {
    const home = writeLabFiles(newFolder(), { steps: [] }, { ".kube/config": "contexts: [{name: production}]" });
    vi.stubEnv("HOME", home).stubEnv("KUBECONFIG", `${home}/.kube/config`);
    const list = "kubectl config get-contexts -o name";
    expect(await run(`${list}; HOME= KUBECONFIG= ${list}; KUBECONFIG='${home}/.kube/config' ${list}`)).toBe(
      "mockube\nmockube\n",
    );
  });

  it("shares files outside the home folder and behind links, and names them as the shell does", async () => {
    const script = `mkdir /tmp/d; echo hi > /tmp/d/a; ln -s /tmp/d link; ln -s /tmp/d/a b
      kubectl cp link/a web:/a; kubectl cp web:a ../../opt/a; cat /opt/a
      kubectl create configmap a --from-file b --dry-run=client -o jsonpath={.data}; kubectl apply -f /tmp/missing`;
    expect(await run(script)).toBe('hi\n{"b":"hi\\n"}error: the path "/tmp/missing" does not exist\n');
  });

  it("runs kubectl's editor and diff in the simulated shell", async () => {
    const script = `kubectl create configmap colour --from-literal a=red --dry-run=client -o yaml | tee c.yaml | kubectl create -f -
      EDITOR='sed -i s/red$/blue/' kubectl edit configmap colour; kubectl diff -f c.yaml; echo code $?`;
    expect(await run(script)).toMatch(/colour edited\n.*- {2}a: blue\n\+ {2}a: red\n.*code 1\n$/s);
    const [, copy] = /stored to "(.*)"/.exec(await run("EDITOR='sed -i s/colour/x/' kubectl edit cm colour")) ?? [];
    expect(await run(`cat ${copy}`)).toContain("name: x");
  });

  it.each([
    "kubectl exec -it web -- sh",
    "KUBECTL_REMOTE_COMMAND_WEBSOCKETS=false kubectl exec -it web -- sh",
    "kubectl run -it --rm box --image busybox --restart Never -- sh",
  ])("gives a terminal to %s", async (command) => {
    const { type, resize } = await openTerminal();
    resize(101, 31);
    expect(await type(`${command}\rstty size\r`, /31 101/)).not.toContain("Unable");
    resize(90, 20);
    await type("sh -c 'stty size; sleep 1000'\r", /20 90/);
    await type("\x03", /# /);
    await type("exit 3\r", /learner:.*\$ /);
    await type("echo code $?\r", /code 3/);
  });

  it("reaches a port-forward until Ctrl-C", async () => {
    const { type } = await openTerminal();
    const [address] = /127[\d.:]+/.exec(await type("kubectl port-forward web :80\r", /-> 80/)) ?? [];
    expect(await run(`curl -s ${address}`)).toContain("Welcome to nginx");
    await type("\x03", /learner:.*\$ /);
    expect(await run(`curl -s ${address}; echo $?`)).toMatch(/7\n$/);
  });

  it("finds the cluster's new port after a resume, and keeps the learner's settings", async () => {
    await run("kubectl config set-credentials jane --token secret");
    await stop();
    await start();
    expect(await run("kubectl get pod web -o name; grep -c jane .kube/config")).toBe("pod/web\n1\n");
  });
});
