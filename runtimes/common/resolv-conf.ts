import type { VolumeMount } from "./volumes.js";

/** Reads the first IPv4 name server and the search domains from the pod's /etc/resolv.conf. */
export function readResolvConf(mounts: readonly VolumeMount[]) {
  const resolvConf = mounts
    .flatMap((mount) => (mount.kind === "file" && mount.path === "/etc/resolv.conf" ? mount.content : []))
    .join("");
  const [, nameServer] = /^nameserver ([\d.]+)$/m.exec(resolvConf) ?? [];
  const searchDomains = /^search (.*)/m.exec(resolvConf)?.[1].split(" ") ?? [];
  const ndots = Number(/^options .*\bndots:(\d+)/m.exec(resolvConf)?.[1] ?? 1);
  return { nameServer, searchDomains, ndots };
}
