/**
 * Maintains a DaemonSet's template generation. It is a field of upstream's internal type, which apps/v1 stores in an
 * annotation. Source: pkg/registry/apps/daemonset strategy.go; pkg/apis/apps/v1 conversion.go.
 */

import { type Int64, incrementInt64, parseInt64 } from "../../../machinery/int64.js";
import { templateEqual } from "../../core/podtemplate/workload.js";
import type { DaemonSet } from "../../schema/api/apps.v1.js";
import { keepStatus } from "../../status.js";
import { validateInt64 } from "../../validation/numbers.js";

export const TEMPLATE_GENERATION = "deprecated.daemonset.template.generation";

/** Reads the template generation annotation. `conversionError` has already rejected non-integer values. */
const templateGeneration = (object: DaemonSet): Int64 =>
  parseInt64(object.metadata.annotations?.[TEMPLATE_GENERATION] ?? "") ?? 0;

export function conversionError(object: DaemonSet): string | undefined {
  const text = object.metadata.annotations?.[TEMPLATE_GENERATION];
  return text === undefined ? undefined : validateInt64(text);
}

/**
 * Ensures that the template generation annotation is set. Upstream always writes it, because it is a field of the
 * internal type.
 */
export const defaultTemplateGeneration = (object: DaemonSet): void =>
  setTemplateGeneration(object, templateGeneration(object));

function setTemplateGeneration(object: DaemonSet, n: Int64): void {
  object.metadata.annotations = { ...object.metadata.annotations, [TEMPLATE_GENERATION]: String(n) };
}

export function prepareForCreate(object: DaemonSet): void {
  object.metadata.generation = 1;
  object.status = { currentNumberScheduled: 0, numberMisscheduled: 0, desiredNumberScheduled: 0, numberReady: 0 };
  const generation = templateGeneration(object);
  setTemplateGeneration(object, generation < 1 ? 1 : generation);
}

/**
 * Keeps the old status, and increments the template generation if the template has changed. Any generation that the
 * client sent is ignored.
 */
export function prepareForUpdate(object: DaemonSet, old: DaemonSet): void {
  keepStatus(object, old);
  const changed = !templateEqual(object.spec?.template, old.spec?.template);
  setTemplateGeneration(object, changed ? incrementInt64(templateGeneration(old)) : templateGeneration(old));
}

export const templateChanged = (object: DaemonSet, old: DaemonSet): boolean =>
  templateGeneration(object) !== templateGeneration(old);

export const prepareStatusForUpdate = (object: DaemonSet, old: DaemonSet): void =>
  setTemplateGeneration(object, templateGeneration(old));
