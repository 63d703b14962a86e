/** Helpers for a Job's conditions. Source: pkg/apis/batch/validation IsJobFinished and its neighbours. */
import type { JobCondition } from "../../schema/api/batch.v1.js";

type JobConditions = readonly JobCondition[] | null | undefined;

export const isConditionTrue = (conditions: JobConditions, type: string): boolean =>
  (conditions ?? []).some((condition) => condition.type === type && condition.status === "True");
export const isConditionFalse = (conditions: JobConditions, type: string): boolean =>
  (conditions ?? []).some((condition) => condition.type === type && condition.status === "False");
/** Whether a Job has a terminal condition, Complete or Failed. */
export const isJobFinished = (conditions: JobConditions): boolean =>
  isConditionTrue(conditions, "Complete") || isConditionTrue(conditions, "Failed");
