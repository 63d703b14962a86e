/**
 * The contract of all containers: simulated ones, local programs and real images. A program that mockube cannot simulate
 * is "skipped". A "placeholder" is a program that runs in place of a container's command when that command cannot be
 * simulated.
 *
 * Start with `containers.ts`: its `start` turns a `ContainerConfig` into a `RunningContainer`.
 */

export type * from "./attempts.js";
export type * from "./carryover.js";
export type * from "./classification.js";
export * from "./config.js";
export type * from "./containers.js";
export * from "./errno.js";
export * from "./evidence.js";
export type * from "./network.js";
export type * from "./network-stack.js";
export type * from "./running.js";
export * from "./signals.js";
export type * from "./streams.js";
export type * from "./volume-sources.js";
