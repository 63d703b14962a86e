import { mkdir, mkdtemp, readFile, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import path from "node:path";
import { gunzipSync } from "node:zlib";
import { afterEach, beforeEach, expect, it } from "vitest";
import { startTestServer, type TestServer } from "../../support/cluster.js";
import { sh } from "../../support/exec.js";
import type { Json } from "../../support/http.js";

const CLAIM = "pvc-288c35e5-5f4f-49eb-9858-e94ac0a3aae4";

let state: string;
let server: TestServer;
beforeEach(async () => {
  state = await mkdtemp(path.join(tmpdir(), "mockube-released-"));
  await writeFile(path.join(state, "store.db"), gunzipSync(await readFile(new URL("format-2.db.gz", import.meta.url))));
  await mkdir(path.join(state, "volumes", CLAIM), { recursive: true });
  await writeFile(path.join(state, "volumes", CLAIM, "index.html"), "written before\n");
  server = await startTestServer({ state });
});
afterEach(async () => {
  await server.stop();
  await rm(state, { recursive: true, force: true });
});

it("opens a state folder of store format 2 with its running pods and volume data", async () => {
  await server.cluster.settle();
  const { body } = await server.api.get("/api/v1/namespaces/default/pods");
  const summaries = body.items.map(({ metadata, status }: Json) => [
    metadata.name,
    metadata.uid,
    status.phase,
    status.containerStatuses[0].restartCount,
  ]);
  expect(summaries).toEqual([
    ["once", "81cecbe2-4c58-4cc8-9066-dbcba9ed747e", "Running", 0],
    ["web-0", "74adfd75-192d-4e25-839d-22aebf8083c5", "Running", 0],
  ]);
  expect(await sh(server.cluster, "web-0", "hostname; cat /usr/share/nginx/html/index.html")).toEqual({
    code: 0,
    text: "web-0\nwritten before\n",
  });
});
