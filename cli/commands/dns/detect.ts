/** Finds out which resolver a machine has and how it is configured, from the machine's files alone. */
import type { ResolverChoice, ResolverName } from "./plan.js";

export interface MachineFiles {
  /** Reads a file, or returns undefined if it does not exist. */
  read(file: string): string | undefined;
  /** Lists a folder's entries. Returns an empty list if the folder is missing. */
  list(folder: string): readonly string[];
}

/** Detects the machine's DNS resolver. Returns undefined if mockube cannot configure it. */
export function detectResolver(platform: string, files: MachineFiles): ResolverName | undefined {
  if (platform === "darwin") return "macos";
  // /run/systemd/resolve shows that the service has started, not merely that it is installed.
  if (files.list("/run/systemd").includes("resolve")) return "systemd-resolved";
  if (networkManagerUsesDnsmasq(files)) return "dnsmasq";
  const hasDnsmasqConfig = files.list("/etc").some((name) => name === "dnsmasq.conf" || name === "dnsmasq.d");
  return hasDnsmasqConfig ? "dnsmasq" : undefined;
}

/** The first version of systemd that reads delegate files. */
const MIN_DELEGATE_SYSTEMD_VERSION = 258;

/**
 * Chooses the method for configuring this machine's resolver. Returns a `fault` message instead if the user must fix
 * something first.
 */
export function detectMethod(resolver: ResolverName, files: MachineFiles): ResolverChoice | { readonly fault: string } {
  if (resolver === "macos") return { method: "macos" };
  if (resolver === "systemd-resolved")
    return { method: (systemdVersion(files) ?? 0) >= MIN_DELEGATE_SYSTEMD_VERSION ? "delegate" : "link" };
  if (networkManagerUsesDnsmasq(files)) return { method: "networkmanager" };
  const folder = dnsmasqFolder(files);
  if (folder !== undefined) return { method: "dnsmasq", folder };
  return {
    fault:
      "dnsmasq has no configuration folder: add the line conf-dir=/etc/dnsmasq.d/,*.conf to /etc/dnsmasq.conf, and run this again",
  };
}

/** Reads the systemd version from the file name of libsystemd-shared. */
function systemdVersion({ list }: MachineFiles): number | undefined {
  const multiarchFolders = list("/usr/lib").filter((name) => name.includes("-linux-"));
  const folders = [
    "/usr/lib/systemd",
    "/usr/lib64/systemd",
    "/lib/systemd",
    ...multiarchFolders.map((name) => `/usr/lib/${name}/systemd`),
  ];
  const versions = folders.flatMap(list).flatMap((name) => /^libsystemd-shared-(\d+)/.exec(name)?.[1] ?? []);
  return versions.length > 0 ? Math.max(...versions.map(Number)) : undefined;
}

/** Whether a NetworkManager configuration file sets `dns=dnsmasq`. Source: NetworkManager.conf(5). */
function networkManagerUsesDnsmasq({ read, list }: MachineFiles): boolean {
  const folders = ["/usr/lib/NetworkManager/conf.d", "/etc/NetworkManager/conf.d"];
  const files = [
    ...folders.flatMap((folder) => list(folder).map((name) => `${folder}/${name}`)),
    "/etc/NetworkManager/NetworkManager.conf",
  ];
  return files.some((file) => /^\s*dns\s*=\s*dnsmasq\s*$/m.test(read(file) ?? ""));
}

/**
 * Finds the folder from which dnsmasq would load mockube.conf, using `conf-dir` in dnsmasq.conf or Debian's CONFIG_DIR.
 * Both settings can list file suffixes to include (`*.conf`) or exclude (`.bak`). Defaults to /etc/dnsmasq.d if neither
 * configuration file exists.
 */
export function dnsmasqFolder({ read }: MachineFiles): string | undefined {
  const config = read("/etc/dnsmasq.conf");
  const debianDefaults = read("/etc/default/dnsmasq");
  if (config === undefined && debianDefaults === undefined) return "/etc/dnsmasq.d";
  const settings = [
    ...(config ?? "").matchAll(/^\s*conf-dir\s*=\s*(\S+)/gm),
    ...(debianDefaults ?? "").matchAll(/^\s*CONFIG_DIR\s*=\s*"?([^"\s]+)/gm),
  ];
  for (const [, value = ""] of settings) {
    const [folder, ...suffixes] = value.split(",");
    if (includesOurFile(suffixes)) return folder.replace(/\/+$/, "");
  }
  return undefined;
}

/** Whether the suffix filters of a `conf-dir` setting let dnsmasq load mockube.conf. */
function includesOurFile(suffixes: readonly string[]): boolean {
  const included = suffixes.filter((suffix) => suffix.startsWith("*")).map((suffix) => suffix.slice(1));
  const excluded = suffixes.filter((suffix) => !suffix.startsWith("*"));
  const isIncluded = included.length === 0 || included.some((suffix) => "mockube.conf".endsWith(suffix));
  const isExcluded = excluded.some((suffix) => suffix !== "" && "mockube.conf".endsWith(suffix));
  return isIncluded && !isExcluded;
}
