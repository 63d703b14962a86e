/** Rewrites the objects of a resource in its storage version. Source: pkg/controller/storageversionmigrator. */
import type { KindCatalogue } from "../../api/kinds/catalogue.js";
import { compareVersions } from "../../api/kinds/groups.js";
import { ALL_VERBS, type Kind, type Verb } from "../../api/kinds/kind.js";
import { CRDS, STORAGE_VERSION_MIGRATIONS } from "../../api/kinds/resources.js";
import type { CustomResourceDefinition } from "../../api/kinds/schema/api/apiextensions.v1.js";
import type { StorageVersionMigration } from "../../api/kinds/schema/api/storagemigration.v1.js";
import { migratedResourceName } from "../../api/kinds/storagemigration/storageversionmigration/index.js";
import { controllerClient } from "../../client/component/context.js";
import type { Controller, ReconcileResult } from "../../client/component/types.js";
import { errorMessage, ignoreErrors, isConflict, isNotFound, isTransient } from "../../client/errors.js";
import { parseTime, timestamp } from "../../client/helpers/time.js";
import { createWorkQueue, stoppable } from "../../client/workqueue/work-queue.js";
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

export const createStorageVersionMigrator = (kinds: KindCatalogue): Controller => ({
  name: NAME,
  start(ctx) {
    const client = controllerClient(ctx.client, NAME);
    const migrationClient = client.resource(STORAGE_VERSION_MIGRATIONS);
    const migrations = ctx.informers.informer(STORAGE_VERSION_MIGRATIONS);
    const crds = ctx.informers.informer(CRDS);
    migrations.addIndex(BY_RESOURCE, (migration) => [migratedResourceName(migration)]);

    async function setConditions(migration: StorageVersionMigration, ...updates: MigrationCondition[]): Promise<void> {
      await migrationClient.updateStatus("", withConditions(migration, updates, timestamp(ctx.clock.now())));
    }

    async function updateCrdStatus(
      crd: CustomResourceDefinition,
      { condition, ...status }: CrdStatusUpdate,
    ): Promise<void> {
      const { name = "", resourceVersion, generation } = crd.metadata;
      const conditions = [
        { ...condition, lastTransitionTime: timestamp(ctx.clock.now()), observedGeneration: generation },
      ];
      const configuration = {
        apiVersion: "apiextensions.k8s.io/v1",
        kind: "CustomResourceDefinition",
        metadata: { name, resourceVersion },
        status: { ...status, conditions },
      };
      await client.resource(CRDS).patch("", name, "application/apply-patch+yaml", configuration, {
        subresource: "status",
        fieldManager: "migration-runner-controller",
        force: true,
      });
    }

    /** Sends an empty patch for each object that has not been written since the migration began. */
    async function rewriteObjects(migration: StorageVersionMigration, kind: Kind): Promise<void> {
      const objects = ctx.informers.informer(kind).list();
      const outdated = objects.filter(
        ({ metadata }) => Number(metadata.resourceVersion) <= Number(migration.status?.resourceVersion),
      );
      let remaining = outdated.length;
      try {
        for (const { metadata } of outdated) {
          const { namespace = "", name = "", resourceVersion } = metadata;
          await client
            .resource(kind)
            .patch(
              namespace,
              name,
              "application/merge-patch+json",
              { metadata: { resourceVersion } },
              { fieldManager: NAME },
            )
            .catch(ignoreErrors(isConflict, isNotFound));
          remaining--;
        }
      } catch (error) {
        if (isTransient(error)) {
          await setConditions(migration, runningCondition(remaining, objects.length, errorMessage(error)));
          throw error;
        }
        const message = `${remaining}/${objects.length} not yet migrated. migration encountered unhandled error: ${errorMessage(error)}`;
        return setConditions(migration, runningCondition(remaining, objects.length), failedCondition(message));
      }
      return setConditions(migration, runningCondition(0, objects.length), SUCCEEDED);
    }

    /**
     * Runs one step of a started migration. The first step stores the latest resourceVersion in the status, and the
     * second rewrites the objects up to that version.
     */
    async function migrate(migration: StorageVersionMigration): Promise<ReconcileResult> {
      const kind = findPreferredVersion(kinds, migration);
      if (!kind) {
        const remainingMs =
          (parseTime(migration.metadata.creationTimestamp) ?? 0) + DISCOVERY_TIMEOUT_MS - ctx.clock.now();
        if (remainingMs > 0) return { requeueAfterMs: remainingMs };
        return setConditions(migration, failedCondition("resource does not exist in discovery"));
      }
      const { group, version, resource, verbs = ALL_VERBS } = kind;
      if (!REQUIRED_VERBS.every((verb) => verbs.includes(verb))) {
        const message = `resource "${group}/${version}, Resource=${resource}" does not support discovery operations: [${REQUIRED_VERBS.join(" ")}]`;
        return setConditions(migration, failedCondition(message));
      }
      if (migration.status?.resourceVersion) return rewriteObjects(migration, kind);
      // All resources share one revision counter, so any list returns the latest resource version.
      const { resourceVersion } = await migrationClient.list("");
      await migrationClient.updateStatus("", { ...migration, status: { ...migration.status, resourceVersion } });
    }

    // Each step writes the migration's status, which enqueues the next step.
    async function reconcile(resourceName: string): Promise<ReconcileResult> {
      const step = nextStep(migrations.byIndex(BY_RESOURCE, resourceName));
      if (!step) return undefined;
      const { action, migration } = step;
      if (action === "migrate") return migrate(migration);
      const crd = crds.get("", resourceName);
      if (crd)
        await updateCrdStatus(
          crd,
          action === "start" ? crdStatusAtStart(migration) : crdStatusAtFinish(migration, crd),
        );
      return setConditions(migration, action === "start" ? runningCondition() : COMPLETED);
    }

    const queue = createWorkQueue(ctx, { name: NAME, workers: 5, reconcile });
    const enqueue = (migration: StorageVersionMigration): void => queue.add(migratedResourceName(migration));
    return stoppable(
      migrations.handle({ add: enqueue, update: enqueue, delete: enqueue }),
      kinds.subscribe(() => migrations.list().forEach(enqueue)),
      queue.stop,
    );
  },
});
