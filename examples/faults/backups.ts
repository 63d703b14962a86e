/**
 * A small operator with four common bugs, each of which can be switched on. For every ConfigMap with the label
 * `backup`, it creates a Secret with the database's address and one Job, and then marks the ConfigMap as scheduled.
 */
import {
  type ApiException,
  BatchV1Api,
  CoreV1Api,
  KubeConfig,
  makeInformer,
  type RequestContext,
  type V1ConfigMap,
} from "@kubernetes/client-node";

export type Bug = "endless updates" | "trusts its cache" | "assumes both writes" | "hard-coded domain";

const namespace = "default";

/** Resolves to false if the write conflicts: the object already exists, or has changed since it was read. */
const unlessConflict = (write: Promise<unknown>): Promise<boolean> =>
  write.then(
    () => true,
    (error: ApiException<unknown>) => (error.code === 409 ? false : Promise.reject(error)),
  );

/**
 * Reuses connections. By default, the client makes a TLS handshake for each request, and on a busy machine that slows a
 * write loop to less than the rate that mockube reports.
 */
class KeepAliveConfig extends KubeConfig {
  private dispatcher: ReturnType<RequestContext["getDispatcher"]>;

  override async applySecurityAuthentication(request: RequestContext): Promise<void> {
    await super.applySecurityAuthentication(request);
    this.dispatcher ??= request.getDispatcher();
    if (this.dispatcher) request.setDispatcher(this.dispatcher);
  }
}

export async function startOperator(kubeconfig: string, bug?: Bug) {
  const config = new KeepAliveConfig();
  config.loadFromString(kubeconfig);
  const core = config.makeApiClient(CoreV1Api);
  const batch = config.makeApiClient(BatchV1Api);
  const listBackups = () => core.listNamespacedConfigMap({ namespace, labelSelector: "backup" });
  const backups = makeInformer(config, `/api/v1/namespaces/${namespace}/configmaps`, listBackups, "backup");
  const jobs = makeInformer(config, `/apis/batch/v1/namespaces/${namespace}/jobs`, () =>
    batch.listNamespacedJob({ namespace }),
  );
  let isStopped = false;

  function createSecret(name: string): Promise<boolean> {
    // A pod's search path completes the shorter name in any cluster.
    const host = bug === "hard-coded domain" ? `db.${namespace}.svc.cluster.local` : `db.${namespace}.svc`;
    return unlessConflict(
      core.createNamespacedSecret({ namespace, body: { metadata: { name }, stringData: { host } } }),
    );
  }

  async function ensureJob(name: string): Promise<void> {
    if (jobs.list().some(({ metadata }) => metadata?.labels?.backup === name)) return;
    // The cache may lack a Job that was just created. With a fixed name, the API server refuses the duplicate.
    const naming = bug === "trusts its cache" ? { generateName: `${name}-` } : { name };
    const container = {
      name: "backup",
      image: "busybox",
      command: ["wget", "-qO-", "http://$(host)"],
      envFrom: [{ secretRef: { name } }],
    };
    const spec = { backoffLimit: 0, template: { spec: { restartPolicy: "Never", containers: [container] } } };
    await unlessConflict(
      batch.createNamespacedJob({ namespace, body: { metadata: { ...naming, labels: { backup: name } }, spec } }),
    );
  }

  async function reconcile(backup: V1ConfigMap): Promise<void> {
    const name = backup.metadata?.name ?? "";
    const isNew = await createSecret(name);
    if (isStopped) return;
    // An existing Secret does not prove that the Job was created too.
    if (isNew || bug !== "assumes both writes") await ensureJob(name);
    // Every update triggers another reconcile.
    if (backup.data?.scheduledAt && bug !== "endless updates") return;
    const body = { ...backup, data: { scheduledAt: `${performance.timeOrigin + performance.now()}` } };
    await unlessConflict(core.replaceNamespacedConfigMap({ namespace, name, body }));
  }

  let reconciles = 0;
  let queue = Promise.resolve();
  const enqueue = (backup: V1ConfigMap): void => {
    queue = queue
      .then(() => reconcile(backup))
      .then(
        () => void reconciles++,
        (error) => (isStopped ? undefined : Promise.reject(error)),
      );
  };
  backups.on("add", enqueue);
  backups.on("update", enqueue);
  await jobs.start();
  await backups.start();

  return {
    get reconciles() {
      return reconciles;
    },
    /** Stops without finishing the current reconcile, as a killed process would. */
    async kill(): Promise<void> {
      isStopped = true;
      await Promise.all([backups.stop(), jobs.stop()]);
    },
  };
}
