import { describe, expect, it } from "vitest";
import { deploymentController } from "../../../controllers/deployment/index.js";
import { replicaSetController } from "../../../controllers/replicaset/index.js";
import { statefulSetController } from "../../../controllers/statefulset/index.js";
import { FakeCluster } from "../../controllers/support/fake.js";
import { deployment, replicaSet, statefulSet } from "../../controllers/support/objects.js";

describe("mockube why", () => {
  it.each([
    ["StatefulSet", "statefulsets", statefulSet()],
    ["Deployment", "deployments", deployment()],
    ["ReplicaSet", "replicasets", replicaSet()],
  ])("forgets what a %s waited for when it is deleted", async (kind, resource, object) => {
    const cluster = new FakeCluster();
    cluster.start(statefulSetController, deploymentController, replicaSetController);
    const { name = "" } = cluster.add(resource, object).metadata;
    const statements = () => cluster.context.journal.decisionsAbout({ kind, namespace: "default", name });
    await cluster.settle();
    expect(statements()).not.toEqual([]);

    cluster.remove(resource, name);
    await cluster.settle();
    expect(statements()).toEqual([]);
  });
});
