/**
 * The container runtime's interface. The kubelet imports only this file and syntax.ts. Programs are simulated, and one
 * that mockube cannot simulate is "skipped". A "placeholder" is a program that runs in place of a container's command
 * when that command cannot be simulated.
 *
 * Start with `container/containers.ts`: its `start` turns a `ContainerConfig` into a `RunningContainer`.
 */

export type { Limits } from "../files/cgroup.js";
export type { FilePermissions, MissingCapability } from "../files/observer.js";
export type { SharedSysctls } from "../files/sysctl.js";
export type * from "../files/volume-sources.js";
export type * from "../kernel/attempts.js";
export type { NetworkAddress as Place } from "../kernel/attempts.js";
export type { UnsavedData } from "../kernel/checkpoint/save-hooks.js";
export type { PathFaults } from "../kernel/network/paths.js";
export type { ServiceRoute as Route, TransportProtocol as Protocol } from "../kernel/network/routes.js";
export type { Datagrams } from "../kernel/network/stack.js";
export { parseSignal, type Signal } from "../kernel/signals.js";
export type { ByteSink as Sink } from "../kernel/streams/descriptor.js";
export type { WindowSize } from "../kernel/streams/terminal.js";
export type { ServerUnknowns, StalePassword } from "../kernel/supervision/servers.js";
export type * from "./carryover.js";
export type * from "./classification.js";
export * from "./config.js";
export type * from "./containers.js";
export * from "./evidence.js";
export type * from "./running.js";
