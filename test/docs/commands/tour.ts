import { execFile } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import os from "node:os";
import path from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { connect, requireSuccess } from "../../../client/remote/cluster-api.js";
import { buildOnce, mockube, type Started } from "../../cli/mockube.js";
import { projectFiles, ROOT, read } from "../../repository/files.js";
import { freePort } from "../../support/ports.js";
import { hasTool, type Tool } from "../../support/tools.js";
import { WAIT_MS, waitFor } from "../../support/wait-for.js";
import { marked, normal, type Step, stepsOf } from "./markdown.js";
import { type RunningWatch, startWatch } from "./watch.js";

export const DOCUMENTS = projectFiles().filter((f) => f.endsWith(".md"));

/** The ports on which the documents publish Ingresses and Gateways. They may be taken on the test machine. */
const PUBLISHED_PORT = /\b1808[01]\b/g;

/** Matches the commands that run a program on this machine, directly or through an example's script. */
const USES: readonly (readonly [Tool, RegExp])[] = [
  ["kubectl", /\bkubectl |\/story\.sh/],
  ["dig", /(^|\$\()dig /],
  ["curl", /^curl /],
  ["openssl", /webhook\/story\.sh/],
];
const missingFor = (command: string): Tool[] =>
  USES.filter(([tool, pattern]) => pattern.test(command) && !hasTool(tool)).map(([tool]) => tool);
/** Later commands depend on what kubectl changes. The other programs can be left out. */
const blocksLaterCommands = (tool: Tool): boolean => tool === "kubectl";

const flagsOf = (document: string): string[] | undefined => marked(read(document), "sh cluster")?.split(" ").slice(2);
/** These flags give the cluster of `mockube exec`, which the README opens. */
const README_FLAGS = ["--pace", "instant"];
const DEFAULT_FLAGS = flagsOf("docs/README.md") ?? [];
const nameOf = (flags: readonly string[]): string | undefined => (flags[0] === "--name" ? flags[1] : undefined);
const kubeconfigOf = (name: string | undefined): string => `.mockube/${name ? `clusters/${name}/` : ""}kubeconfig`;

/** A cluster in a home of its own. */
interface Stage {
  readonly home: string;
  readonly cluster: Started;
  readonly dns: string;
  /** Replaces the published ports in a command with those of this cluster. */
  withFreePorts(command: string): string;
  /** Restores the initial state. */
  restore(): Promise<void>;
}

async function build(flags: readonly string[]): Promise<Stage> {
  const home = mkdtempSync(path.join(os.tmpdir(), "mockube-readme-"));
  const ports = new Map<string, number>();
  for (const port of flags.join(" ").match(PUBLISHED_PORT) ?? []) ports.set(port, await freePort());
  const withFreePorts = (text: string): string => text.replace(PUBLISHED_PORT, (port) => `${ports.get(port) ?? port}`);
  const cluster = mockube(["up", ...flags.map(withFreePorts), "--port", "0", "--dns-port", "0"], {
    cwd: ROOT,
    env: { HOME: home },
  });
  const dns = (await cluster.shows(/DNS +127\.0\.0\.1:(\d+)[\s\S]*export KUBECONFIG=/))[1];
  const kubeconfig = path.join(home, kubeconfigOf(nameOf(flags)));
  const text = readFileSync(kubeconfig);
  const api = await connect(kubeconfig, true);
  await requireSuccess(api.request("POST", "/mockube/snapshots?name=first"));
  const restore = async (): Promise<void> => {
    writeFileSync(kubeconfig, text);
    await requireSuccess(api.request("POST", "/mockube/snapshots/restore?name=first"));
  };
  return { home, cluster, dns, withFreePorts, restore };
}

/** The clusters of one test file. Documents with the same flags share a cluster, which is restored between them. */
class Stages {
  private readonly built = new Map<string, Promise<Stage>>();

  async find(flags: readonly string[]): Promise<Stage> {
    const key = flags.join(" ");
    const known = this.built.get(key);
    const stage = known ?? build(flags);
    this.built.set(key, stage);
    if (known) await (await known).restore();
    return stage;
  }

  async end(): Promise<void> {
    const codes: unknown[] = [];
    for (const building of this.built.values()) {
      // a failed start was already reported by its tests
      const stage = await building.catch(() => undefined);
      if (!stage) continue;
      stage.cluster.kill("SIGINT");
      codes.push((await stage.cluster.ended).code);
      rmSync(stage.home, { recursive: true, force: true });
    }
    expect(codes.filter((code) => code !== 0)).toEqual([]);
  }
}

/** Runs a document's commands in order, against its own cluster or the one that docs/README.md starts. */
function tour(document: string, stages: Stages): void {
  const text = read(document);
  const flags = document === "README.md" ? README_FLAGS : (flagsOf(document) ?? DEFAULT_FLAGS);
  const name = nameOf(flags);
  const startsEmpty = name || TOURS.readme.test(document);
  let stage: Stage;
  let env: NodeJS.ProcessEnv;

  beforeAll(async () => {
    stage = await stages.find(startsEmpty ? flags : DEFAULT_FLAGS);
    const { home } = stage;
    env = {
      ...process.env,
      HOME: home,
      KUBECONFIG: path.join(home, kubeconfigOf(nameOf(flags))),
      PATH: `${buildOnce()}:${process.env.PATH}`,
    };
  });

  it("uses the default cluster, or selects a cluster that is named after it", () => {
    if (!name) return expect([README_FLAGS, DEFAULT_FLAGS, DEFAULT_FLAGS.slice(0, 2)]).toContainEqual(flags);
    expect(document).toContain(name);
    expect(text).toContain(`export KUBECONFIG=~/${kubeconfigOf(name)}`);
  });

  let isBlocked = false;
  let watch: RunningWatch | undefined;
  afterAll(() => watch?.stop());
  const steps = stepsOf(text);
  for (const [index, { command, output }] of steps.entries()) {
    const missing = missingFor(command);
    isBlocked ||= missing.some(blocksLaterCommands);
    it.skipIf(isBlocked || missing.length > 0)(`shows the real output of: ${command}`, async () => {
      if (isWatch(command)) {
        // a watch shows more states than the page does: those of the page, in its order
        await waitFor(() => expectInOrder(watch?.lines() ?? [], output.map(normal)));
        return watch?.stop();
      }
      // a watch starts before the command whose effects it shows, or a slow kubectl would miss the first ones
      const next = steps.at(index + 1)?.command;
      if (next && isWatch(next)) {
        watch = startWatch(next, env);
        await watch.established();
      }
      const lines = await shell(
        stage
          .withFreePorts(withLongTimeout({ command, output }))
          .replace(`-p ${name ? flags[flags.indexOf("--dns-port") + 1] : 10053}`, `-p ${stage.dns}`),
        env,
      );
      // kubectl says nothing of what is gone before it begins to wait, which can be any of the objects
      if (command.includes("wait --for=delete")) expect(output.map(normal)).toEqual(expect.arrayContaining(lines));
      // how often it waits depends on the machine's speed
      else if (/rollout status|mockube check/.test(command))
        expect(withoutProgress(lines)).toEqual(withoutProgress(output.map(normal)));
      else if (/^dig .*\+short|delete pod -l/.test(command))
        expect([...new Set(lines)].sort()).toEqual([...new Set(output.map(normal))].sort());
      else expect(lines).toEqual(output.map(normal));
    });
  }
}

const withoutProgress = (lines: readonly string[]): string[] =>
  lines.filter((line) => !/^Waiting (for|up to) /.test(line));

const isWatch = (command: string): boolean => command.includes("--watch");

/** Leaves room for a busy machine, unless the document shows the command timing out. */
const withLongTimeout = ({ command, output }: Step): string =>
  output.some((line) => line.includes("timed out"))
    ? command
    : command.replace(/--timeout=\d+s/g, `--timeout=${WAIT_MS / 1000}s`);

/** Asserts that `wanted` is a subsequence of `lines`. */
function expectInOrder(lines: readonly string[], wanted: readonly string[]): void {
  let at = 0;
  for (const line of wanted) {
    const found = lines.indexOf(line, at);
    if (found < 0) expect(lines.slice(at), `"${line}" should follow`).toContain(line);
    at = found + 1;
  }
}

/** Lines of both outputs together, as a terminal shows them. */
export function shell(command: string, env: NodeJS.ProcessEnv): Promise<string[]> {
  return new Promise((resolve) => {
    execFile("bash", ["--norc", "-c", `{ ${command}\n} 2>&1`], { cwd: ROOT, env, timeout: WAIT_MS }, (_, stdout) => {
      const text = stdout.trimEnd();
      resolve(text === "" ? [] : text.split("\n").map(normal));
    });
  });
}

/** Splits the documents across test files, which run in parallel. The last pattern takes the rest. */
const TOURS = {
  readme: /^(README|docs\/getting-started)\.md$/,
  tutorials: /\b(tutorials|teaching)\b/,
  failures: /^examples\/failures/,
  examples: /^examples/,
  docs: /^/,
} as const;

/** Follows the documents of one test file. */
export function tours(name: keyof typeof TOURS): void {
  const first = (document: string): string | undefined =>
    Object.entries(TOURS).find(([, pattern]) => pattern.test(document))?.[0];
  const documents = DOCUMENTS.filter((document) => first(document) === name && stepsOf(read(document)).length > 0);
  const stages = new Stages();
  afterAll(() => stages.end());
  for (const document of documents) describe(document, { shuffle: false }, () => tour(document, stages));
}
