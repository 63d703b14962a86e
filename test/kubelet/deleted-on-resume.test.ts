import { describe, expect, it } from "vitest";
import {
  COPIES,
  createStateFolder,
  DATA_MOUNT,
  DATA_VOLUME,
  forceDelete,
  podOn,
  script,
  sh,
  startWith,
} from "../cluster/faults/machines.js";

const WRITER = podOn(
  "node-0",
  "writer",
  {
    ...script("echo started >>/data/log; trap 'sleep 9999' TERM; sleep 9999 & wait"),
    ...DATA_MOUNT,
    lifecycle: { preStop: { exec: { command: ["true"] } } },
  },
  DATA_VOLUME,
);
const READER = podOn("node-0", "reader", DATA_MOUNT, DATA_VOLUME);

describe.each(Object.keys(COPIES))("a force-deleted pod with a finalizer, after a %s", (way) => {
  it.each(["stopping", "stopped", "on a stopped node"])("does not run again if it was %s", async (when) => {
    const state = createStateFolder();
    const original = await startWith([WRITER, READER], { state });
    await original.patch("pod/writer", { metadata: { finalizers: ["example.com/keep"] } });
    if (when === "on a stopped node") await original.fault({ node: "node-0" });
    await forceDelete(original, "writer");
    await original.time.advance(when === "stopped" ? 10_000 : 1);

    const cluster = await COPIES[way](original, state);
    await cluster.patch("node/node-0", { metadata: { annotations: { "simulate.mockube.dev/stopped": null } } });
    await cluster.time.advance(10_000);
    expect(await sh(cluster, "reader", "cat /data/log")).toBe("started");
    expect((await cluster.get("pod/writer")).status?.phase).toBe("Failed");
  });
});
