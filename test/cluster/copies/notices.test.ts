import { describe, expect, it, onTestFinished, vi } from "vitest";
import { type ClusterOptions, startCluster } from "../../../cluster/index.js";
import { DATA_MOUNT, DATA_VOLUME, script, start, startPod } from "../../runtimes/fixtures.js";
import { hasNamespaces } from "../../support/tools.js";
import { createStateFolder } from "../faults/machines.js";

describe("a notice of the library", () => {
  it("becomes a process warning and a line of the log, unless onNotice takes it", async () => {
    const emitWarning = vi.spyOn(process, "emitWarning").mockImplementation(() => {});
    onTestFinished(() => emitWarning.mockRestore());
    const [warn, onNotice] = [vi.fn(), vi.fn()];
    const log = { debug() {}, info() {}, warn, error() {} };
    const options = { from: createStateFolder(), nodes: 0, log };
    const notice = expect.stringContaining("contains no objects");

    await (await startCluster(options)).stop();
    await (await startCluster({ ...options, onNotice })).stop();
    expect(emitWarning.mock.calls).toEqual([[notice]]);
    expect(warn.mock.calls).toEqual([[{}, notice]]);
    expect(onNotice.mock.calls).toEqual([[notice]]);
  });
});

describe.skipIf(!hasNamespaces())("a local program that is killed at a stop", () => {
  async function stopDeafProgram(options: ClusterOptions): Promise<string[]> {
    const { cluster, notices } = await start({}, options);
    const deaf = script("trap '' TERM; echo started; sleep 999");
    await startPod(cluster, "db", { ...deaf, ...DATA_MOUNT }, DATA_VOLUME);
    await expect.poll(() => cluster.logs("pod/db")).toContain("started");
    await cluster.stop();
    return notices.filter((notice) => notice.includes("is lost"));
  }

  it("is named if its volume is in a state folder, but not if its cluster is discarded", async () => {
    const [kept, discarded] = await Promise.all([stopDeafProgram({ state: createStateFolder() }), stopDeafProgram({})]);
    expect(kept).toEqual([expect.stringMatching(/^pod default\/db was killed, because it did not stop within two/)]);
    expect(discarded).toEqual([]);
  });
});
