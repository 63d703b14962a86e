/** Rewrites the objects of a resource in its storage version. Source: pkg/controller/storageversionmigrator. */
import type { KindCatalogue } from "../../api/kinds/catalogue.js";
import { compareVersions } from "../../api/kinds/groups.js";
import { ALL_VERBS, type Kind, type Verb } from "../../api/kinds/kind.js";
import { CRDS, STORAGE_VERSION_MIGRATIONS } from "../../api/kinds/resources.js";
import type { CustomResourceDefinition } from "../../api/kinds/schema/api/apiextensions.v1.js";
import type { StorageVersionMigration } from "../../api/kinds/schema/api/storagemigration.v1.js";
import { migratedResourceName } from "../../api/kinds/storagemigration/storageversionmigration/index.js";
import type { Client, Informer, ResourceClient } from "../../client/client.js";
import { controllerClient } from "../../client/controller/context.js";
import type { Controller, ControllerContext, ReconcileResult } from "../../client/controller/types.js";
import { errorMessage, ignoreErrors, isConflict, isNotFound, isTransient } from "../../client/errors.js";
import { formatTimestamp, parseTime } from "../../client/helpers/time.js";
import { createWorkQueue, toRunningController } from "../../client/workqueue/work-queue.js";
import {
  COMPLETED,
  type CrdStatusUpdate,
  crdStatusAtFinish,
  crdStatusAtStart,
  failedCondition,
  type MigrationCondition,
  nextStep,
  runningCondition,
  SUCCEEDED,
  withConditions,
} from "./plan.js";

const NAME = "storage-version-migrator-controller";
const BY_RESOURCE = "storageversionmigration/resource";
const REQUIRED_VERBS: readonly Verb[] = ["update", "patch", "list"];
/** How long a migration waits for its resource to be served. */
const DISCOVERY_TIMEOUT_MS = 60_000;

const findPreferredVersion = (kinds: KindCatalogue, { spec }: StorageVersionMigration): Kind | undefined =>
  kinds.all
    .filter(({ group, resource }) => group === (spec.resource.group ?? "") && resource === spec.resource.resource)
    .sort((a, b) => compareVersions(a.version, b.version))[0];

class MigrationRunner {
  private readonly client: Client;
  private readonly migrationClient: ResourceClient<StorageVersionMigration>;
  private readonly crds: Informer<CustomResourceDefinition>;

  constructor(
    private readonly ctx: ControllerContext,
    private readonly kinds: KindCatalogue,
  ) {
    this.client = controllerClient(ctx.client, NAME);
    this.migrationClient = this.client.resource(STORAGE_VERSION_MIGRATIONS);
    this.crds = ctx.informers.informer(CRDS);
  }

  /** Advances the migrations of one resource. Each step writes a migration's status, which enqueues the next step. */
  async runNextStep(resourceName: string, migrations: readonly StorageVersionMigration[]): Promise<ReconcileResult> {
    const step = nextStep(migrations);
    if (!step) return undefined;
    const { action, migration } = step;
    if (action === "migrate") return this.migrate(migration);

    const crd = this.crds.get("", resourceName);
    if (action === "start") {
      if (crd) await this.updateCrdStatus(crd, crdStatusAtStart(migration));
      return this.setConditions(migration, runningCondition());
    }
    if (crd) await this.updateCrdStatus(crd, crdStatusAtFinish(migration, crd));
    return this.setConditions(migration, COMPLETED);
  }

  /**
   * Runs one step of a started migration. The first step stores the latest resourceVersion in the status, and the
   * second rewrites the objects up to that version.
   */
  private async migrate(migration: StorageVersionMigration): Promise<ReconcileResult> {
    const kind = findPreferredVersion(this.kinds, migration);
    if (!kind) {
      const deadline = (parseTime(migration.metadata.creationTimestamp) ?? 0) + DISCOVERY_TIMEOUT_MS;
      const remainingMs = deadline - this.ctx.clock.now();
      if (remainingMs > 0) return { requeueAfterMs: remainingMs };
      return this.setConditions(migration, failedCondition("resource does not exist in discovery"));
    }

    const { group, version, resource, verbs = ALL_VERBS } = kind;
    if (!REQUIRED_VERBS.every((verb) => verbs.includes(verb))) {
      const message = `resource "${group}/${version}, Resource=${resource}" does not support discovery operations: [${REQUIRED_VERBS.join(" ")}]`;
      return this.setConditions(migration, failedCondition(message));
    }

    if (migration.status?.resourceVersion) return this.rewriteObjects(migration, kind);
    // All resources share one revision counter, so any list returns the latest resource version.
    const { resourceVersion } = await this.migrationClient.list("");
    await this.migrationClient.updateStatus("", { ...migration, status: { ...migration.status, resourceVersion } });
  }

  /** Sends an empty patch for each object that has not been written since the migration began. */
  private async rewriteObjects(migration: StorageVersionMigration, kind: Kind): Promise<void> {
    const objects = this.ctx.informers.informer(kind).list();
    const outdated = objects.filter(
      ({ metadata }) => Number(metadata.resourceVersion) <= Number(migration.status?.resourceVersion),
    );

    let remaining = outdated.length;
    try {
      for (const { metadata } of outdated) {
        const { namespace = "", name = "", resourceVersion } = metadata;
        const emptyPatch = { metadata: { resourceVersion } };
        await this.client
          .resource(kind)
          .patch(namespace, name, "application/merge-patch+json", emptyPatch, { fieldManager: NAME })
          .catch(ignoreErrors(isNotFound));
        remaining--;
      }
    } catch (error) {
      // The retry skips an object that someone else has written in the meantime.
      if (isConflict(error)) throw error;
      if (isTransient(error)) {
        await this.setConditions(migration, runningCondition(remaining, objects.length, errorMessage(error)));
        throw error;
      }
      const message = `${remaining}/${objects.length} not yet migrated. migration encountered unhandled error: ${errorMessage(error)}`;
      return this.setConditions(migration, runningCondition(remaining, objects.length), failedCondition(message));
    }
    return this.setConditions(migration, runningCondition(0, objects.length), SUCCEEDED);
  }

  private async setConditions(migration: StorageVersionMigration, ...updates: MigrationCondition[]): Promise<void> {
    await this.migrationClient.updateStatus(
      "",
      withConditions(migration, updates, formatTimestamp(this.ctx.clock.now())),
    );
  }

  private async updateCrdStatus(
    crd: CustomResourceDefinition,
    { condition, ...status }: CrdStatusUpdate,
  ): Promise<void> {
    const { name = "", resourceVersion, generation } = crd.metadata;
    const conditions = [
      { ...condition, lastTransitionTime: formatTimestamp(this.ctx.clock.now()), observedGeneration: generation },
    ];
    const configuration = {
      apiVersion: "apiextensions.k8s.io/v1",
      kind: "CustomResourceDefinition",
      metadata: { name, resourceVersion },
      status: { ...status, conditions },
    };
    await this.client.resource(CRDS).patch("", name, "application/apply-patch+yaml", configuration, {
      subresource: "status",
      fieldManager: "migration-runner-controller",
      force: true,
    });
  }
}

export const createStorageVersionMigrator = (kinds: KindCatalogue): Controller => ({
  name: NAME,
  start(ctx) {
    const migrations = ctx.informers.informer(STORAGE_VERSION_MIGRATIONS);
    const runner = new MigrationRunner(ctx, kinds);
    migrations.addIndex(BY_RESOURCE, (migration) => [migratedResourceName(migration)]);

    const reconcile = (resourceName: string): Promise<ReconcileResult> =>
      runner.runNextStep(resourceName, migrations.byIndex(BY_RESOURCE, resourceName));
    const queue = createWorkQueue(ctx, { name: NAME, workers: 5, reconcile });
    const enqueue = (migration: StorageVersionMigration): void => queue.add(migratedResourceName(migration));
    return toRunningController(
      migrations.handle({ add: enqueue, update: enqueue, delete: enqueue }),
      kinds.subscribe(() => migrations.list().forEach(enqueue)),
      queue.stop,
    );
  },
});
