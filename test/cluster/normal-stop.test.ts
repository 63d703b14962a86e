import { expect, it } from "vitest";
import { createShutdownStack } from "../../client/helpers/shutdown-stack.js";
import { quietAfterStop } from "../../cluster/assembly/quiet-log.js";
import { startCluster } from "../../cluster/index.js";
import { HttpClient } from "../support/http.js";

it("logs no error or warning when a stop cuts off clients and controllers", async () => {
  const writes = 20;
  const entries: unknown[] = [];
  const record = (...entry: unknown[]): void => void entries.push(entry);
  const cluster = await startCluster({ dnsPort: false, log: { debug() {}, info() {}, warn: record, error: record } });
  const api = new HttpClient(cluster.url, cluster);
  const pods = "/api/v1/namespaces/default/pods";
  let created = 0;
  const writeUntilStopped = async (client: number): Promise<void> => {
    for (let i = 0; ; i++) {
      const name = `p-${client}-${i}`;
      const body = { metadata: { name }, spec: { containers: [{ name: "c", image: "nginx" }] } };
      await api.request("POST", pods, { body });
      if (++created === writes) void cluster.stop();
      await api.request("DELETE", `${pods}/${name}`);
    }
  };
  await Promise.allSettled(Array.from({ length: 8 }, (_, client) => writeUntilStopped(client)));
  await cluster.stop();
  api.close();
  expect([created >= writes, entries]).toEqual([true, []]);
});

it("logs no error when a request goes on after the stop", async () => {
  const entries: unknown[] = [];
  const record = (...entry: unknown[]): void => void entries.push(entry);
  const cluster = await startCluster({ dnsPort: false, log: { debug() {}, info() {}, warn: record, error: record } });
  const api = new HttpClient(cluster.url, cluster);
  for (let i = 0; i < 300; i++)
    await cluster.apply({ apiVersion: "v1", kind: "ConfigMap", metadata: { name: `c-${i}` } });
  // A collection is deleted in many commits, so the stop comes between two of them.
  const deletion = api.request("DELETE", "/api/v1/namespaces/default/configmaps").catch(() => {});
  await cluster.wait("configmap/c-0", "deleted");
  await cluster.stop();
  await deletion;
  api.close();
  expect(entries).toEqual([]);
});

it("keeps the warnings of components until they have stopped, and their errors always", async () => {
  const entries: string[] = [];
  const record = (level: string) => (_: object, message: string) => void entries.push(`${level} ${message}`);
  const shutdown = createShutdownStack();
  const log = quietAfterStop(
    { debug: record("debug"), info: record("info"), warn: record("warn"), error: record("error") },
    shutdown,
  );
  shutdown.add(() => log.warn({}, "stopping"));
  await shutdown.unwind();
  log.warn({}, "cut off");
  log.error({}, "bug");
  expect(entries).toEqual(["warn stopping", "debug cut off", "error bug"]);
});

it("stops a fork while a client keeps saving snapshots", async () => {
  const cluster = await startCluster({ dnsPort: false, controllers: false });
  const fork = await cluster.fork();
  const api = new HttpClient(fork.url, fork);
  const save = async (i: number) => (await api.request("POST", `/mockube/snapshots?name=s-${i}`)).code;
  // Releasing these takes many turns of the event loop, in which the server still accepts requests.
  for (let i = 0; i < 50; i++) await save(i);
  const stopped = cluster.stop();
  expect([400, "closed"]).toContain(await save(50).catch(() => "closed"));
  await stopped;
  api.close();
});
