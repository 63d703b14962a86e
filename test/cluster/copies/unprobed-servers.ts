/** The tests of a first start without a probe, which real images and local programs share. */
import { expect, it } from "vitest";
import type { Cluster, ClusterOptions } from "../../../cluster/index.js";
import { DATA_MOUNT, DATA_VOLUME, script, startPod } from "../../runtimes/fixtures.js";

/** It works until /data/go exists, and a little longer. Like a database, it never continues in an existing folder. */
export const SLOW_SERVER = {
  fields: { ...DATA_MOUNT, ports: [{ containerPort: 8080 }] },
  script: (listen: string) => `
    if mkdir /data/db; then
      echo initialising; until [ -e /data/go ]; do sleep 0.02; done; sleep 0.3; echo all >/data/db/rows
    fi
    trap exit TERM; ${listen} & wait`,
};

export function testUnprobedServers(
  image: string,
  listen: string,
  start: (options: ClusterOptions) => Promise<Cluster>,
): void {
  async function startServer(text: string) {
    const notices: string[] = [];
    const cluster = await start({ onNotice: (notice) => notice.startsWith("pod ") && notices.push(notice) });
    await startPod(cluster, "db", { image, ...SLOW_SERVER.fields, ...script(text) }, DATA_VOLUME);
    await expect.poll(() => cluster.logs("pod/db")).toContain("initialising");
    return { cluster, notices };
  }

  it("waits until a ready server listens on its declared port", async () => {
    const { cluster, notices } = await startServer(SLOW_SERVER.script(listen));
    const [fork] = await Promise.all([cluster.fork(), cluster.exec("pod/db", ["touch", "/data/go"])]);
    await fork.wait("pod/db", "ready");
    expect([(await fork.exec("pod/db", ["cat", "/data/db/rows"])).stdout, notices]).toEqual(["all\n", []]);
  });

  it("names a container that is idle without listening", async () => {
    const { cluster, notices } = await startServer("echo initialising; trap exit TERM; sleep 999 & wait");
    await cluster.snapshot();
    expect(notices).toEqual([expect.stringContaining("pod default/db was saved in a snapshot before it listened")]);
  });
}
