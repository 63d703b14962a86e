import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import os from "node:os";
import path from "node:path";
import { afterAll, beforeAll, expect, it } from "vitest";
import { WebSocket } from "ws";
import { type LabClass, openClass } from "../../../labs/class/class.js";
import type { CheckResult } from "../../../ui/protocol/lab.js";
import { SOCKET_PROTOCOL, type TerminalMessage } from "../../../ui/protocol/terminal.js";
import { createPageApi } from "../../../ui/requests/api.js";
import { blocksOf } from "../../support/recipes.js";
import { WAIT_MS } from "../../support/wait-for.js";
import { describeSandboxed, SANDBOX } from "./sandbox.js";

const LAB =
  "level: beginner\nminutes: 10\nsteps:\n- checks: [{name: note, run: cat note, prints: kept}]\n  solution: echo kept > note\n";
const WORDS = "# Maps\n\n## One\n\nCreate it.\n\n### Missing: note\nno note\n";
const MAP = "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: first}\n";

/** Colour codes, terminal modes and carriage returns. */
// biome-ignore lint/suspicious/noControlCharactersInRegex: the shell writes them
const CONTROL = /\x1b\[[?\d;]*[A-Za-z]|\r/g;

/** A terminal of a page. */
class Screen {
  private text = "";
  private look = (): void => {};
  private readonly socket: WebSocket;

  constructor(link: string) {
    const { origin, hash } = new URL(link);
    this.socket = new WebSocket(`${origin.replace("http", "ws")}/terminal`, [SOCKET_PROTOCOL, hash.slice(1)], {
      origin,
    });
    this.socket.on("open", () => this.say({ columns: 100, rows: 30 }));
    this.socket.on("message", (data) => {
      this.text += String(data).replace(CONTROL, "");
      this.say({ read: String(data).length });
      this.look();
    });
  }
  private say(message: TerminalMessage): void {
    this.socket.send(JSON.stringify(message));
  }
  /** Waits for the pattern to appear after the previous match, and returns the text up to its end. */
  shows(pattern: RegExp): Promise<string> {
    return new Promise((resolve, reject) => {
      const timer = setTimeout(() => reject(new Error(`no ${pattern} in ${JSON.stringify(this.text)}`)), WAIT_MS);
      this.look = () => {
        const found = pattern.exec(this.text);
        if (!found) return;
        clearTimeout(timer);
        this.look = () => {};
        const end = found.index + found[0].length;
        resolve(this.text.slice(0, end));
        this.text = this.text.slice(end);
      };
      this.look();
    });
  }
  type(keys: string): void {
    this.say({ keys });
  }
  /** Runs a line, and returns what it prints. */
  async run(line: string): Promise<string> {
    this.type(`${line}; echo "=$?="\r`);
    await this.shows(/\n/);
    return (await this.shows(/=\d+=\n/)).trim();
  }
  close(): Promise<void> {
    return new Promise((resolve) => this.socket.on("close", () => resolve()).close());
  }
}

describeSandboxed("a learner's terminal", () => {
  let folder: string;
  let opened: LabClass;
  let screen: Screen;
  beforeAll(async () => {
    folder = mkdtempSync(path.join(os.tmpdir(), "class-"));
    const lab = path.join(folder, "maps");
    mkdirSync(path.join(lab, "files"), { recursive: true });
    for (const [name, text] of [
      ["lab.yaml", LAB],
      ["en.md", WORDS],
      ["files/map.yaml", MAP],
    ] as const)
      writeFileSync(path.join(lab, name), text);
    const address = { bindAddress: "127.0.0.1", host: "127.0.0.1" };
    opened = await openClass({
      folder: path.join(folder, "class"),
      address,
      names: ["you", "김민수"],
      lab,
      port: 0,
      language: "en",
      pace: "instant",
      openSandbox: SANDBOX,
    });
    screen = new Screen(opened.learners[0].link);
    await screen.shows(/you:~\$ /);
  });
  afterAll(async () => {
    await screen?.close();
    await opened?.stop();
    rmSync(folder, { recursive: true, force: true });
  });

  it("has the files of the lab, and a kubectl that uses them", async () => {
    expect(await screen.run("ls; whoami; pwd")).toBe("map.yaml\nyou\n/home/you\n=0=");
    expect(await screen.run("kubectl apply -f map.yaml")).toBe("configmap/first created\n=0=");
    expect(await screen.run("kubectl get nosuch")).toContain('the server doesn\'t have a resource type "nosuch"\n=1=');
    screen.type("kubectl apply -f - <<END\rkind: ConfigMap\rapiVersion: v1\rmetadata: {name: second}\rEND\r");
    await screen.shows(/configmap\/second created[\s\S]*\$ /);
  });
  it("runs kubectl in pipelines without consuming the shell's stdin", async () => {
    const loop = "kubectl get cm first second -o name | while read one; do kubectl get $one -o name; done";
    expect(await screen.run(loop)).toBe("configmap/first\nconfigmap/second\n=0=");
    expect(await screen.run("kubectl get --raw /openapi/v2 | wc -c")).toMatch(/^\d{7,}\n=0=$/);
    expect(await screen.run("kubectl get --raw /openapi/v2 | head -c 1")).toBe("{=0=");
  });
  it("completes object names with Tab", async () => {
    screen.type("k get configmaps fi\t-o name\r");
    await screen.shows(/\nconfigmap\/first\n/);
  });
  it("keeps the namespace that the learner chooses, also for mockube why", async () => {
    await screen.run(
      "kubectl create namespace shop; kubectl config set-context --current --namespace=shop; kubectl create deployment web --image=nosuch.example/web",
    );
    expect(await screen.run("mockube why deployment/web")).toContain("web");
    expect(await screen.run("mockube why -n default deployment/web")).toContain('"web" not found\n=1=');
    expect(await screen.run("kubectl config set-context --current --namespace=; mockube lab check")).toContain(
      'use the "Check" button in the web UI instead of this command. An exam offers no help until it ends.\n=1=',
    );
  });
  it("answers mockube commands in the language of the learner's page, not the teacher's", async () => {
    const { origin, hash } = new URL(opened.learners[0].link);
    const own = createPageApi(hash.slice(1), origin);
    await own.request("/lab?language=ko");
    await createPageApi(`${new URL(opened.boardLink).hash.slice(1)}/you`, origin).request("/lab?language=en");
    expect(await screen.run("mockube why namespace/default")).toMatch(/[가-힣]/);
    expect(await screen.run("mockube lab hint")).toContain('"힌트" 버튼');
    await own.request("/lab?language=en");
    expect(await screen.run("mockube why namespace/default")).toContain("is ready");
    expect(await screen.run("mockube up")).toContain("supports only `mockube why TYPE/NAME`");
  });
  it("prints the topics of mockube help", async () => {
    expect(await screen.run("mockube help")).toMatch(/deleted-claim .*=0=$/s);
    expect(await screen.run("mockube help nothing")).toMatch(/deleted-claim .*=1=$/s);
    const text = await screen.run("mockube help deleted-volume");
    expect(text).toContain("kubectl config current-context");
    expect(text).toContain(blocksOf("deleted-volume")[0]);
  });
  it("edits objects with the learner's editor", async () => {
    expect(
      await screen.run("export KUBE_EDITOR='sed -i s/second/third/'; kubectl create --edit -f map.yaml"),
    ).toContain("Edit cancelled");
    expect(await screen.run("export KUBE_EDITOR='sed -i s/first/third/'; kubectl create --edit -f map.yaml")).toBe(
      "configmap/third created\n=0=",
    );
    expect(await screen.run("export KUBE_EDITOR=false; kubectl edit configmap first")).toContain(
      "there was a problem with the editor",
    );
    // kubectl keeps what could not be saved
    expect(await screen.run("unset KUBE_EDITOR; rm -r .kube/tmp; EDITOR=cat kubectl edit configmap first")).toMatch(
      /name: first[\s\S]*Edit cancelled/,
    );
  });
  it("shares its files with the lab's checks", async () => {
    const { origin, hash } = new URL(opened.learners[0].link);
    const page = createPageApi(hash.slice(1), origin);
    expect((await page.request<CheckResult>("/lab/check", {})).missing).toMatchObject([
      { text: "no note", found: "Expected: kept\nFound: (no output)\ncat: note: No such file or directory" },
    ]);
    await screen.run("echo kept > note");
    expect(await page.request<CheckResult>("/lab/check", {})).toEqual({ missing: [] });
  });
  it("supports kubectl diff", async () => {
    expect(await screen.run("kubectl diff -f map.yaml")).toBe("=0=");
    const changed = await screen.run(
      "(cat map.yaml; echo 'data: {color: red}') | kubectl diff --server-side --field-manager=kubectl-client-side-apply -f -",
    );
    expect(changed).toMatch(/\n\+data:\n\+ {2}color: red\n[\s\S]*=1=$/);
    expect(await screen.run("kubectl diff -f nothing.yaml; ls .kube/tmp")).toContain(
      '"nothing.yaml" does not exist\n=0=',
    );
  });
  it("passes Ctrl-C, the window size and the exit code through kubectl exec -it", async () => {
    expect(await screen.run("kubectl run web --image nginx && kubectl wait pod/web --for=condition=Ready")).toContain(
      "met\n=0=",
    );
    screen.type("kubectl exec -it web -- bash\r");
    await screen.shows(/root@web:\/# /);
    screen.type("stty size; sleep 100\r");
    await screen.shows(/\n30 100\n/);
    screen.type("\x03");
    await screen.shows(/root@web:\/# /);
    screen.type("exit 7\r");
    await screen.shows(/you:~\$ /);
    expect(await screen.run("(exit $?)")).toBe("=7=");
  });
  it("interrupts a watch and logs -f with Ctrl-C", async () => {
    for (const [line, sign] of [
      ["kubectl get pods -w", /web .*Running/],
      ["kubectl logs -f web", /start worker/],
    ] as const) {
      screen.type(`${line}\r`);
      await screen.shows(sign);
      screen.type("\x03");
      await screen.shows(/you:~\$ /);
      expect(await screen.run("(exit $?)")).toBe("=130=");
    }
  });
  it("reaches forwarded ports, but does not resolve Service names", async () => {
    screen.type("kubectl port-forward pod/web 8080:80 > forwarded &\r");
    await screen.run("until grep -q 127.0.0.1:8080 forwarded; do sleep 0.1; done");
    expect(await screen.run("curl -s localhost:8080 | grep -c Welcome")).toBe("2\n=0=");
    expect(await screen.run("kill %1; wait; curl -s localhost:8080")).toContain("=7=");
    expect(await screen.run("curl -sS kubernetes.default")).toContain(
      "Could not resolve host: kubernetes.default\n=6=",
    );
  });
  it("keeps its files and history after a reload", async () => {
    await screen.run("echo kept > note; rm map.yaml forwarded");
    await screen.close();
    screen = new Screen(opened.learners[0].link);
    await screen.shows(/you:~\$ /);
    expect(await screen.run("cat note; ls")).toBe("kept\nnote\n=0=");
    screen.type("\x1b[A\x1b[A");
    await screen.shows(/echo kept > note/);
    screen.type("\x03");
    await screen.shows(/you:~\$ /);
  });
  it("kills its commands when the page closes", async () => {
    // more than a learner may run at once
    for (let i = 0; i < 9; i++) {
      const other = new Screen(opened.learners[0].link);
      await other.shows(/you:~\$ /);
      other.type("kubectl get nodes -w\r");
      await other.shows(/ Ready /);
      await other.close();
    }
    expect(await screen.run("kubectl get namespace default -o name")).toBe("namespace/default\n=0=");
  });
  it("interrupts endless output with Ctrl-C, and delivers long output intact", async () => {
    screen.type("yes\r");
    await screen.shows(/(y\n){1000}/);
    screen.type("\x03");
    await screen.shows(/you:~\$ /);
    expect(await screen.run("seq 100000 | tail -1; seq 30000 | md5sum; seq 30000 | tee all; md5sum all")).toMatch(
      /100000\n(\w+) {2}-\n[\s\S]*\n\1 {2}all\n=0=$/,
    );
  });
  it.each([
    ["rm -r ~/.kube", "/lab/reset"],
    [": > ~/.kube/config", "/board/reset?learner=you"],
  ])("restores the kubeconfig that '%s' destroyed on %s", async (line, route) => {
    const { origin, hash } = new URL(route === "/lab/reset" ? opened.learners[0].link : opened.boardLink);
    const reset = () => createPageApi(hash.slice(1), origin).request(route, {});
    await screen.run(line);
    await reset();
    expect(await screen.run("kubectl get namespace default -o name")).toBe("namespace/default\n=0=");
    await screen.run("echo '# mine' >> ~/.kube/config");
    await reset();
    expect(await screen.run("tail -n 1 ~/.kube/config")).toBe("# mine\n=0=");
  });
  it("tells the page of another namespace, which a reset takes back", async () => {
    const { origin, hash } = new URL(opened.learners[0].link);
    const page = createPageApi(hash.slice(1), origin);
    await screen.run("kubectl config set-context --current --namespace=elsewhere");
    expect(await page.request("/lab")).toMatchObject({ otherNamespace: expect.stringContaining("`elsewhere`") });
    await page.request("/lab/reset", {});
    expect(await screen.run("kubectl get service kubernetes -o name")).toBe("service/kubernetes\n=0=");
  });
  it("runs `mockube lab reset`, which failed checks suggest", async () => {
    expect(await screen.run("kubectl create configmap extra; mockube lab reset; kubectl get configmap extra")).toMatch(
      /created\nThe step was reset\.\n.*"extra" not found/,
    );
  });
  it("takes a long paste whole, and serves the class after a page closes in the middle of one", async () => {
    const pasted = "# one line of a long manifest\r".repeat(10_000);
    const other = new Screen(opened.learners[0].link);
    await other.shows(/you:~\$ /);
    other.type("echo go-$((6 * 7)); cat >/tmp/pasted; echo size=$(wc -c </tmp/pasted); cat >/dev/null\r");
    await other.shows(/go-42/);
    other.type(`${pasted}\x04${pasted}`);
    await other.shows(/size=300000\n/);
    await other.close();
    expect(await screen.run("echo served")).toBe("served\n=0=");
  });
  it("has separate files and a separate cluster for each learner", async () => {
    const other = new Screen(opened.learners[1].link);
    await other.shows(/김민수:~\$ /);
    expect(await other.run("ls; kubectl get configmap first")).toContain(
      'map.yaml\nError from server (NotFound): configmaps "first" not found',
    );
    await other.close();
  });
});
