/** The initial files of a simulated node, which are the standard Linux paths that pods often mount. */
import type { Node } from "../../client/api.js";
import type { InitialFile } from "../../containers/contract/index.js";
import { nodeHosts } from "../network/hosts-file.js";
import { nodeResolvConf } from "../network/resolv-conf.js";

const FOLDERS = [
  "bin",
  "boot",
  "dev",
  "etc",
  "home",
  "lib",
  "media",
  "mnt",
  "opt",
  "proc",
  "run",
  "sbin",
  "srv",
  "sys",
  "usr",
  "var",
];
/** Folders that only root may read, or that all users may write to. */
const SPECIAL_FOLDER_MODES: Readonly<Record<string, number>> = { root: 0o700, tmp: 0o1777, "var/tmp": 0o1777 };
const SUBFOLDERS = [
  "usr/bin",
  "usr/lib",
  "usr/local",
  "usr/share",
  "var/cache",
  "var/lib",
  "var/log",
  "var/log/containers",
  "var/log/pods",
];

/** The content of `/etc/localtime` for UTC. Source: RFC 8536. */
function utcZoneFile(): Uint8Array {
  // Six big-endian 32-bit counts. The last two declare one time type and four bytes of zone names.
  const counts = [0, 0, 0, 0, 1, 4].flatMap((count) => [0, 0, 0, count]);
  // The magic and version, 15 reserved bytes, the counts, a time type with offset 0, and its name.
  const block = Buffer.from([
    ...Buffer.from("TZif2"),
    ...Array(15).fill(0),
    ...counts,
    ...Array(6).fill(0),
    ...Buffer.from("UTC\0"),
  ]);
  // Version 2 files have a 32-bit and a 64-bit block, which are identical here, and a footer.
  return Buffer.concat([block, block, Buffer.from("\nUTC0\n")]);
}

/** The processes of a node that scripts look for, by PID. */
const PROCESSES: Readonly<Record<number, string>> = {
  1: "systemd",
  104: "containerd",
  221: "kubelet",
  390: "kube-proxy",
};

export function nodeDiskFiles(
  name: string | undefined,
  address: string | undefined,
  node: Node | undefined,
): readonly InitialFile[] {
  const { machineID = "", osImage = "" } = node?.status?.nodeInfo ?? {};
  const files: Readonly<Record<string, string | Uint8Array>> = {
    group: "root:x:0:\n",
    hostname: `${name}\n`,
    hosts: nodeHosts(name, address),
    localtime: utcZoneFile(),
    "machine-id": `${machineID}\n`,
    "os-release": `PRETTY_NAME=${JSON.stringify(osImage)}\nNAME=${JSON.stringify(osImage)}\nID=linux\n`,
    passwd: "root:x:0:0:root:/root:/bin/bash\n",
    "resolv.conf": nodeResolvConf(),
    timezone: "Etc/UTC\n",
  };
  return [
    ...[...FOLDERS, ...SUBFOLDERS].map((path) => ({ path, mode: 0o755 })),
    ...Object.entries(SPECIAL_FOLDER_MODES).map(([path, mode]) => ({ path, mode })),
    ...Object.entries(files).map(([file, content]) => ({ path: `etc/${file}`, mode: 0o644, content })),
    ...Object.entries(PROCESSES).flatMap(([pid, command]) => [
      { path: `proc/${pid}`, mode: 0o555 },
      { path: `proc/${pid}/comm`, mode: 0o444, content: `${command}\n` },
    ]),
  ];
}
