/**
 * The Dangling condition, which says whether a FlowSchema's priority level is missing. Source: apiserver
 * pkg/util/flowcontrol/apf_controller.go presyncFlowSchemaStatus.
 */
import { quote } from "../../machinery/field.js";
import type { FlowSchema, FlowSchemaCondition } from "../schema/api/flowcontrol.v1.js";
import { formatTime } from "../time.js";

/** Returns a FlowSchema's desired Dangling condition, reusing the current condition if it is unchanged. */
export function danglingCondition(schema: FlowSchema, priorityLevelExists: boolean, now: number): FlowSchemaCondition {
  const name = schema.spec?.priorityLevelConfiguration?.name ?? "";
  const current = schema.status?.conditions?.find((condition) => condition.type === "Dangling");
  const status = priorityLevelExists ? "False" : "True";
  const reason = priorityLevelExists ? "Found" : "NotFound";
  const description = priorityLevelExists ? "and it exists" : "but there is no such object";
  const message = `This FlowSchema references the PriorityLevelConfiguration object named ${quote(name)} ${description}`;
  if (current?.status === status && current.reason === reason && current.message === message) return current;
  return { type: "Dangling", status, lastTransitionTime: formatTime(now), reason, message };
}
