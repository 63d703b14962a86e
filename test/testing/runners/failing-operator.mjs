// Five tests of a small operator that fail on purpose. failures.system.test.ts runs them, and reads their output.
import { execSync } from "node:child_process";
import { request } from "node:https";
import { test } from "mockube/vitest";
import { afterEach, vi } from "vitest";

const SETUP = `
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: { name: sites.example.com }
spec:
  group: example.com
  scope: Namespaced
  names: { kind: Site, plural: sites }
  versions:
    - name: v1
      served: true
      storage: true
      schema: { openAPIV3Schema: { type: object, x-kubernetes-preserve-unknown-fields: true } }
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: { name: operator }
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: edit }
subjects: [{ apiGroup: rbac.authorization.k8s.io, kind: User, name: operator }]
`;

/** Creates the objects of a Site, as the user `operator`. Like a real operator, it survives errors. */
async function reconcile(cluster, { apiVersion, kind, metadata: { name, uid }, spec }) {
  const { cert, key } = cluster.user({ name: "operator" });
  const metadata = { name, ownerReferences: [{ apiVersion, kind, name, uid, controller: true }] };
  const create = (path, object) =>
    new Promise((resolve, reject) => {
      const options = { method: "POST", ca: cluster.ca, cert, key, headers: { "content-type": "application/json" } };
      request(cluster.url + path, options, (response) => response.resume().on("end", resolve))
        .on("error", reject)
        .end(JSON.stringify({ metadata, ...object }));
    });
  const { image = "nginx:1.27", storageClassName } = spec;
  if (storageClassName)
    await create("/api/v1/namespaces/default/persistentvolumeclaims", {
      spec: { storageClassName, accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1Gi" } } },
    });
  const labels = { site: name };
  const volumes = storageClassName && [{ name: "data", persistentVolumeClaim: { claimName: name } }];
  await create("/apis/apps/v1/namespaces/default/deployments", {
    spec: {
      selector: { matchLabels: labels },
      template: { metadata: { labels }, spec: { volumes, containers: [{ name: "web", image }] } },
    },
  });
}

async function createSite(cluster, spec) {
  const [site] = await cluster.apply({ apiVersion: "example.com/v1", kind: "Site", metadata: { name: "blog" }, spec });
  await reconcile(cluster, site);
  await cluster.settle();
  return site;
}

const SHORT = { timeoutMs: 500 };
test.beforeAll(({ cluster }) => cluster.apply(SETUP));
afterEach(() => void vi.useRealTimers());

test("wrong image", async ({ cluster }) => {
  await cluster.wait(await createSite(cluster, { image: "nginx:9.99" }), "ready", SHORT);
});

test("missing rights", async ({ cluster }) => {
  await cluster.delete("rolebinding/operator");
  await cluster.wait(await createSite(cluster, {}), "ready", SHORT);
});

test("unbound claim", async ({ cluster }) => {
  await cluster.wait(await createSite(cluster, { storageClassName: "fast" }), "ready", SHORT);
});

test("fake timers", async ({ cluster }) => {
  vi.useFakeTimers();
  const site = await createSite(cluster, {});
  await cluster.wait("deployment/blog", "ready", { timeoutMs: 20_000 });
  // the operator's own timer is fake, so the Site stays in this phase
  await cluster.patch(site, { status: { phase: "WaitingForRequeue" } });
  setTimeout(() => cluster.patch(site, { status: { phase: "Ready" } }), 10);
  await cluster.wait(site, ({ status }) => status.phase === "Ready", SHORT);
});

test("execSync", async ({ cluster }) => {
  await createSite(cluster, {});
  execSync("kubectl get deployments");
});
