/**
 * Stands for programs/runtime.ts in the package's script. The simulated programs are a script of their own, which is loaded with the first pod, so that a
 * cluster starts without them.
 */
import path from "node:path";
import type { Containers } from "../../programs/container.js";
import type { ContainersOptions } from "../../programs/runtime.js";
import { run } from "./load.js";
import { withRealTimers } from "./timers.js";

type Runtime = typeof import("../../programs/runtime.js");

let runtime: Runtime | undefined;

/** All clusters of a process share the script. */
function loadRuntime(): Runtime {
  runtime ??= withRealTimers(() => run<Runtime>(path.join(__dirname, "programs.cjs")));
  return runtime;
}

export function createContainers(options: ContainersOptions): Containers {
  let made: Containers | undefined;
  return new Proxy({} as Containers, {
    get(_, name: keyof Containers) {
      made ??= loadRuntime().createContainers(options);
      return made[name];
    },
  });
}
