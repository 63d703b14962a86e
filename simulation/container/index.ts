/**
 * The container runtime's interface. The kubelet imports only this file and syntax.ts. Programs are simulated, and one
 * that mockube cannot simulate is "skipped". A "placeholder" is a program that runs in place of a container's command
 * when that command cannot be simulated.
 *
 * Start with `container/containers.ts`: its `start` turns a `ContainerConfig` into a `RunningContainer`.
 */

export type * from "../kernel/attempts.js";
export type { UnsavedData } from "../kernel/checkpoint.js";
export type { ByteSink as Sink } from "../kernel/descriptor.js";
export type {
  NetworkAddress as Place,
  ServiceRoute as Route,
  TransportProtocol as Protocol,
} from "../kernel/network.js";
export type { PathFaults } from "../kernel/paths.js";
export type { Datagrams } from "../kernel/program.js";
export { parseSignal, type Signal } from "../kernel/signals.js";
export * from "./carryover.js";
export type * from "./classification.js";
export * from "./config.js";
export type * from "./containers.js";
export * from "./evidence.js";
export type * from "./running.js";
export type * from "./volumes.js";
