import { describe, expect, it } from "vitest";
import {
  evaluatePodSecurity,
  formatViolationDetails,
  formatViolationReasons,
} from "../../../../api/kinds/podsecurity/evaluate.js";
import type { PodSecurityLevel } from "../../../../api/kinds/podsecurity/standards.js";
import { DEFAULT_RELEASE } from "../../../../api/kinds/releases/index.js";
import type { PodSpec } from "../../../../api/kinds/schema/api/core.v1.js";

const SAFE = {
  allowPrivilegeEscalation: false,
  capabilities: { drop: ["ALL"] },
  runAsNonRoot: true,
  seccompProfile: { type: "RuntimeDefault" },
};
/** A container that restricted allows, with changes to its security context and to itself. */
const container = (name: string, context: object = {}, rest: object = {}) => ({
  name,
  image: "i",
  securityContext: { ...SAFE, ...context },
  ...rest,
});
const only = (context: object, rest: object = {}) => ({ containers: [container("a", context, rest)] });

interface Pod {
  readonly spec: object;
  readonly annotations?: Record<string, string>;
}

function judged(
  standard: string,
  { spec, annotations }: Pod,
  say: typeof formatViolationDetails = formatViolationDetails,
): string {
  const [level, version] = standard.split(":") as [PodSecurityLevel, string];
  return say(
    evaluatePodSecurity(
      { level, version },
      { annotations },
      {
        containers: [container("a")],
        ...spec,
      } as unknown as PodSpec,
      DEFAULT_RELEASE,
    ),
  );
}

/** What a standard says of a pod, and another one that allows it. */
const CASES: readonly [standard: string, pod: Pod, text: string, allowedBy?: string][] = [
  [
    "baseline:latest",
    { spec: { hostNetwork: true, hostIPC: true } },
    "host namespaces (hostNetwork=true, hostIPC=true)",
  ],
  [
    "baseline:latest",
    { spec: { containers: [container("a", { privileged: true }), container("b", { privileged: true })] } },
    'privileged (containers "a", "b" must not set securityContext.privileged=true)',
  ],
  ["baseline:latest", { spec: { volumes: [{ name: "v", hostPath: { path: "/" } }] } }, 'hostPath volumes (volume "v")'],
  [
    "restricted:v1.0",
    {
      spec: {
        volumes: [
          { name: "v", hostPath: { path: "/" } },
          { name: "w", nfs: {} },
          { name: "x", emptyDir: {} },
        ],
      },
    },
    'restricted volume types (volumes "v", "w" use restricted volume types "hostPath", "nfs")',
  ],
  [
    "baseline:latest",
    {
      spec: only(
        {},
        { ports: [{ containerPort: 1, hostPort: 9 }, { containerPort: 2, hostPort: 80 }, { containerPort: 3 }] },
      ),
    },
    'hostPort (container "a" uses hostPorts 80, 9)',
  ],
  [
    "baseline:latest",
    {
      spec: {
        containers: [
          container("b", {}, { livenessProbe: { httpGet: { host: "h" } } }),
          container("a", {}, { lifecycle: { preStop: { tcpSocket: { host: "g" } } } }),
        ],
      },
    },
    'probe or lifecycle host (containers "a", "b" use probe or lifecycle hosts "g", "h")',
    "baseline:v1.33",
  ],
  [
    "baseline:latest",
    { spec: only({ capabilities: { add: ["SYS_ADMIN", "KILL", "NET_RAW"] } }) },
    'non-default capabilities (container "a" must not include "NET_RAW", "SYS_ADMIN" in securityContext.capabilities.add)',
  ],
  [
    "restricted:latest",
    {
      spec: {
        initContainers: [container("i", { capabilities: undefined })],
        containers: [container("a", { capabilities: { add: ["KILL", "NET_BIND_SERVICE"] } })],
      },
    },
    'unrestricted capabilities (containers "i", "a" must set securityContext.capabilities.drop=["ALL"]; container "a" must not include "KILL" in securityContext.capabilities.add)',
    "restricted:v1.21",
  ],
  [
    "restricted:latest",
    { spec: { ephemeralContainers: [container("e", { allowPrivilegeEscalation: undefined })] } },
    'allowPrivilegeEscalation != false (container "e" must set securityContext.allowPrivilegeEscalation=false)',
    "restricted:v1.7",
  ],
  [
    "baseline:latest",
    { spec: only({ procMount: "Unmasked" }) },
    'procMount (container "a" must not set securityContext.procMount to "Unmasked")',
  ],
  [
    "baseline:v1.34",
    { spec: { hostUsers: false, ...only({ procMount: "Unmasked" }) } },
    'procMount (container "a" must not set securityContext.procMount to "Unmasked")',
    "baseline:v1.35",
  ],
  [
    "restricted:latest",
    { spec: { hostUsers: false, ...only({ procMount: "Unmasked" }) } },
    'procMount (container "a" must not set securityContext.procMount to "Unmasked")',
  ],
  [
    "baseline:latest",
    {
      spec: {
        securityContext: { seLinuxOptions: { type: "x_t", user: "u" } },
        ...only({ seLinuxOptions: { type: "container_t", role: "r" } }),
      },
    },
    'seLinuxOptions (pod and container "a" set forbidden securityContext.seLinuxOptions: type "x_t"; user may not be set; role may not be set)',
  ],
  [
    "baseline:v1.30",
    { spec: only({ seLinuxOptions: { type: "container_engine_t" } }) },
    'seLinuxOptions (container "a" set forbidden securityContext.seLinuxOptions: type "container_engine_t")',
    "baseline:v1.31",
  ],
  [
    "baseline:latest",
    { spec: { securityContext: { seccompProfile: { type: "Unconfined" } } } },
    'seccompProfile (pod must not set securityContext.seccompProfile.type to "Unconfined")',
    "baseline:v1.18",
  ],
  [
    "baseline:v1.18",
    {
      spec: {},
      annotations: {
        "container.seccomp.security.alpha.kubernetes.io/a": "unconfined",
        "seccomp.security.alpha.kubernetes.io/pod": "docker/default",
      },
    },
    'seccompProfile (forbidden annotation container.seccomp.security.alpha.kubernetes.io/a="unconfined")',
    "baseline:v1.19",
  ],
  [
    "restricted:latest",
    { spec: { containers: [container("a"), container("b", { seccompProfile: undefined })] } },
    'seccompProfile (pod or container "b" must set securityContext.seccompProfile.type to "RuntimeDefault" or "Localhost")',
    "restricted:v1.18",
  ],
  [
    "baseline:latest",
    {
      spec: only({ appArmorProfile: { type: "Unconfined" } }),
      annotations: { "container.apparmor.security.beta.kubernetes.io/a": "unconfined" },
    },
    'forbidden AppArmor profiles (container "a" and annotation must not set AppArmor profile type to "Unconfined", "container.apparmor.security.beta.kubernetes.io/a="unconfined"")',
  ],
  [
    "baseline:latest",
    {
      spec: {
        securityContext: { sysctls: [{ name: "kernel.msgmax" }, { name: "net.ipv4.tcp_syncookies" }, { name: "a.b" }] },
      },
    },
    "forbidden sysctls (kernel.msgmax, a.b)",
  ],
  ...(
    [
      ["net.ipv4.ip_local_reserved_ports", 27],
      ["net.ipv4.tcp_fin_timeout", 29],
      ["net.ipv4.tcp_rmem", 32],
    ] as const
  ).map(([name, since]): [string, Pod, string, string] => [
    `baseline:v1.${since - 1}`,
    { spec: { securityContext: { sysctls: [{ name }] } } },
    `forbidden sysctls (${name})`,
    `baseline:v1.${since}`,
  ]),
  [
    "baseline:latest",
    { spec: only({ windowsOptions: { hostProcess: true } }) },
    'hostProcess (container "a" must not set securityContext.windowsOptions.hostProcess=true)',
  ],
  [
    "restricted:latest",
    { spec: { securityContext: { runAsNonRoot: false } } },
    "runAsNonRoot != true (pod must not set securityContext.runAsNonRoot=false)",
    "baseline:latest",
  ],
  [
    "restricted:latest",
    { spec: only({ runAsNonRoot: undefined }) },
    'runAsNonRoot != true (pod or container "a" must set securityContext.runAsNonRoot=true)',
    "baseline:latest",
  ],
  [
    "restricted:latest",
    { spec: { securityContext: { runAsUser: 0 }, ...only({ runAsUser: 0 }) } },
    'runAsUser=0 (pod and container "a" must not set runAsUser=0)',
    "restricted:v1.22",
  ],
  [
    "restricted:v1.34",
    { spec: { hostUsers: false, ...only({ runAsUser: 0 }) } },
    'runAsUser=0 (container "a" must not set runAsUser=0)',
    "restricted:v1.35",
  ],
];

describe("Pod Security: checks", () => {
  const cases = CASES.map(([standard, pod, text, allowedBy]) => [text, standard, pod, allowedBy] as const);
  it.each(cases)("forbids %s under %s", (text, standard, pod, allowedBy) => {
    expect(judged(standard, pod)).toBe(text);
    if (allowedBy) expect(judged(allowedBy, pod)).toBe("");
  });

  it("allows a compliant pod under every version of restricted", () => {
    const versions = ["latest", ...Array.from({ length: 40 }, (_, minor) => `v1.${minor}`)];
    expect(versions.filter((version) => judged(`restricted:${version}`, { spec: {} }) !== "")).toEqual([]);
  });

  it("lists baseline violations first, and exempts Windows pods from Linux-only checks", () => {
    const plain = { containers: [{ name: "a", image: "i" }] };
    const pod = { spec: { hostPID: true, ...plain } };
    expect(judged("restricted:latest", pod, formatViolationReasons)).toBe(
      "host namespaces, allowPrivilegeEscalation != false, unrestricted capabilities, runAsNonRoot != true, seccompProfile",
    );
    expect(judged("baseline:latest", pod, formatViolationReasons)).toBe("host namespaces");
    expect(judged("privileged:latest", pod, formatViolationReasons)).toBe("");
    expect(judged("restricted:v1.25", { spec: { os: { name: "windows" }, ...plain } }, formatViolationReasons)).toBe(
      "runAsNonRoot != true",
    );
  });
});
