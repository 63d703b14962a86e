/**
 * kube-scheduler with its default profile. filters.ts finds feasible nodes, scores.ts ranks them, and plan.ts combines
 * both into a decision.
 */
import type { Controller } from "../../client/controller/types.js";
import { Scheduler } from "./reconcile.js";

export const schedulerController: Controller = {
  name: "default-scheduler",
  start: (ctx) => new Scheduler(ctx),
};
