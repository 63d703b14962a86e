/** Reads kubeconfig files. Source: client-go tools/clientcmd/loader.go ClientConfigLoadingRules.Load. */
import { readFile } from "node:fs/promises";
import path from "node:path";
import { decodeText } from "../../api/kinds/text.js";
import { yamlToJson } from "../../server/codec/yaml.js";
import { KubeconfigError } from "./error.js";
import {
  decodeKubeconfig,
  type Kubeconfig,
  type KubeconfigCluster,
  type KubeconfigContext,
  type KubeconfigUser,
} from "./fields.js";

/** Several kubeconfigs, merged into one. */
export interface MergedKubeconfig {
  readonly clusters: ReadonlyMap<string, KubeconfigCluster>;
  readonly users: ReadonlyMap<string, KubeconfigUser>;
  readonly contexts: ReadonlyMap<string, KubeconfigContext>;
  readonly currentContext: string;
}

/**
 * Loads and merges kubeconfigs. The first file to define a name or a current context wins. Missing files are skipped.
 * Throws KubeconfigError, or a system error if no file exists.
 */
export async function loadKubeconfigs(files: readonly string[]): Promise<MergedKubeconfig> {
  const results = await Promise.allSettled(files.map(loadKubeconfig));
  const failed = results.flatMap((result) =>
    result.status === "rejected" ? [result.reason as NodeJS.ErrnoException] : [],
  );
  const broken = failed.filter(({ code }) => code !== "ENOENT");
  if (broken.length === 1) throw broken[0];
  if (broken.length > 1) throw new KubeconfigError(`[${broken.map(({ message }) => message).join(", ")}]`);
  if (failed.length === files.length) throw failed[0] ?? new KubeconfigError("no kubeconfig was specified");
  return merge(results.flatMap((result) => (result.status === "fulfilled" ? [result.value] : [])));
}

function merge(configs: readonly Kubeconfig[]): MergedKubeconfig {
  // The first file must win, but a Map keeps the last value for a key, so reverse the order.
  const reversed = [...configs].reverse();
  return {
    clusters: new Map(reversed.flatMap(({ clusters }) => clusters.map(({ name, cluster }) => [name, cluster]))),
    users: new Map(reversed.flatMap(({ users }) => users.map(({ name, user }) => [name, user]))),
    contexts: new Map(reversed.flatMap(({ contexts }) => contexts.map(({ name, context }) => [name, context]))),
    currentContext: configs.map((config) => config["current-context"]).find(Boolean) ?? "",
  };
}

async function loadKubeconfig(file: string): Promise<Kubeconfig> {
  const text = decodeText(await readFile(file));
  try {
    const { value } = await yamlToJson(text);
    return resolveLocalPaths(decodeKubeconfig(value), path.dirname(path.resolve(file)));
  } catch (error) {
    throw new KubeconfigError(`error loading config file "${file}": ${(error as Error).message}`);
  }
}

/** Resolves relative paths from the folder of the kubeconfig. Source: ResolveLocalPaths, GetAuthInfoFileReferences. */
function resolveLocalPaths(config: Kubeconfig, folder: string): Kubeconfig {
  const resolvePath = (file: string): string => file && path.resolve(folder, file);
  return {
    ...config,
    clusters: config.clusters.map(({ name, cluster }) => ({
      name,
      cluster: { ...cluster, "certificate-authority": resolvePath(cluster["certificate-authority"]) },
    })),
    users: config.users.map(({ name, user }) => ({
      name,
      user: {
        ...user,
        "client-certificate": resolvePath(user["client-certificate"]),
        "client-key": resolvePath(user["client-key"]),
        tokenFile: resolvePath(user.tokenFile),
        // a bare command name is searched in PATH
        exec: user.exec && {
          ...user.exec,
          command: user.exec.command.includes(path.sep) ? resolvePath(user.exec.command) : user.exec.command,
        },
      },
    })),
  };
}
