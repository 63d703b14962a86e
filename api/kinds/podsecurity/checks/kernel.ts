/** Checks for kernel settings. Sources: pod-security-admission policy/check_{sysctls,procMount_baseline}.go. */
import { formatNames, joinQuoted, namesOf, type PodSecurityCheck, sortedUnique } from "../pod.js";

/** Sysctls that affect only the pod, by the first minor version that allows them. */
const SAFE_SYSCTLS: readonly { readonly since: number; readonly names: readonly string[] }[] = [
  {
    since: 0,
    names: [
      "kernel.shm_rmid_forced",
      "net.ipv4.ip_local_port_range",
      "net.ipv4.tcp_syncookies",
      "net.ipv4.ping_group_range",
      "net.ipv4.ip_unprivileged_port_start",
    ],
  },
  { since: 27, names: ["net.ipv4.ip_local_reserved_ports"] },
  {
    since: 29,
    names: [
      "net.ipv4.tcp_keepalive_time",
      "net.ipv4.tcp_fin_timeout",
      "net.ipv4.tcp_keepalive_intvl",
      "net.ipv4.tcp_keepalive_probes",
    ],
  },
  { since: 32, names: ["net.ipv4.tcp_rmem", "net.ipv4.tcp_wmem"] },
  { since: 37, names: ["net.ipv4.tcp_slow_start_after_idle", "net.ipv4.tcp_notsent_lowat"] },
];

/** Lists the sysctls that a Kubernetes minor version considers safe. */
export const safeSysctls = (version: number): string[] =>
  SAFE_SYSCTLS.flatMap(({ since, names }) => (since <= version ? names : []));

/** Returns the sysctl check for a Kubernetes minor version. */
export function sysctls(version: number): PodSecurityCheck {
  const allowed = safeSysctls(version);
  return ({ spec }) => {
    const violating = (spec.securityContext?.sysctls ?? [])
      .map(({ name }) => name ?? "")
      .filter((name) => !allowed.includes(name));
    return violating.length > 0 ? { reason: "forbidden sysctls", detail: violating.join(", ") } : undefined;
  };
}

export const procMount: PodSecurityCheck = ({ containers }) => {
  const violating = containers.filter(({ securityContext }) => (securityContext?.procMount ?? "Default") !== "Default");
  if (violating.length === 0) return undefined;
  const types = sortedUnique(violating.map(({ securityContext }) => securityContext?.procMount ?? ""));
  return {
    reason: "procMount",
    detail: `${formatNames("container", namesOf(violating))} must not set securityContext.procMount to ${joinQuoted(types)}`,
  };
};
