import { setImmediate as turn } from "node:timers/promises";
import { expect, it } from "vitest";
import { startCluster } from "../../../cluster/index.js";

it("does not recreate an aggregated ClusterRole that is deleted right after its source role", async () => {
  const cluster = await startCluster({ dnsPort: false, nodes: 0 });
  const roles = cluster.client.resource({
    group: "rbac.authorization.k8s.io",
    version: "v1",
    resource: "clusterroles",
  });
  const wholes = ["whole-a", "whole-b", "whole-c"];
  try {
    for (let turns = 0; turns < 6; turns++) {
      await roles.create("", {
        metadata: { name: "part", labels: { of: "whole" } },
        rules: [{ apiGroups: [""], resources: ["pods"], verbs: ["get"] }],
      });
      for (const name of wholes)
        await roles.create("", {
          metadata: { name },
          aggregationRule: { clusterRoleSelectors: [{ matchLabels: { of: "whole" } }] },
        });
      await cluster.settle();
      await roles.delete("", "part");
      for (let i = 0; i < turns; i++) await turn();
      await Promise.all(wholes.map((name) => roles.delete("", name)));
      await cluster.settle();
      expect((await roles.list("")).items.filter(({ metadata }) => wholes.includes(metadata.name ?? ""))).toEqual([]);
    }
  } finally {
    await cluster.stop();
  }
});
