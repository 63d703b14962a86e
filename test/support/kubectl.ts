import { type ChildProcess, spawn } from "node:child_process";
import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import path from "node:path";
import { afterAll, beforeAll, describe } from "vitest";
import { type ClusterApi, connect, requireSuccess } from "../../client/remote/cluster-api.js";
import { type Cluster, type ClusterOptions, startCluster } from "../../cluster/index.js";
import { runGetCommand } from "../../labs/commands/get.js";
import { findProgram } from "../../scripts/bench/program.js";
import type { Json, WatchEvent } from "./http.js";
import { formatAsKubectl } from "./kubectl-format.js";
import { WAIT_MS } from "./wait-for.js";

/** The kubeconfig of another API server for the acceptance tests. */
const TARGET = process.env.MOCKUBE_TARGET;
/** The storage class for dynamic volumes, which may have another name on another API server. */
export const STORAGE_CLASS = (TARGET && process.env.MOCKUBE_TARGET_CLASS) || "gp2";

export const KUBECTL = findProgram(process.platform === "win32" ? "kubectl.exe" : "kubectl");

export interface CommandResult {
  readonly code: number;
  readonly stdout: string;
  readonly stderr: string;
}

/** Splits a command line at spaces, except inside '…' and "…". */
function splitArguments(line: string): string[] {
  return [...line.matchAll(/(?:'[^']*'|"[^"]*"|[^\s'"])+/g)].map(([word]) =>
    word.replace(/'([^']*)'|"([^"]*)"/g, (_, a, b) => a ?? b),
  );
}

/** Sends requests without kubectl. The list of resources is read only once, because kubectl caches it, too. */
async function connectWithDiscoveryCache(kubeconfig: string, isOwn: boolean): Promise<ClusterApi> {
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

const isReady = (pod: Json): boolean =>
  pod.status?.conditions?.some((c: Json) => c.type === "Ready" && c.status === "True") ?? false;

/** The pause between two checks. */
const PAUSE_MS = 50;

/**
 * Runs kubectl in one cluster and one namespace. To look at objects and to wait for them, it asks the API server
 * directly, because starting kubectl takes far longer than a request.
 */
export class Kubectl {
  private connection: Promise<ClusterApi> | undefined;

  constructor(
    readonly kubeconfig: string,
    readonly cache: string,
    readonly namespace: string,
    /** Undefined if the API server is not mockube's. */
    readonly cluster: Cluster | undefined,
  ) {}

  get api(): Promise<ClusterApi> {
    this.connection ??= connectWithDiscoveryCache(this.kubeconfig, this.cluster !== undefined);
    return this.connection.then((api) => ({ ...api, namespace: this.namespace }));
  }

  /** The same for another namespace. */
  inNamespace(namespace: string): Kubectl {
    const kubectl = new Kubectl(this.kubeconfig, this.cache, namespace, this.cluster);
    kubectl.connection = this.connection;
    return kubectl;
  }

  start(line: string): ChildProcess {
    return spawn(
      KUBECTL as string,
      [
        `--kubeconfig=${this.kubeconfig}`,
        `--cache-dir=${this.cache}`,
        `--namespace=${this.namespace}`,
        ...splitArguments(line),
      ],
      {
        stdio: ["pipe", "pipe", "pipe"],
        env: { ...process.env, KUBECONFIG: this.kubeconfig },
      },
    );
  }

  /** Runs a command; `input` is its stdin, with objects as JSON. */
  run(line: string, input?: string | object): Promise<CommandResult> {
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
  async runOrThrow(line: string, input?: string | object): Promise<string> {
    const { code, stdout, stderr } = await this.run(line, input);
    if (code !== 0) throw new Error(`kubectl ${line}: exit ${code}\n${stderr}${stdout}`);
    return stdout.trimEnd();
  }

  /** The error message of a command that must fail. */
  async runExpectingFailure(line: string, input?: string | object): Promise<string> {
    const { code, stdout, stderr } = await this.run(line, input);
    if (code === 0) throw new Error(`kubectl ${line} succeeded:\n${stdout}`);
    return stderr.trimEnd();
  }

  /** The output of `get` without kubectl; undefined for other commands, and for formats that only kubectl supports. */
  private async getWithoutKubectl(line: string): Promise<CommandResult | undefined> {
    const [, what, form] = /^get (.+) -o (\S+|'[^']*')$/.exec(line) ?? [];
    if (!what) return undefined;
    const result = await runGetCommand(await this.api, what);
    if (!result) return undefined;
    if ("error" in result) return { code: 1, stdout: "", stderr: result.error };
    return formatAsKubectl(result.object as Json, splitArguments(form)[0]);
  }

  /** The output of a `get` that must succeed. */
  async output(line: string): Promise<string> {
    const seen = await this.getWithoutKubectl(line);
    if (!seen) return this.runOrThrow(line);
    if (seen.code !== 0) throw new Error(`kubectl ${line}: ${seen.stderr}`);
    return seen.stdout.trimEnd();
  }

  async json(line: string): Promise<Json> {
    return JSON.parse(await this.output(`${line} -o json`));
  }

  /** The names, without the type, that `get` returns. */
  async names(what: string): Promise<string[]> {
    return (await this.output(`get ${what} -o name`))
      .split("\n")
      .filter(Boolean)
      .map((name) => name.replace(/^.*\//, ""));
  }

  /**
   * Repeats a command until `expected` matches its output, or its error message if it fails; for `timeoutMs` milliseconds at
   * most.
   */
  async waitForOutput(
    line: string,
    expected: string | RegExp | ((stdout: string) => boolean),
    timeoutMs = WAIT_MS,
  ): Promise<string> {
    const end = performance.now() + timeoutMs;
    for (;;) {
      const { code, stdout, stderr } = (await this.getWithoutKubectl(line)) ?? (await this.run(line));
      const text = (code === 0 ? stdout : stderr).trimEnd();
      if (
        typeof expected === "string"
          ? text === expected
          : expected instanceof RegExp
            ? expected.test(text)
            : code === 0 && expected(text)
      )
        return text;
      if (performance.now() > end) throw new Error(`kubectl ${line} did not come to say ${expected}:\n${text}`);
      await new Promise((resolve) => setTimeout(resolve, PAUSE_MS));
    }
  }

  async waitForReady(...pods: readonly string[]): Promise<void> {
    for (const pod of pods) await this.waitForOutput(`get pod ${pod} -o json`, (text) => isReady(JSON.parse(text)));
  }

  /** Waits until an object is deleted. */
  async waitForDeletion(what: string): Promise<void> {
    await this.waitForOutput(`get ${what} -o name`, /^Error from server \(NotFound\)/);
  }

  async revision(): Promise<string> {
    return (await requireSuccess((await this.api).request("GET", "/api/v1/namespaces/default/configmaps?limit=1")))
      .metadata.resourceVersion;
  }

  /**
   * The events for a resource (`pods`, `apis/apps/v1:statefulsets`) after a revision, until `isComplete` returns true for
   * the events so far.
   */
  history(
    resource: string,
    from: string,
    isComplete: (events: readonly WatchEvent[]) => boolean,
    timeoutMs = WAIT_MS,
  ): Promise<WatchEvent[]> {
    const [base, plural] = resource.includes(":") ? resource.split(":") : ["api/v1", resource];
    const child = this.start(
      `get --raw /${base}/namespaces/${this.namespace}/${plural}?watch=1&resourceVersion=${from}`,
    );
    return new Promise((resolve, reject) => {
      const events: WatchEvent[] = [];
      let rest = "";
      let stderr = "";
      const limit = setTimeout(() => child.kill(), timeoutMs);
      child.stderr?.setEncoding("utf8").on("data", (text: string) => {
        stderr += text;
      });
      child.stdout?.setEncoding("utf8").on("data", (chunk: string) => {
        const lines = (rest + chunk).split("\n");
        rest = lines.pop() ?? "";
        events.push(...lines.map((line) => JSON.parse(line) as WatchEvent));
        if (isComplete(events)) {
          resolve(events);
          child.kill();
        }
      });
      child.on("close", () => {
        clearTimeout(limit);
        reject(
          new Error(
            `${resource} did not go as awaited: ${events.map((e) => `${e.type} ${e.object.metadata?.name}`).join(", ")} ${stderr}`,
          ),
        );
      });
    });
  }
}

export interface AcceptanceOptions extends ClusterOptions {
  /** Why the tests cannot run on another API server. */
  readonly requiresMockube?: string;
}

/**
 * Defines acceptance tests, which run on a new cluster or on MOCKUBE_TARGET. `createNamespace` creates a namespace, and returns a
 * kubectl for it. Without kubectl, the tests are skipped.
 */
export function describeAcceptance(
  name: string,
  tests: (createNamespace: (name: string) => Promise<Kubectl>) => void,
  { requiresMockube, ...options }: AcceptanceOptions = {},
): void {
  if (!KUBECTL || (TARGET && requiresMockube)) {
    describe.skip(`${name} (skipped: ${KUBECTL ? requiresMockube : "no kubectl on PATH"})`, () =>
      tests(() => Promise.reject(new Error("skipped"))));
    return;
  }
  describe(name, () => {
    let folder = "";
    let cluster: Cluster | undefined;
    let root: Kubectl;
    const namespaces: string[] = [];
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
      if (!cluster && namespaces.length) await root.run(`delete namespace ${namespaces.join(" ")} --wait=false`);
      await cluster?.stop();
      await rm(folder, { recursive: true, force: true });
    });
    tests(async (purpose) => {
      const namespace = `${purpose}-${Math.random().toString(36).slice(2, 7)}`;
      namespaces.push(namespace);
      await requireSuccess((await root.api).request("POST", "/api/v1/namespaces", { metadata: { name: namespace } }));
      const kubectl = root.inNamespace(namespace);
      // pods are refused until the service account exists
      await kubectl.waitForOutput("get serviceaccount default -o name", "serviceaccount/default");
      return kubectl;
    });
  });
}

/**
 * The changes of pods as short lines, each when it first applies: "web-0 made", "web-0 ready", "web-0 ending", "web-0
 * gone". A pod that is created again starts over.
 */
export function podTransitions(events: readonly WatchEvent[]): string[] {
  const lines: string[] = [];
  const transitionsByUid = new Map<string, Set<string>>();
  for (const { type, object } of events) {
    const uid = object.metadata?.uid as string;
    const once = transitionsByUid.get(uid) ?? new Set<string>();
    transitionsByUid.set(uid, once);
    const record = (what: string): void => {
      if (!once.has(what)) lines.push(`${object.metadata?.name} ${what}`);
      once.add(what);
    };
    if (type === "DELETED") record("gone");
    else {
      record("made");
      if (object.metadata?.deletionTimestamp) record("ending");
      else if (isReady(object)) record("ready");
    }
  }
  return lines;
}
