/**
 * Runs a table of cases against the machine's server and against the simulated one. Each case has the result that the
 * image's own entry point gave for it.
 */

import { describe, expect, it, onTestFinished } from "vitest";
import { type Cluster, startCluster } from "../../../cluster/index.js";
import { ONCE, pod, statusOf } from "../fixtures.js";
import { envOf, RELEASES, SERVERS } from "../local/machine-servers.js";

type FileContent = string | Uint8Array;
type MountedFile = FileContent | { readonly content: FileContent; readonly mode: number };

/** A command in the container once it is ready. `$POD_IP` is the pod's address. */
interface CaseCheck {
  /** A string is a script for `sh -c`. */
  readonly command: string | readonly string[];
  /** A string is the whole output, apart from white space at its end. */
  readonly stdout: string | RegExp;
  /** The simulation must say that it cannot answer. */
  readonly isNotSimulated?: true;
}

export interface EntryPointCase {
  /** The test's title, which starts with a verb. */
  readonly title: string;
  /** Default: the release of the machine's server. */
  readonly tag?: string;
  readonly env?: Readonly<Record<string, string>>;
  readonly command?: readonly string[];
  readonly args?: readonly string[];
  /** The files of each mounted folder, by their paths in it. The default mode is 0o644. */
  readonly files?: Readonly<Record<string, Readonly<Record<string, MountedFile>>>>;
  /** The paths of empty volumes. */
  readonly emptyDirs?: readonly string[];
  /** Other fields of the container. */
  readonly container?: object;
  /** The container exits with this code. Without one, it becomes ready. */
  readonly exitCode?: number;
  /** What the log has by then. */
  readonly log?: readonly (string | RegExp)[];
  readonly checks?: readonly CaseCheck[];
  /** The simulation must say in the log that it skips something. Nothing else is then expected of it. */
  readonly isNotSimulated?: true;
  /** The machine's server must stop with "not supported". The simulation still gives the result above. */
  readonly isNotSupported?: true;
  /** Set if this machine lacks a program that its server needs for the case. */
  readonly lacksTool?: boolean;
  /** Set instead if the machine's server names the missing program. It must then stop with this message. */
  readonly missingToolError?: string | undefined;
}

export const INIT_FOLDER = "/docker-entrypoint-initdb.d";
export const executable = (content: string): MountedFile => ({ content, mode: 0o755 });

const NOT_SIMULATED = /not simulated|mockube skipped/;
const POD_IP = { name: "POD_IP", valueFrom: { fieldRef: { fieldPath: "status.podIP" } } };

/** The kubelet would replace `$(NAME)` and `$$`. */
const escapeReferences = (text: string): string => text.replaceAll("$", "$$$$");

function describeFolder(name: string, files: Readonly<Record<string, MountedFile>>) {
  const entries = Object.entries(files).map(([path, file], i) => {
    const { content, mode } = typeof file === "object" && "mode" in file ? file : { content: file, mode: 0o644 };
    return { key: `file-${i}`, path, mode, base64: Buffer.from(content).toString("base64") };
  });
  const binaryData = Object.fromEntries(entries.map(({ key, base64 }) => [key, base64]));
  const items = entries.map(({ key, path, mode }) => ({ key, path, mode }));
  return {
    configMap: { apiVersion: "v1", kind: "ConfigMap", metadata: { name }, binaryData },
    volume: { name, configMap: { name, items } },
  };
}

function listObjects(image: string, testCase: EntryPointCase): object[] {
  const { env = {}, files = {}, emptyDirs = [], tag = RELEASES[image] ?? "latest" } = testCase;
  const folders = Object.values(files).map((each, i) => describeFolder(`files-${i}`, each));
  const emptyVolumes = emptyDirs.map((_, i) => ({ name: `empty-${i}`, emptyDir: {} }));
  const volumes = [...folders.map(({ volume }) => volume), ...emptyVolumes];
  const mountPaths = [...Object.keys(files), ...emptyDirs];
  const variables = envOf(env).env.map(({ name, value }) => ({ name, value: escapeReferences(value) }));
  const container = {
    image: `${image}:${tag}`,
    command: testCase.command?.map(escapeReferences),
    args: testCase.args?.map(escapeReferences),
    env: [POD_IP, ...variables],
    readinessProbe: { tcpSocket: { port: SERVERS[image].port }, periodSeconds: 1 },
    volumeMounts: volumes.map(({ name }, i) => ({ name, mountPath: mountPaths[i] })),
    ...testCase.container,
  };
  const spec = { ...ONCE, volumes, terminationGracePeriodSeconds: 0 };
  return [...folders.map(({ configMap }) => configMap), pod("db", container, spec)];
}

/** Returns once the container is ready or has exited. */
async function startCase(image: string, testCase: EntryPointCase, { isSimulated }: { isSimulated: boolean }) {
  const run = isSimulated ? [] : [{ image }];
  const cluster = await startCluster({ environment: "kind", nodes: 1, run, onNotice: () => {} });
  onTestFinished(() => cluster.stop());
  await cluster.apply(listObjects(image, testCase));
  const isSettled = async (): Promise<boolean> => {
    const status = await statusOf(cluster, "db");
    return status?.ready === true || status?.state?.terminated !== undefined;
  };
  await expect.poll(isSettled, { timeout: 180_000 }).toBe(true);
  const status = await statusOf(cluster, "db");
  return { cluster, exitCode: status?.state?.terminated?.exitCode, log: await cluster.logs("pod/db") };
}

async function expectCheck(cluster: Cluster, check: CaseCheck, { isSimulated }: { isSimulated: boolean }) {
  const command = typeof check.command === "string" ? ["sh", "-c", check.command] : [...check.command];
  const { stdout, stderr } = await cluster.exec("pod/db", command);
  const context = `${command.join(" ")}\n${stderr}`;
  if (isSimulated && check.isNotSimulated) expect.soft(stdout + stderr, context).toMatch(NOT_SIMULATED);
  else if (typeof check.stdout === "string") expect.soft(stdout.trimEnd(), context).toBe(check.stdout);
  else expect.soft(stdout, context).toMatch(check.stdout);
}

async function expectCase(image: string, testCase: EntryPointCase, mode: { isSimulated: boolean }): Promise<void> {
  const { cluster, exitCode, log } = await startCase(image, testCase, mode);
  if (mode.isSimulated && testCase.isNotSimulated) {
    await expect.poll(() => cluster.logs("pod/db")).toMatch(NOT_SIMULATED);
    return;
  }
  const refusal = testCase.isNotSupported ? "not supported" : testCase.missingToolError;
  if (!mode.isSimulated && refusal) {
    expect(log).toContain(refusal);
    expect(exitCode).toBeGreaterThan(0);
    return;
  }
  expect(exitCode, log).toBe(testCase.exitCode);
  // A server may listen before its last line has reached the log.
  for (const text of testCase.log ?? []) await expect.poll(() => cluster.logs("pod/db")).toMatch(text);
  for (const check of testCase.checks ?? []) await expectCheck(cluster, check, mode);
}

/** `image` is a key of `SERVERS`. */
export function describeEntryPoint(
  image: string,
  cases: readonly EntryPointCase[],
  { hasSimulation = true } = {},
): void {
  describe.skipIf(!RELEASES[image])(`the machine's server for ${image}`, () => {
    for (const testCase of cases)
      it.skipIf(testCase.lacksTool)(testCase.title, () => expectCase(image, testCase, { isSimulated: false }));
  });
  if (!hasSimulation) return;
  describe(`the simulated server for ${image}`, () => {
    for (const testCase of cases) it(testCase.title, () => expectCase(image, testCase, { isSimulated: true }));
  });
}
