import { describe, expect, it, onTestFinished } from "vitest";
import { type ClusterOptions, startCluster } from "../../cluster/index.js";
import { pod, sh, statusOf, storedPod } from "./copies/carryover/support.js";

const DIGEST = `@sha256:${"0".repeat(64)}`;

async function run(manifest: object, options: ClusterOptions = {}) {
  const cluster = await startCluster({ clock: "manual", nodes: 1, ...options });
  onTestFinished(() => cluster.stop());
  await cluster.apply(manifest);
  await cluster.time.advance(10_000);
  return cluster;
}

describe("an image with a tag and a digest", () => {
  it.each([
    ["redis:6.2", "redis-server --version", "v=6.2."],
    ["nginx:1.25-alpine", "nginx -v; ls /etc/alpine-release", /^(?=.*nginx\/1\.25\.)(?!.*No such file)/],
    ["debian:11", "cat /etc/os-release", "bullseye"],
    ["mysql:5.7", "mysql --version", "5.7."],
  ])("is simulated in the version of the tag %s", async (name, script, answer) => {
    const cluster = await run(pod("app", { image: name + DIGEST, command: ["sleep", "infinity"] }));
    expect(await sh(cluster, "app", script)).toMatch(answer);
  });

  it("keeps PostgreSQL's data in the directory of that version, and has no tag in its status", async () => {
    const container = { image: `postgres:15${DIGEST}`, env: [{ name: "POSTGRES_PASSWORD", value: "secret" }] };
    const cluster = await run(storedPod("db", container, "/var/lib/postgresql/data"));
    expect(await statusOf(cluster, "db")).toMatchObject({ ready: true, image: `docker.io/library/postgres${DIGEST}` });
    expect(await sh(cluster, "db", "cat /var/lib/postgresql/data/PG_VERSION")).toBe("15");
  });

  it.each([
    ["example.com/shop", true],
    ["example.com/shop:1", true],
    ["example.com/shop:2", false],
  ])("matches the program %s: %s", async (name, matches) => {
    const programs = { [name]: { fetch: () => new Response("own program") } };
    const cluster = await run(pod("shop", { image: `example.com/shop:1${DIGEST}` }), { programs });
    expect((await sh(cluster, "shop", "wget -qO- localhost")).includes("own program")).toBe(matches);
  });
});
