import { danglingCondition } from "../../api/kinds/flowcontrol/dangling.js";
import type { ApiObject } from "../../api/kinds/object.js";
import { typedResource } from "../../api/kinds/resources.js";
import type { FlowSchema, PriorityLevelConfiguration } from "../../api/kinds/schema/api/flowcontrol.v1.js";
import type { ResourceClient } from "../../client/client.js";
import type { Controller, ControllerContext, RunningController } from "../../client/controller/types.js";
import { ignoreErrors, isNotFound } from "../../client/errors.js";
import { createWorkQueue, toRunningController } from "../../client/workqueue/work-queue.js";
import { planDefaultObjects } from "./plan.js";

const GROUP = "flowcontrol.apiserver.k8s.io";
const SCHEMAS = typedResource<FlowSchema>(GROUP, "flowschemas");
const LEVELS = typedResource<PriorityLevelConfiguration>(GROUP, "prioritylevelconfigurations");
const PRODUCER_FIELD_MANAGER = "api-priority-and-fairness-config-producer-v1";
const CONSUMER_FIELD_MANAGER = "api-priority-and-fairness-config-consumer-v1";
const RESYNC_MS = 60_000;
/** The queue key for restoring the default objects. Other keys are FlowSchema names, which are never empty. */
const RESTORE_KEY = "";

/** Creates, updates and deletes objects of one kind as needed to restore the default configuration. */
async function ensureDefaults(
  client: ResourceClient,
  kind: "FlowSchema" | "PriorityLevelConfiguration",
  objects: readonly ApiObject[],
): Promise<void> {
  for (const step of planDefaultObjects(kind, objects)) {
    if (step.action === "create") {
      await client.create("", step.object);
    } else if (step.action === "update") {
      await client.update("", step.object).catch(ignoreErrors(isNotFound));
    } else {
      await client.delete("", step.name).catch(ignoreErrors(isNotFound));
    }
  }
}

/**
 * Sets the Dangling condition of flow schemas, and restores the default objects once a minute. Sources: apiserver
 * pkg/util/flowcontrol/apf_controller.go, pkg/registry/flowcontrol/rest.
 */
export const flowControlController: Controller = {
  name: "api-priority-and-fairness",
  start(ctx: ControllerContext): RunningController {
    const schemas = ctx.informers.informer(SCHEMAS);
    const levels = ctx.informers.informer(LEVELS);
    const statusClient = ctx.client.as("system:apiserver", CONSUMER_FIELD_MANAGER).resource(SCHEMAS);
    const defaultsClient = ctx.client.as("system:apiserver", PRODUCER_FIELD_MANAGER);

    /** Updates a FlowSchema's Dangling condition, which is true if its priority level does not exist. */
    async function syncDangling(name: string): Promise<void> {
      const schema = schemas.get("", name);
      if (!schema) return;
      const levelName = schema.spec?.priorityLevelConfiguration?.name ?? "";
      const levelExists = levels.get("", levelName) !== undefined;
      const condition = danglingCondition(schema, levelExists, ctx.clock.now());
      // `danglingCondition` returns the existing object if nothing changed, so reference equality is enough.
      if (schema.status?.conditions?.includes(condition)) return;
      const patch = {
        apiVersion: `${GROUP}/v1`,
        kind: "FlowSchema",
        metadata: { name },
        status: { conditions: [condition] },
      };
      await statusClient
        .patch("", name, "application/apply-patch+yaml", patch, { subresource: "status", force: true })
        .catch(ignoreErrors(isNotFound));
    }

    const queue = createWorkQueue(ctx, {
      name: "api-priority-and-fairness",
      reconcile: async (key) => {
        if (key !== RESTORE_KEY) return syncDangling(key);
        await ensureDefaults(defaultsClient.resource(LEVELS), "PriorityLevelConfiguration", levels.list());
        await ensureDefaults(defaultsClient.resource(SCHEMAS), "FlowSchema", schemas.list());
        return { requeueAfterMs: RESYNC_MS, periodic: "periodic" };
      },
    });

    const enqueue = ({ metadata }: ApiObject): void => queue.add(metadata.name ?? "");
    const onLevelChange = ({ metadata }: ApiObject): void => {
      for (const schema of schemas.list()) {
        if (schema.spec?.priorityLevelConfiguration?.name === metadata.name) enqueue(schema);
      }
    };
    const cleanups = [
      schemas.handle({ add: enqueue, update: enqueue }),
      levels.handle({ add: onLevelChange, delete: onLevelChange }),
    ];
    queue.add(RESTORE_KEY);
    return toRunningController(...cleanups, queue.stop);
  },
};
