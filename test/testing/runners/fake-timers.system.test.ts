import { describe, expect, it } from "vitest";
import { installedProject, like, VITEST } from "./project.js";

const { run } = installedProject();

/** Needs timers, immediates and the real date, in a cluster and in its fork. Fake timers must be on, at the year 1970. */
const SCENARIO = `
async function scenario({ startCluster, startClusterInThread }) {
  const origin = await startCluster({ nodes: 1 });
  const cluster = await origin.fork();
  const patient = { timeoutMs: 60_000 };
  const pod = (name, image, command) => ({
    apiVersion: "v1", kind: "Pod", metadata: { name },
    spec: { restartPolicy: "Never", containers: [{ name, image, command }] },
  });
  await cluster.apply([pod("nap", "busybox", ["sleep", "1"]), pod("client", "curlimages/curl", ["sleep", "1000"])]);
  const { metadata } = await cluster.wait("pod/nap", "complete", patient);
  const timedOut = await cluster.wait("pod/none", "ready", { timeoutMs: 10 }).catch((error) => error.name);
  await cluster.wait("pod/client", "ready", patient);
  const { stdout } = await cluster.exec("pod/client", ["curl", "-sk", "https://kubernetes.default/readyz"]);
  const sql = "docker-entrypoint.sh mysqld & until mysqladmin ping; do sleep 0.1; done; mysql -e 'CREATE DATABASE shop'";
  await cluster.apply(pod("db", "mysql:8.4", ["env", "MYSQL_ALLOW_EMPTY_PASSWORD=1", "sh", "-c", sql]));
  await cluster.wait("pod/db", "complete", patient);
  await origin.stop();
  const inThread = await startClusterInThread({ nodes: 0 });
  await inThread.stop();
  const isRecent = Number.parseInt(metadata.creationTimestamp) > 2020;
  process.stdout.write(\`result: \${isRecent} \${timedOut} \${stdout}, the test's time is \${Date.now()}\\n\`);
}`;
const RESULT = "result: true WaitError ok, the test's time is 0\n";

const ORDERS = [
  ["after", (fake: string, load: string) => `const mockube = ${load}; ${fake};`],
  ["before", (fake: string, load: string) => `${fake}; const mockube = ${load};`],
] as const;

describe.each(ORDERS)("a cluster with timers faked %s mockube is imported", (when, prepare) => {
  it("uses real timers in Vitest", () => {
    const text = `import { test, vi } from "vitest"; ${SCENARIO}
      ${prepare("vi.useFakeTimers({ now: 0 })", 'await import("mockube")')}
      test("fake", () => scenario(mockube), 100_000);`;
    expect(run(`${when}.test.mjs`, text, ...VITEST)).toContain(RESULT);
  });

  it("uses real timers in node:test", () => {
    // Node's own TLS for streams, which pods use, keeps the setImmediate that it finds when it is loaded
    const text = `import { mock } from "node:test"; import "node:tls"; ${SCENARIO}
      ${prepare("mock.timers.enable()", 'await import("mockube")')}
      await scenario(mockube);`;
    expect(run(`${when}.mjs`, text)).toContain(RESULT);
  });

  it("uses real timers in Jest's sandbox", () => {
    const fake = `
      for (const name of ["setTimeout", "setInterval", "setImmediate", "queueMicrotask"])
        Object.defineProperty(globalThis, name, { value: () => ({ ref() {}, unref() {} }) });
      Object.defineProperty(globalThis, "performance", { value: { now: () => 0 } });
      Object.defineProperty(globalThis, "process", { value: Object.create(process, { nextTick: { value() {} } }) });
      Date.now = () => 0`;
    const text = `${SCENARIO} ${prepare(fake, 'require("mockube")')}
      require("@jest/globals").test("fake", () => scenario(mockube));`;
    expect(run(`${when}.cjs`, text, like("jest.cjs"))).toContain(RESULT);
  });
});
