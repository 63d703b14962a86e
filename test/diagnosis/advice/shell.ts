import { execFile } from "node:child_process";
import path from "node:path";
import { promisify } from "node:util";
import { lazyKubeconfigFile } from "../../../cluster/identity/kubeconfig-file.js";
import type { Cluster } from "../../../cluster/index.js";
import { buildOnce } from "../../cli/mockube.js";

/** Not the kubeconfig's namespace, so that a command that leaves it out fails. */
export const IN_NAMESPACE = { namespace: "store" };

/** kubectl refuses this file before it connects to anything. */
const noCluster = lazyKubeconfigFile("{ apiVersion: v1, kind: Config, current-context: none }");

/** `text` is the whole answer that has the fix. */
export type Step = (cluster: Cluster, fix: string, text?: string) => Promise<unknown>;

/** The tests' temporary folders need no quotes. */
export const withoutFlags = (text: string): string => text.replace(/ --kubeconfig [^\s`]+/g, "");

/** A command that names a kubeconfig runs in a shell that has none, so each part of it must name one. */
export const shell =
  (command: string): Step =>
  (cluster) => {
    const PATH = command.includes("mockube ") ? `${buildOnce()}${path.delimiter}${process.env.PATH}` : process.env.PATH;
    // The clock stands still while a command runs, so kubectl must not wait for a grace period.
    const line = /(^|&& )kubectl delete [^&|\n]*$/.test(withoutFlags(command)) ? `${command} --wait=false` : command;
    const HOME = path.dirname(cluster.kubeconfigFile);
    const KUBECONFIG = command === withoutFlags(command) ? cluster.kubeconfigFile : noCluster();
    return promisify(execFile)("sh", ["-c", line], {
      cwd: HOME,
      env: { ...process.env, PATH, HOME, KUBECONFIG },
    });
  };
