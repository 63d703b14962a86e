/**
 * Finds envtest's folder of webhook certificates. No flag names that folder, but envtest creates it right after reading
 * the `default` namespace, so its timestamp identifies it. Source: controller-runtime pkg/envtest, server.go Start,
 * webhook.go setupCA.
 */
import { subscribe, unsubscribe } from "node:diagnostics_channel";
import { readdir, stat } from "node:fs/promises";
import type { IncomingMessage } from "node:http";
import os from "node:os";
import path from "node:path";

const SERVING_CERTS_FOLDER = /^envtest-serving-certs-\d+$/;
const CONTROL_PLANE_FOLDER = /^k8s_test_framework_\d+$/;
/** Node's diagnostics channel for incoming HTTP requests. */
const CHANNEL = "http.server.request.start";
/** The typical and the maximum delay until envtest creates the folder. */
const TYPICAL_DELAY_MS = 50;
const MAX_DELAY_MS = 300;
/** File timestamps can lag the clock by this much. */
const LAG_MS = 20;

/** Calls `callback` once, when a client reads the namespace `default`. */
export function onDefaultNamespaceRead(callback: () => void): void {
  const onRequest = (message: unknown): void => {
    if ((message as { request: IncomingMessage }).request.url !== "/api/v1/namespaces/default") return;
    unsubscribe(CHANNEL, onRequest);
    callback();
  };
  subscribe(CHANNEL, onRequest);
}

/** The maximum time between an envtest creating its first folder and reading the `default` namespace. */
const MAX_STARTUP_MS = 60_000;

/** Whether no other envtest was starting at the same time, judging by other control planes' temporary folders. */
async function hasNoConcurrentEnvtest(
  namespaceReadAt: number,
  knownFolders: ReadonlySet<string>,
  tempDir: string,
  names: readonly string[],
): Promise<boolean> {
  const controlPlaneFolders = names
    .filter((name) => CONTROL_PLANE_FOLDER.test(name))
    .map((name) => path.join(tempDir, name));
  const creationTimes = await Promise.all(
    controlPlaneFolders
      .filter((folder) => !knownFolders.has(folder))
      .map(async (folder) => (await stat(folder).catch(() => undefined))?.birthtimeMs ?? 0),
  );
  return creationTimes.every((at) => at < namespaceReadAt - MAX_STARTUP_MS);
}

/**
 * Finds the webhook certificate folder of an envtest that has exited. `namespaceReadAt` is when that envtest read the
 * `default` namespace. Returns an empty list if the folder could belong to another envtest.
 */
export async function findServingCertFolders(
  namespaceReadAt: number,
  now: number,
  knownFolders: Iterable<string>,
  tempDir = os.tmpdir(),
): Promise<readonly string[]> {
  const names = await readdir(tempDir);
  const folders = names.filter((name) => SERVING_CERTS_FOLDER.test(name)).map((name) => path.join(tempDir, name));
  const modificationTimes = await Promise.all(
    folders.map(async (folder) => (await stat(folder).catch(() => undefined))?.mtimeMs ?? 0),
  );
  const isInExpectedPeriod = (time: number): boolean =>
    time >= namespaceReadAt - LAG_MS && time <= namespaceReadAt + MAX_DELAY_MS;
  const candidates = folders.filter((_, i) => isInExpectedPeriod(modificationTimes[i]));

  // A single candidate is taken to be ours if our envtest lived long enough to create its folder.
  const isUnambiguous = candidates.length === 1 && now - namespaceReadAt >= TYPICAL_DELAY_MS;
  if (isUnambiguous) return candidates;
  const wasOnlyEnvtest = await hasNoConcurrentEnvtest(namespaceReadAt, new Set(knownFolders), tempDir, names);
  return wasOnlyEnvtest ? candidates : [];
}
