/**
 * The router's network namespace. A file descriptor keeps it alive, so it depends on no helper process, and ends with
 * mockube.
 */

import type { ShutdownStack } from "../../../client/helpers/shutdown-stack.js";
import { runCommand } from "../../common/commands.js";
import { startNamespaceHolder } from "../../common/holder.js";
import { keepNamespaces, type NamespaceFiles, toEnterArguments } from "../../common/namespace-files.js";
import type { ImageHost } from "../host.js";
import SETUP from "./set-up-router.sh" with { type: "text" };

/** The old rules stay in force while nft hangs, so this timeout is shorter than the default. */
const TIMEOUT_MS = 20_000;

export interface RouterNamespace {
  readonly host: ImageHost;
  readonly files: NamespaceFiles;
  run(command: readonly string[], input?: string): Promise<string>;
}

export async function openRouterNamespace(
  host: ImageHost,
  userNamespace: NamespaceFiles,
  cleanup: ShutdownStack,
): Promise<RouterNamespace> {
  const { tools, log } = host;
  const asOwner = [`--user=${userNamespace.user}`];
  const holder = await startNamespaceHolder([tools.nsenter, ...asOwner, tools.unshare, "--net", "sh", "-c", SETUP], {
    log,
  });
  const files = await keepNamespaces(Number(holder.firstOutputLine), cleanup).finally(() => holder.close());
  return {
    host,
    files,
    run: (command, input) =>
      runCommand([tools.nsenter, ...toEnterArguments(files), ...command], { log, input, timeoutMs: TIMEOUT_MS }),
  };
}
