import type { ChildProcess } from "node:child_process";
import { randomBytes } from "node:crypto";
import { mkdir, mkdtemp, readFile, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import path from "node:path";
import { afterAll, beforeAll, expect, it, onTestFinished, vi } from "vitest";
import { describeAcceptance, type Kubectl } from "../support/kubectl.js";

const pod = (name: string, spec: object, labels: object = {}) => ({
  apiVersion: "v1",
  kind: "Pod",
  metadata: { name, labels },
  spec,
});
const busybox = (name: string, script: string) => ({ name, image: "busybox:1.36", command: ["sh", "-c", script] });
const PODS = {
  apiVersion: "v1",
  kind: "List",
  items: [
    pod("two", {
      terminationGracePeriodSeconds: 0,
      initContainers: [busybox("first", "echo initialized")],
      containers: [busybox("a", "echo one; echo two >&2; sleep 3600"), busybox("b", "echo three; sleep 3600")],
    }),
    pod("over", { restartPolicy: "Never", containers: [busybox("main", "echo finished; exit 3")] }),
    pod("nowhere", { nodeSelector: { no: "such" }, containers: [busybox("main", "sleep 3600")] }),
    pod(
      "web",
      { containers: [{ name: "nginx", image: "nginx:1.27", ports: [{ containerPort: 80, name: "http" }] }] },
      { app: "web" },
    ),
    {
      apiVersion: "v1",
      kind: "Service",
      metadata: { name: "web" },
      spec: { selector: { app: "web" }, ports: [{ port: 8080, targetPort: "http" }] },
    },
  ],
};

/** A command line, its stdin, and the expected exit code, stdout and part of stderr. */
type Case = [line: string, input: string | undefined, code: number, stdout: string, stderr?: string];

const CASES: readonly Case[] = [
  ["logs two", undefined, 0, "one\ntwo\n", "Defaulted container"],
  ["logs two -c a --tail=1", undefined, 0, "two\n"],
  ["logs two -c a --limit-bytes=5", undefined, 0, "one\nt"],
  ["logs two -c first", undefined, 0, "initialized\n"],
  ["logs two -c b --since-time=2100-01-01T00:00:00Z", undefined, 0, ""],
  ["logs -f over", undefined, 0, "finished\n"],
  ["logs two -c x", undefined, 1, "", "container x is not valid for pod two"],
  ["logs two -c a -p", undefined, 1, "", 'previous terminated container "a" in pod "two" not found'],
  ["logs nowhere", undefined, 0, ""],
  ["logs none", undefined, 1, "", 'pods "none" not found'],
  [
    "exec two -c b -- sh -c 'echo out; echo err >&2; exit 42'",
    undefined,
    42,
    "out\n",
    "err\ncommand terminated with exit code 42",
  ],
  ["exec -i two -c b -- sh -c 'read x; cat; echo $x'", "first\nrest\n", 0, "rest\nfirst\n"],
  ["exec two -c b -- no-such-command", undefined, 1, "", 'exec: "no-such-command": executable file not found in $PATH'],
  ["exec over -- ls", undefined, 1, "", "cannot exec into a container in a completed pod; current phase is Failed"],
  ["exec nowhere -- ls", undefined, 1, "", "pod nowhere does not have a host assigned"],
  ["exec two -c first -- ls", undefined, 1, "", 'container not found ("first")'],
  ["attach over", undefined, 1, "", "cannot attach a container in a completed pod"],
  [
    "port-forward over :80",
    undefined,
    1,
    "",
    "unable to forward port because pod is not running. Current status=Failed",
  ],
  ["run quick -i --rm --restart=Never --image=busybox:1.36 -- echo hello", undefined, 0, "hello\n"],
  [
    "run typed -i --rm --restart=Never --image=busybox:1.36 -- sh -c 'echo begun; cat; exit 5'",
    "typed\n",
    5,
    "begun\ntyped\n",
  ],
  ["debug -i two --image=busybox:1.36 -c look -- hostname", undefined, 0, "two\n"],
];

const first = (child: ChildProcess): Promise<string> =>
  new Promise((resolve, reject) => {
    child.stdout?.once("data", (text) => resolve(String(text)));
    child.on("close", (code) => reject(new Error(`it ended with ${code}`)));
  });

describeAcceptance(
  "kubectl: inside pods",
  (fresh) => {
    let kubectl: Kubectl;
    let folder = "";
    beforeAll(async () => {
      folder = await mkdtemp(path.join(tmpdir(), "inside-"));
      kubectl = await fresh("inside");
      await kubectl.runOrThrow("create -f -", PODS);
      await kubectl.waitForReady("two", "web");
      await kubectl.waitForOutput("get pod over -o jsonpath={.status.phase}", "Failed");
    });
    afterAll(() => rm(folder, { recursive: true, force: true }));

    it.each<Case>([...CASES])(
      "returns the expected output and exit code for %s",
      async (line, input, code, stdout, stderr = "") => {
        const result = await kubectl.run(line, input);
        // ignore kubectl's own "pod deleted" line
        expect([result.code, result.stdout.replace(/^pod ".*" deleted.*\n/m, "")]).toEqual([code, stdout]);
        expect(result.stderr).toContain(stderr);
        expect(result.stderr).not.toMatch(/couldn't attach|Unhandled|Encoding/);
      },
    );

    // The other tests use SPDY. This command prints nothing before its input, which old kubectls could discard.
    it("exec works over a WebSocket", async () => {
      vi.stubEnv("KUBECTL_REMOTE_COMMAND_WEBSOCKETS", "true");
      onTestFinished(() => void vi.unstubAllEnvs());
      const line = "exec -i two -c b -- sh -c 'cat; echo err >&2; exit 42'";
      expect(await kubectl.run(line, "typed\n")).toEqual({
        code: 42,
        stdout: "typed\n",
        stderr: expect.stringContaining("err\ncommand terminated with exit code 42"),
      });
    });

    it("cp copies a folder both ways, with spaces and Unicode in names", async () => {
      const [there, back] = [path.join(folder, "a folder"), path.join(folder, "back")];
      await mkdir(path.join(there, "한국어"), { recursive: true });
      const large = randomBytes(20 * 1024 * 1024);
      await writeFile(path.join(there, "한국어", "파일 이름"), large);
      await writeFile(path.join(there, "empty"), "");
      await kubectl.runOrThrow(`cp '${there}' 'two:/tmp/a copy' -c b`);
      expect(await kubectl.runOrThrow("exec two -c b -- find '/tmp/a copy' -type f")).toBe(
        "/tmp/a copy/empty\n/tmp/a copy/한국어/파일 이름",
      );
      await kubectl.runOrThrow(`cp 'two:/tmp/a copy' '${back}' -c b`);
      expect((await readFile(path.join(back, "한국어", "파일 이름"))).equals(large)).toBe(true);
    });

    it.each(["pod/web :80", "pod/web :http", "svc/web :8080"])(
      "port-forward %s carries concurrent connections",
      async (what) => {
        const child = kubectl.start(`port-forward ${what}`);
        try {
          const [, port] = /127\.0\.0\.1:(\d+) -> 80/.exec(await first(child)) ?? [];
          const pages = await Promise.all(
            Array.from({ length: 10 }, async () => (await fetch(`http://127.0.0.1:${port}/`)).text()),
          );
          for (const page of pages) expect(page).toContain("Welcome to nginx!");
        } finally {
          child.kill();
        }
      },
    );
  },
  { nodes: 1 },
);
