/** Lets a server in a fork or a restored snapshot continue with the settings that it had in the origin. */
import type { Process } from "../kernel/program.js";

/** A script can start several servers. Those with the same command line have the same configuration files. */
export const commandLineKey = ({ args }: Process): string => JSON.stringify(args);

/** Returns what the server had loaded in the origin, if it is being resumed. */
export const takeLoaded = <T>(process: Process): T | undefined =>
  process.takeSetting(commandLineKey(process)) as T | undefined;

/** `value` must be plain data, which the server never modifies. */
export function keepLoaded(process: Process, value: unknown): void {
  const setting = { value, isChange: false };
  process.keepSetting(commandLineKey(process), () => setting);
}

/** Calls `load` unless the server is being resumed: its configuration files may have changed since it read them. */
export function loadOnce<T>(process: Process, load: () => T): T {
  const value = takeLoaded<T>(process) ?? load();
  keepLoaded(process, value);
  return value;
}

/** Applies the entries that clients had changed in the origin, and keeps those that differ from now on. */
export function keepChanges<T>(process: Process, key: string, settings: Map<string, T>, omitted?: string): void {
  const atStart = new Map(settings);
  const inherited = process.takeSetting(key) as ReadonlyMap<string, T> | undefined;
  for (const [name, value] of inherited ?? []) settings.set(name, value);
  process.keepSetting(key, () => {
    const changes = new Map<string, T>();
    for (const [name, value] of settings) if (value !== atStart.get(name) && name !== omitted) changes.set(name, value);
    return changes.size > 0 ? { value: changes, isChange: true } : undefined;
  });
}

/** Lets a copy of the cluster reconnect a replica that it has resumed before the primary. */
export function reportReplication({ trace }: Process, isLinked: () => boolean | undefined): void {
  const reports = trace?.supervisor.options.knowledge.servers;
  if (reports) reports.isLinkedToPrimary = isLinked;
}
