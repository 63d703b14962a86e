/**
 * kube-scheduler with its default profile. filters.ts decides which nodes fit, scores.ts which is best, plan.ts what
 * the scheduler reports.
 */
import type { Controller } from "../../client/component/types.js";
import { Scheduler } from "./reconcile.js";

export const schedulerController: Controller = {
  name: "default-scheduler",
  start: (ctx) => new Scheduler(ctx),
};
