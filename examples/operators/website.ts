// An operator that creates a Deployment for each Website, and reports the number of ready pods in the Website's status.
import {
  AppsV1Api,
  CustomObjectsApi,
  KubeConfig,
  type KubernetesObject,
  KubernetesObjectApi,
  makeInformer,
  PatchStrategy,
  setHeaderOptions,
  type V1Deployment,
} from "@kubernetes/client-node";

interface Website extends KubernetesObject {
  spec: { title: string; replicas: number };
  status?: { ready?: number };
}

const RESOURCE = { group: "example.com", version: "v1", plural: "websites" };

const config = new KubeConfig();
config.loadFromDefault();
const objects = KubernetesObjectApi.makeApiClient(config);
const custom = config.makeApiClient(CustomObjectsApi);
const apps = config.makeApiClient(AppsV1Api);

const websites = makeInformer<Website>(config, "/apis/example.com/v1/websites", () =>
  custom.listClusterCustomObject(RESOURCE),
);
const deployments = makeInformer(config, "/apis/apps/v1/deployments", () => apps.listDeploymentForAllNamespaces());

/** The owner reference makes the garbage collector delete the Deployment with its Website. */
function deploymentOf({ metadata, spec }: Website): V1Deployment {
  const labels = { website: metadata?.name ?? "" };
  return {
    apiVersion: "apps/v1",
    kind: "Deployment",
    metadata: {
      name: metadata?.name,
      namespace: metadata?.namespace,
      ownerReferences: [
        {
          apiVersion: "example.com/v1",
          kind: "Website",
          name: metadata?.name ?? "",
          uid: metadata?.uid ?? "",
          controller: true,
        },
      ],
    },
    spec: {
      replicas: spec.replicas,
      selector: { matchLabels: labels },
      template: {
        metadata: { labels },
        spec: { containers: [{ name: "web", image: "nginx", env: [{ name: "TITLE", value: spec.title }] }] },
      },
    },
  };
}

async function reconcile(website: Website): Promise<void> {
  const { name = "", namespace = "" } = website.metadata ?? {};
  await objects.patch(
    deploymentOf(website),
    undefined,
    undefined,
    "website-operator",
    true,
    PatchStrategy.ServerSideApply,
  );
  const ready = deployments.get(name, namespace)?.status?.readyReplicas ?? 0;
  if (website.status?.ready === ready) return;
  await custom.patchNamespacedCustomObjectStatus(
    { ...RESOURCE, name, namespace, body: { status: { ready } } },
    setHeaderOptions("Content-Type", PatchStrategy.MergePatch),
  );
  console.log(`${name}: ${ready} of ${website.spec.replicas} ready`);
}

/** Reconciles run one at a time, each with the Website's latest state. */
let work = Promise.resolve();
function enqueue(object: KubernetesObject): void {
  const { name = "", namespace } = object.metadata ?? {};
  work = work.then(async () => {
    const website = websites.get(name, namespace);
    if (website) await reconcile(website).catch((error: unknown) => console.error(String(error)));
  });
}

for (const event of ["add", "update"] as const) {
  websites.on(event, enqueue);
  deployments.on(event, enqueue);
}
await deployments.start();
await websites.start();
