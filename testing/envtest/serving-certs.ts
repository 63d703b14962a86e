/**
 * Finds the folder that envtest makes for the certificates of webhooks. No flag names it, but envtest makes it right
 * after it has seen the namespace `default`, so its time identifies it. Source: controller-runtime pkg/envtest,
 * server.go Start, webhook.go setupCA.
 */
import { subscribe, unsubscribe } from "node:diagnostics_channel";
import { readdir, stat } from "node:fs/promises";
import type { IncomingMessage } from "node:http";
import os from "node:os";
import path from "node:path";

const MADE_BY_ENVTEST = /^envtest-serving-certs-\d+$/;
const OF_CONTROL_PLANE = /^k8s_test_framework_\d+$/;
const CHANNEL = "http.server.request.start";
/** The typical and the maximum delay until envtest creates the folder. */
const SOON_MS = 50;
const WINDOW_MS = 300;
/** File timestamps can lag the clock by this much. */
const LAG_MS = 20;

/** Calls `then` once, when a client reads the namespace `default`. */
export function whenSeen(then: () => void): void {
  const heard = (message: unknown): void => {
    if ((message as { request: IncomingMessage }).request.url !== "/api/v1/namespaces/default") return;
    unsubscribe(CHANNEL, heard);
    then();
  };
  subscribe(CHANNEL, heard);
}

/** The longest time from an envtest's first folder until it sees the namespace. */
const START_MS = 60_000;

/** Whether no other envtest was starting at that time, judging by the control plane folders other than `own`. */
async function isAlone(
  seen: number,
  own: ReadonlySet<string>,
  temporary: string,
  names: readonly string[],
): Promise<boolean> {
  const others = names.filter((name) => OF_CONTROL_PLANE.test(name)).map((name) => path.join(temporary, name));
  const made = await Promise.all(
    others
      .filter((folder) => !own.has(folder))
      .map(async (folder) => (await stat(folder).catch(() => undefined))?.birthtimeMs ?? 0),
  );
  return made.every((at) => at < seen - START_MS);
}

/**
 * The certificate folder of an envtest that saw the namespace at `seen` and has ended. `own` are its other folders.
 * Empty if the folder could belong to another envtest, which may still need it.
 */
export async function servingCertificates(
  seen: number,
  now: number,
  own: Iterable<string>,
  temporary = os.tmpdir(),
): Promise<readonly string[]> {
  const names = await readdir(temporary);
  const folders = names.filter((name) => MADE_BY_ENVTEST.test(name)).map((name) => path.join(temporary, name));
  const times = await Promise.all(
    folders.map(async (folder) => (await stat(folder).catch(() => undefined))?.mtimeMs ?? 0),
  );
  const found = folders.filter((_, at) => times[at] >= seen - LAG_MS && times[at] <= seen + WINDOW_MS);
  const isClear = found.length === 1 && now - seen >= SOON_MS;
  return isClear || (await isAlone(seen, new Set(own), temporary, names)) ? found : [];
}
