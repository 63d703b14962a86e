/** A server that is started again and again on one volume, as by changes to a StatefulSet. */
import { mkdirSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { onTestFinished } from "vitest";
import type { Mount } from "../../../containers/contract/index.js";
import { cluster, execute, type Started } from "../containers.js";

export const SERVER_ADDRESS = "10.244.1.2";

export const mountFiles = (path: string, content: Readonly<Record<string, string>>, mode = 0o644): Mount => ({
  path,
  source: {
    kind: "files",
    files: () => Object.entries(content).map(([name, text]) => ({ path: name, content: text, mode })),
  },
});

export function serverOnVolume(dataPath: string) {
  const state = mkdtempSync(join(tmpdir(), "restarts-"));
  const folder = join(state, "volumes/data");
  mkdirSync(folder, { recursive: true });
  const sandbox = cluster(state);
  type Config = Parameters<typeof sandbox.start>[0];
  const everyContainer: Started[] = [];
  let server: Started | undefined;
  onTestFinished(() => {
    for (const { container } of everyContainer) container.kill();
    rmSync(state, { recursive: true });
  });

  async function startOther(image: string, config: Config) {
    const started = sandbox.start({ image: `docker.io/${image.includes("/") ? "" : "library/"}${image}`, ...config });
    const { container, out, error } = started;
    everyContainer.push(started);
    await container.whenIdle();
    const sh = async (script: string): Promise<string> => {
      const result = await execute(container, ["sh", "-c", script]);
      await container.whenIdle();
      return (result.out + result.error).trim();
    };
    return { ...started, sh, log: () => out.text + error.text };
  }

  return {
    ...sandbox,
    folder,
    startOther,
    /** Kills the previous server first. */
    async start(image: string, { mounts = [], ...config }: Config = {}) {
      server?.container.kill();
      await server?.container.exited;
      const volume = { path: dataPath, source: { kind: "folder", folder } } as const;
      const started = await startOther(image, { address: SERVER_ADDRESS, mounts: [volume, ...mounts], ...config });
      server = started;
      return started;
    },
  };
}
