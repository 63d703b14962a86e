/**
 * Keeps namespaces alive through file descriptors. No process holds them that could be killed, and they end with
 * mockube.
 */
import { open } from "node:fs/promises";
import type { ShutdownStack } from "../../client/helpers/shutdown-stack.js";

/** Paths that nsenter can open. */
export interface NamespaceFiles {
  readonly user: string;
  readonly net: string;
}

export const toEnterArguments = ({ user, net }: NamespaceFiles): string[] => [`--user=${user}`, `--net=${net}`];

export const namespacesOf = (pid: number): NamespaceFiles => ({
  user: `/proc/${pid}/ns/user`,
  net: `/proc/${pid}/ns/net`,
});

/** Keeps a process's namespaces until `cleanup`. The process may end once this has resolved. */
export async function keepNamespaces(pid: number, cleanup: ShutdownStack): Promise<NamespaceFiles> {
  const keep = async (namespace: string): Promise<string> => {
    const file = await open(namespace);
    cleanup.add(() => file.close());
    return `/proc/${process.pid}/fd/${file.fd}`;
  };
  const { user, net } = namespacesOf(pid);
  return { user: await keep(user), net: await keep(net) };
}
