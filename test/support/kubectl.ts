import { type ChildProcess, spawn } from "node:child_process";
import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import path from "node:path";
import { afterAll, beforeAll, describe } from "vitest";
import { type ClusterApi, connect, requireSuccess } from "../../client/remote/cluster-api.js";
import { type Cluster, type ClusterOptions, startCluster } from "../../cluster/index.js";
import { runGetCommand } from "../../labs/engine/get.js";
import { findProgram } from "../../scripts/bench/program.js";
import type { Doc, WatchEvent } from "./http.js";
import { printed } from "./printed.js";
import { WAIT_MS } from "./wait-for.js";

/** The kubeconfig of another API server for the acceptance tests. */
const TARGET = process.env.MOCKUBE_TARGET;
/** The storage class for dynamic volumes, which may have another name on another API server. */
export const CLASS = (TARGET && process.env.MOCKUBE_TARGET_CLASS) || "gp2";

export const KUBECTL = findProgram(process.platform === "win32" ? "kubectl.exe" : "kubectl");

export interface Said {
  readonly code: number;
  readonly stdout: string;
  readonly stderr: string;
}

/** Splits a command line at spaces, except inside '…' and "…". */
function words(line: string): string[] {
  return [...line.matchAll(/(?:'[^']*'|"[^"]*"|[^\s'"])+/g)].map(([word]) =>
    word.replace(/'([^']*)'|"([^"]*)"/g, (_, a, b) => a ?? b),
  );
}

/** Sends requests without kubectl. The list of resources is read only once, because kubectl caches it, too. */
async function askedOnce(kubeconfig: string, isOwn: boolean): Promise<ClusterApi> {
  const api = await connect(kubeconfig, isOwn);
  const known = new Map<string, ReturnType<ClusterApi["request"]>>();
  return {
    ...api,
    request: (method, route, ...rest) => {
      if (route !== "/api" && route !== "/apis") return api.request(method, route, ...rest);
      const answer = known.get(route) ?? api.request(method, route, ...rest);
      known.set(route, answer);
      return answer;
    },
  };
}

const isReady = (pod: Doc): boolean =>
  pod.status?.conditions?.some((c: Doc) => c.type === "Ready" && c.status === "True") ?? false;

/** The pause between two checks. */
const PAUSE_MS = 50;

/**
 * Runs kubectl in one cluster and one namespace. To look at objects and to wait for them, it asks the API server
 * directly, because starting kubectl takes far longer than a request.
 */
export class Kubectl {
  private asking: Promise<ClusterApi> | undefined;

  constructor(
    readonly kubeconfig: string,
    readonly cache: string,
    readonly namespace: string,
    /** Undefined if the API server is not mockube's. */
    readonly cluster: Cluster | undefined,
  ) {}

  get api(): Promise<ClusterApi> {
    this.asking ??= askedOnce(this.kubeconfig, this.cluster !== undefined);
    return this.asking.then((api) => ({ ...api, namespace: this.namespace }));
  }

  /** The same for another namespace. */
  within(namespace: string): Kubectl {
    const kubectl = new Kubectl(this.kubeconfig, this.cache, namespace, this.cluster);
    kubectl.asking = this.asking;
    return kubectl;
  }

  start(line: string): ChildProcess {
    return spawn(
      KUBECTL as string,
      [`--kubeconfig=${this.kubeconfig}`, `--cache-dir=${this.cache}`, `--namespace=${this.namespace}`, ...words(line)],
      {
        stdio: ["pipe", "pipe", "pipe"],
        env: { ...process.env, KUBECONFIG: this.kubeconfig },
      },
    );
  }

  /** Runs a command; `input` is its stdin, with objects as JSON. */
  run(line: string, input?: string | object): Promise<Said> {
    const child = this.start(line);
    let stdout = "";
    let stderr = "";
    child.stdout?.setEncoding("utf8").on("data", (text: string) => {
      stdout += text;
    });
    child.stderr?.setEncoding("utf8").on("data", (text: string) => {
      stderr += text;
    });
    // a command that fails at once does not read its input
    child.stdin?.on("error", () => {}).end(typeof input === "object" ? JSON.stringify(input) : input);
    const limit = setTimeout(() => {
      stderr += "it took too long";
      child.kill();
    }, WAIT_MS);
    return new Promise((resolve, reject) => {
      child.on("error", reject);
      child.on("close", (code) => {
        clearTimeout(limit);
        resolve({ code: code ?? -1, stdout, stderr });
      });
    });
  }

  /** The output of a command that must succeed. */
  async ok(line: string, input?: string | object): Promise<string> {
    const { code, stdout, stderr } = await this.run(line, input);
    if (code !== 0) throw new Error(`kubectl ${line}: exit ${code}\n${stderr}${stdout}`);
    return stdout.trimEnd();
  }

  /** The error message of a command that must fail. */
  async fails(line: string, input?: string | object): Promise<string> {
    const { code, stdout, stderr } = await this.run(line, input);
    if (code === 0) throw new Error(`kubectl ${line} succeeded:\n${stdout}`);
    return stderr.trimEnd();
  }

  /** The output of `get` without kubectl; undefined for other commands, and for formats that only kubectl supports. */
  private async look(line: string): Promise<Said | undefined> {
    const [, what, form] = /^get (.+) -o (\S+|'[^']*')$/.exec(line) ?? [];
    if (!what) return undefined;
    const got = await runGetCommand(await this.api, what);
    if (!got) return undefined;
    if ("error" in got) return { code: 1, stdout: "", stderr: got.error };
    return printed(got.object as Doc, words(form)[0]);
  }

  /** The output of a `get` that must succeed. */
  async see(line: string): Promise<string> {
    const seen = await this.look(line);
    if (!seen) return this.ok(line);
    if (seen.code !== 0) throw new Error(`kubectl ${line}: ${seen.stderr}`);
    return seen.stdout.trimEnd();
  }

  async json(line: string): Promise<Doc> {
    return JSON.parse(await this.see(`${line} -o json`));
  }

  /** The names, without the type, that `get` returns. */
  async names(what: string): Promise<string[]> {
    return (await this.see(`get ${what} -o name`))
      .split("\n")
      .filter(Boolean)
      .map((name) => name.replace(/^.*\//, ""));
  }

  /**
   * Repeats a command until `holds` matches its output, or its error message if it fails; for `within` milliseconds at
   * most.
   */
  async until(line: string, holds: string | RegExp | ((stdout: string) => boolean), within = WAIT_MS): Promise<string> {
    const end = performance.now() + within;
    for (;;) {
      const { code, stdout, stderr } = (await this.look(line)) ?? (await this.run(line));
      const text = (code === 0 ? stdout : stderr).trimEnd();
      if (
        typeof holds === "string"
          ? text === holds
          : holds instanceof RegExp
            ? holds.test(text)
            : code === 0 && holds(text)
      )
        return text;
      if (performance.now() > end) throw new Error(`kubectl ${line} did not come to say ${holds}:\n${text}`);
      await new Promise((resolve) => setTimeout(resolve, PAUSE_MS));
    }
  }

  async ready(...pods: readonly string[]): Promise<void> {
    for (const pod of pods) await this.until(`get pod ${pod} -o json`, (text) => isReady(JSON.parse(text)));
  }

  /** Waits until an object is deleted. */
  async gone(what: string): Promise<void> {
    await this.until(`get ${what} -o name`, /^Error from server \(NotFound\)/);
  }

  async revision(): Promise<string> {
    return (await requireSuccess((await this.api).request("GET", "/api/v1/namespaces/default/configmaps?limit=1")))
      .metadata.resourceVersion;
  }

  /**
   * The events for a resource (`pods`, `apis/apps/v1:statefulsets`) after a revision, until `enough` returns true for
   * the events so far.
   */
  history(
    resource: string,
    from: string,
    enough: (events: readonly WatchEvent[]) => boolean,
    within = WAIT_MS,
  ): Promise<WatchEvent[]> {
    const [base, plural] = resource.includes(":") ? resource.split(":") : ["api/v1", resource];
    const child = this.start(
      `get --raw /${base}/namespaces/${this.namespace}/${plural}?watch=1&resourceVersion=${from}`,
    );
    return new Promise((resolve, reject) => {
      const events: WatchEvent[] = [];
      let rest = "";
      let complaint = "";
      const limit = setTimeout(() => child.kill(), within);
      child.stderr?.setEncoding("utf8").on("data", (text: string) => {
        complaint += text;
      });
      child.stdout?.setEncoding("utf8").on("data", (chunk: string) => {
        const lines = (rest + chunk).split("\n");
        rest = lines.pop() ?? "";
        events.push(...lines.map((line) => JSON.parse(line) as WatchEvent));
        if (enough(events)) {
          resolve(events);
          child.kill();
        }
      });
      child.on("close", () => {
        clearTimeout(limit);
        reject(
          new Error(
            `${resource} did not go as awaited: ${events.map((e) => `${e.type} ${e.object.metadata?.name}`).join(", ")} ${complaint}`,
          ),
        );
      });
    });
  }
}

export interface AcceptanceOptions extends ClusterOptions {
  /** Why the tests cannot run on another API server. */
  readonly oursBecause?: string;
}

/**
 * Defines acceptance tests, which run on a new cluster or on MOCKUBE_TARGET. `fresh` makes a namespace, and returns a
 * kubectl for it. Without kubectl, the tests are skipped.
 */
export function acceptance(
  name: string,
  tests: (fresh: (name: string) => Promise<Kubectl>) => void,
  { oursBecause, ...options }: AcceptanceOptions = {},
): void {
  if (!KUBECTL || (TARGET && oursBecause)) {
    describe.skip(`${name} (skipped: ${KUBECTL ? oursBecause : "no kubectl on PATH"})`, () =>
      tests(() => Promise.reject(new Error("skipped"))));
    return;
  }
  describe(name, () => {
    let folder = "";
    let cluster: Cluster | undefined;
    let root: Kubectl;
    const made: string[] = [];
    beforeAll(async () => {
      folder = await mkdtemp(path.join(tmpdir(), "acceptance-"));
      let kubeconfig = TARGET && path.resolve(TARGET);
      if (!kubeconfig) {
        cluster = await startCluster({ dnsPort: false, ...options });
        kubeconfig = path.join(folder, "kubeconfig");
        await writeFile(kubeconfig, cluster.kubeconfig, { mode: 0o600 });
      }
      root = new Kubectl(kubeconfig, path.join(folder, "cache"), "default", cluster);
    });
    afterAll(async () => {
      if (!cluster && made.length) await root.run(`delete namespace ${made.join(" ")} --wait=false`);
      await cluster?.stop();
      await rm(folder, { recursive: true, force: true });
    });
    tests(async (purpose) => {
      const namespace = `${purpose}-${Math.random().toString(36).slice(2, 7)}`;
      made.push(namespace);
      await requireSuccess((await root.api).request("POST", "/api/v1/namespaces", { metadata: { name: namespace } }));
      const kubectl = root.within(namespace);
      // pods are refused until the service account exists
      await kubectl.until("get serviceaccount default -o name", "serviceaccount/default");
      return kubectl;
    });
  });
}

/**
 * The changes of pods as short lines, each when it first applies: "web-0 made", "web-0 ready", "web-0 ending", "web-0
 * gone". A pod that is created again starts over.
 */
export function story(events: readonly WatchEvent[]): string[] {
  const lines: string[] = [];
  const said = new Map<string, Set<string>>();
  for (const { type, object } of events) {
    const uid = object.metadata?.uid as string;
    const once = said.get(uid) ?? new Set<string>();
    said.set(uid, once);
    const say = (what: string): void => {
      if (!once.has(what)) lines.push(`${object.metadata?.name} ${what}`);
      once.add(what);
    };
    if (type === "DELETED") say("gone");
    else {
      say("made");
      if (object.metadata?.deletionTimestamp) say("ending");
      else if (isReady(object)) say("ready");
    }
  }
  return lines;
}
