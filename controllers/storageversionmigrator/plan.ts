/**
 * Decides which storage version migration runs next, and builds its status conditions. Source:
 * pkg/controller/storageversionmigrator.
 */
import type { CustomResourceDefinition } from "../../api/kinds/schema/api/apiextensions.v1.js";
import type { Condition } from "../../api/kinds/schema/api/meta.v1.js";
import type { StorageVersionMigration } from "../../api/kinds/schema/api/storagemigration.v1.js";
import { hasMigrationState } from "../../api/kinds/storagemigration/storageversionmigration/index.js";

export type MigrationCondition = Pick<Condition, "type" | "status" | "reason" | "message">;

interface MigrationStep {
  readonly action: "start" | "migrate" | "finish";
  readonly migration: StorageVersionMigration;
}

/** The fields that a migration writes to the status of a CRD. */
export interface CrdStatusUpdate {
  readonly condition: MigrationCondition;
  readonly storedVersions?: readonly string[];
}

const STORAGE_MIGRATING = "StorageMigrating";

const isTerminal = (migration: StorageVersionMigration): boolean =>
  hasMigrationState(migration, "Succeeded") || hasMigrationState(migration, "Failed");

/** Returns the next step for the migrations of one resource. They run one at a time, oldest first. */
export function nextStep(migrations: readonly StorageVersionMigration[]): MigrationStep | undefined {
  const active = migrations.find((migration) => hasMigrationState(migration, "Running"));
  if (active) return { action: isTerminal(active) ? "finish" : "migrate", migration: active };

  const sortKey = ({ metadata }: StorageVersionMigration): string => `${metadata.creationTimestamp} ${metadata.name}`;
  const [oldest] = migrations
    .filter((migration) => !isTerminal(migration))
    .sort((a, b) => (sortKey(a) < sortKey(b) ? -1 : 1));
  if (!oldest) return undefined;

  // If a client has set the Running condition to False, the migration does not start. Upstream never overwrites that
  // condition either.
  const hasRunningCondition = oldest.status?.conditions?.some(({ type }) => type === "Running");
  return hasRunningCondition ? undefined : { action: "start", migration: oldest };
}

export function runningCondition(remaining = 0, total = 0, transientError?: string): MigrationCondition {
  let message = "The migration is running";
  if (remaining > 0) message += `, ${remaining}/${total} objects not yet migrated`;
  else if (total > 0) message += `, ${total} objects verified migrated`;
  if (transientError) message += `; transient error: ${transientError}`;
  return { type: "Running", status: "True", reason: "MigrationRunning", message };
}

export const failedCondition = (message: string): MigrationCondition => ({
  type: "Failed",
  status: "True",
  reason: "StorageVersionMigrationFailed",
  message,
});

export const SUCCEEDED: MigrationCondition = {
  type: "Succeeded",
  status: "True",
  reason: "StorageVersionMigrationSucceeded",
  message: "Migration completed",
};

export const COMPLETED: MigrationCondition = {
  type: "Running",
  status: "False",
  reason: "MigrationCompleted",
  message: "Migration completed",
};

/**
 * Returns a copy of the migration with these conditions set. A transition time changes only if the condition's status
 * does. Source: apimachinery pkg/api/meta SetStatusCondition.
 */
export function withConditions(
  migration: StorageVersionMigration,
  updates: readonly MigrationCondition[],
  now: string,
): StorageVersionMigration {
  const conditions = new Map(migration.status?.conditions?.map((condition) => [condition.type, condition]));
  for (const update of updates) {
    const old = conditions.get(update.type);
    conditions.set(update.type, {
      ...update,
      lastTransitionTime: old?.status === update.status ? old.lastTransitionTime : now,
    });
  }
  return { ...migration, status: { ...migration.status, conditions: [...conditions.values()] } };
}

export const crdStatusAtStart = ({ metadata }: StorageVersionMigration): CrdStatusUpdate => ({
  condition: {
    type: STORAGE_MIGRATING,
    status: "True",
    reason: "MigrationRunning",
    message: `Migration ${metadata.name} is running`,
  },
});

/**
 * Builds the CRD's status update for a finished migration. If the CRD is unchanged since the migration started,
 * `storedVersions` is reduced to the storage version. As upstream, that happens even if the migration failed.
 */
export function crdStatusAtFinish(
  migration: StorageVersionMigration,
  { metadata, spec, status }: CustomResourceDefinition,
): CrdStatusUpdate {
  const isUnchanged =
    status?.conditions?.find(({ type }) => type === STORAGE_MIGRATING)?.observedGeneration === metadata.generation;
  const result = isUnchanged
    ? "and the stored versions have been updated"
    : "but the stored versions have not been updated due to a generation mismatch";
  const hasSucceeded = hasMigrationState(migration, "Succeeded");
  const reason = hasSucceeded ? "MigrationSucceeded" : "MigrationFailed";
  const message = hasSucceeded ? `The migration has succeeded ${result}` : "The migration has failed";
  return {
    condition: { type: STORAGE_MIGRATING, status: "False", reason, message },
    ...(isUnchanged && { storedVersions: spec.versions?.filter(({ storage }) => storage).map(({ name }) => name) }),
  };
}
