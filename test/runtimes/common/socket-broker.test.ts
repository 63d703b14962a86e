import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { describe, expect, it, onTestFinished } from "vitest";
import { createSocketBroker } from "../../../runtimes/common/socket-broker.js";
import { scratch } from "../../storage/helpers.js";

describe.runIf(process.platform === "linux")("a socket broker", () => {
  it("ends its helper process while that is still passing sockets on", async () => {
    const folder = scratch();
    onTestFinished(() => folder.remove());
    // This stands in for nsenter, and stays in the test's own namespaces.
    const nsenter = folder.path("nsenter");
    writeFileSync(nsenter, '#!/bin/sh\necho $$ >"$0.pid"; shift 3; exec "$@"', { mode: 0o755 });
    const broker = createSocketBroker({ nsenter, unshare: "", mount: "", pivot_root: "" }, process.pid);

    const requests = Array.from({ length: 200 }, () => broker.bindUdp(0).then((socket) => socket.close()));
    await requests[0];
    broker.close();
    await Promise.allSettled(requests);
    const pid = readFileSync(`${nsenter}.pid`, "utf8").trim();
    await expect.poll(() => existsSync(`/proc/${pid}`)).toBe(false);
  });
});
