import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { type Cluster, startCluster } from "../../cluster/index.js";

/** The images of Kubernetes' guestbook tutorial, by the names of their Services. */
const PARTS = {
  "redis-leader": { image: "docker.io/redis:6.0.5", port: 6379, replicas: 1 },
  "redis-follower": {
    image: "us-docker.pkg.dev/google-samples/containers/gke/gb-redis-follower:v2",
    port: 6379,
    replicas: 2,
  },
  frontend: {
    image: "us-docker.pkg.dev/google-samples/containers/gke/gb-frontend:v5",
    port: 80,
    replicas: 3,
    env: [{ name: "GET_HOSTS_FROM", value: "dns" }],
  },
};

describe("the guestbook tutorial", () => {
  let cluster: Cluster;
  beforeAll(async () => {
    cluster = await startCluster({ environment: "none", pace: "instant" });
    await cluster.apply(
      Object.entries(PARTS).flatMap(([name, { port, replicas, ...container }]) => {
        const labels = { app: name };
        const template = {
          metadata: { labels },
          spec: { containers: [{ name: "main", ...container, ports: [{ containerPort: port }] }] },
        };
        return [
          { apiVersion: "v1", kind: "Service", metadata: { name }, spec: { selector: labels, ports: [{ port }] } },
          {
            apiVersion: "apps/v1",
            kind: "Deployment",
            metadata: { name },
            spec: { replicas, selector: { matchLabels: labels }, template },
          },
        ];
      }),
    );
    for (const name of Object.keys(PARTS)) await cluster.wait(`deployment/${name}`, "available");
    await cluster.settle();
  });
  afterAll(() => cluster.stop());

  const get = async (path: string): Promise<string> =>
    (
      await cluster.exec("deployment/redis-leader", [
        "sh",
        "-c",
        `apt-get install -y curl > /dev/null; curl -s 'http://frontend${path}'`,
      ])
    ).stdout;

  it("returns a message that was posted through the frontend", async () => {
    expect(await get("/")).toContain("<h1>Guestbook</h1>");
    expect(await get("/guestbook.php?cmd=set&key=messages&value=,hello")).toBe('{"message":"Updated"}');
    expect((await cluster.exec("deployment/redis-leader", ["redis-cli", "WAIT", "2", "3000"])).stdout).toBe("2\n");
    expect(await get("/guestbook.php?cmd=get&key=messages")).toBe('{"data":",hello"}');
  });
});
