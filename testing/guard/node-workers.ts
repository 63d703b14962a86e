/** A worker thread takes its preloads from its own variables, which need not be those of the process. */
import path from "node:path";
import type { WorkerOptions } from "node:worker_threads";
import { areGuardsSuspended, withoutPreloadOption } from "../../client/kubeconfig/guards.js";
import type { GuardFolder } from "./environment.js";
import { areGuardsOff } from "./own-clusters.js";
import { NODE_PRELOAD_OPTION } from "./preloads.js";

/** Unlike a child process, a thread without HOME still finds the user's home folder. */
function listMissingVariables(env: NodeJS.ProcessEnv, folder: GuardFolder): NodeJS.ProcessEnv {
  if (areGuardsOff(env) || areGuardsOff(process.env) || areGuardsSuspended()) return {};
  const options = String(env.NODE_OPTIONS ?? "");
  const hasPreload = withoutPreloadOption(options) !== options;
  const hasUsersHome = env.HOME === undefined || path.resolve(String(env.HOME)) === folder.own.home;
  return {
    ...(!hasPreload && { NODE_OPTIONS: `${NODE_PRELOAD_OPTION} ${options}`.trim() }),
    ...(!env.MOCKUBE_GUARD_FOLDER && { MOCKUBE_GUARD_FOLDER: folder.path }),
    ...(!env.KUBECONFIG && hasUsersHome && { KUBECONFIG: process.env.KUBECONFIG || folder.kubeconfig }),
  };
}

export function guardWorkers(folder: GuardFolder): void {
  const threads = process.getBuiltinModule("node:worker_threads");
  threads.Worker = new Proxy(threads.Worker, {
    construct(target, args: [string | URL, WorkerOptions?], newTarget) {
      const [file, options] = args;
      const given = options?.env ?? process.env;
      // A thread with SHARE_ENV has the variables of the process.
      const missing = typeof given === "object" ? listMissingVariables(given, folder) : {};
      if (Object.keys(missing).length === 0) return Reflect.construct(target, args, newTarget);
      const env = Object.assign({}, given, missing);
      return Reflect.construct(target, [file, { ...options, env }], newTarget);
    },
  });
}
