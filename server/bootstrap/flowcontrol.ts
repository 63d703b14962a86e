import {
  AUTO_UPDATE_SPEC_ANNOTATION,
  MANDATORY_LEVELS,
  MANDATORY_SCHEMAS,
  SUGGESTED_LEVELS,
  SUGGESTED_SCHEMAS,
} from "../../api/kinds/flowcontrol/bootstrap.js";
import { danglingCondition } from "../../api/kinds/flowcontrol/dangling.js";
import { flowSchema } from "../../api/kinds/flowcontrol/flowschema/index.js";
import { priorityLevelConfiguration } from "../../api/kinds/flowcontrol/prioritylevelconfiguration/index.js";
import { type Kind, storageKey } from "../../api/kinds/kind.js";
import type {
  FlowSchema,
  FlowSchemaSpec,
  PriorityLevelConfiguration,
  PriorityLevelConfigurationSpec,
} from "../../api/kinds/schema/api/flowcontrol.v1.js";
import { isRecord } from "../../api/machinery/exact.js";
import type { Services } from "../pipeline/contracts/types.js";
import { seedManagedFieldsEntry, seedMetadata, seedObject } from "../pipeline/write/seed.js";

const API_VERSION = "flowcontrol.apiserver.k8s.io/v1";
/** The field managers of the objects' specs, and of their statuses. */
const PRODUCER = "api-priority-and-fairness-config-producer-v1";
const CONSUMER = "api-priority-and-fairness-config-consumer-v1";
const CONDITION_PATH = 'f:status f:conditions k:{"type":"Dangling"}';

/**
 * Creates the flow schemas and priority levels of a new cluster, with the status that their controller would write.
 * Source: pkg/registry/flowcontrol/rest.
 */
export async function ensureFlowControl(services: Services): Promise<void> {
  const write = (kind: Kind, objects: Readonly<Record<string, FlowControlSpec>>): Promise<unknown>[] =>
    Object.entries(objects).map(([name, spec]) =>
      seedObject(services, storageKey(kind, "", name), bootstrapObject(services, name, spec)),
    );
  await Promise.all([
    ...write(priorityLevelConfiguration, SUGGESTED_LEVELS),
    ...write(priorityLevelConfiguration, MANDATORY_LEVELS),
    ...write(flowSchema, SUGGESTED_SCHEMAS),
    ...write(flowSchema, MANDATORY_SCHEMAS),
  ]);
}

/**
 * Lists the paths of a spec's fields for `managedFields`, such as `f:spec f:type`. It descends into objects, but treats
 * a list as a single field.
 */
function managedFieldPaths(value: unknown, path: string, optionalStructs: readonly string[]): string[] {
  if (!isRecord(value)) return [path];
  const members = Object.entries(value).flatMap(([field, value]) =>
    managedFieldPaths(value, `${path} f:${field}`, optionalStructs),
  );
  // an optional struct also gets a "." entry, which marks ownership of the struct itself
  return optionalStructs.some((field) => path.endsWith(` f:${field}`)) ? [`${path} .`, ...members] : members;
}
const OPTIONAL_STRUCTS = ["distinguisherMethod", "limited", "exempt", "limitResponse", "queuing"];

type FlowControlSpec = FlowSchemaSpec | PriorityLevelConfigurationSpec;

function bootstrapObject(
  services: Services,
  name: string,
  spec: FlowControlSpec,
): FlowSchema | PriorityLevelConfiguration {
  const ownedPaths = [
    "f:metadata f:annotations .",
    `f:metadata f:annotations f:${AUTO_UPDATE_SPEC_ANNOTATION}`,
    ...managedFieldPaths(spec, "f:spec", OPTIONAL_STRUCTS),
  ];
  const managedFields = [seedManagedFieldsEntry(services, PRODUCER, API_VERSION, ownedPaths)];
  const metadata = seedMetadata(services, name, {
    generation: 1,
    annotations: { [AUTO_UPDATE_SPEC_ANNOTATION]: "true" },
  });
  const isFlowSchema = "priorityLevelConfiguration" in spec;
  if (!isFlowSchema) return { metadata: { ...metadata, managedFields }, spec, status: {} };

  // A FlowSchema also has the Dangling condition, which tells whether its priority level is missing.
  const fields = [
    `${CONDITION_PATH} .`,
    ...["lastTransitionTime", "message", "reason", "status", "type"].map((f) => `${CONDITION_PATH} f:${f}`),
  ];
  managedFields.unshift(seedManagedFieldsEntry(services, CONSUMER, API_VERSION, fields, "Apply"));
  const object: FlowSchema = { metadata: { ...metadata, managedFields }, spec };
  const levelExists = true;
  return { ...object, status: { conditions: [danglingCondition(object, levelExists, services.now())] } };
}
