import supertest from "supertest";
import { describe, expect, it } from "vitest";
import { startCluster } from "../../../../cluster/index.js";

describe("cluster.app", () => {
  it("serves supertest as the administrator, unless a token is given", async () => {
    await using cluster = await startCluster({
      dnsPort: false,
      nodes: 1,
      tokens: new Map([["janes", { name: "jane", groups: [] }]]),
    });
    const request = supertest(cluster.app);
    const { body } = await request.get("/api/v1/nodes").expect(200).expect("content-type", "application/json");
    expect(body.items).toHaveLength(1);
    await request
      .post("/api/v1/namespaces")
      .send({ metadata: { name: "made" } })
      .expect(201);
    expect((await cluster.get("ns/made")).metadata.name).toBe("made");
    await request.get("/api/v1/nodes").set("authorization", "Bearer janes").expect(403);
  });
  it("stops the cluster at the end of an `await using` block", async () => {
    let url: string;
    {
      await using cluster = await startCluster({ dnsPort: false, nodes: 0 });
      url = cluster.url;
    }
    await expect(fetch(url)).rejects.toThrow("fetch failed");
  });
});
