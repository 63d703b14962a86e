/** Wrong ports, stuck rollouts, missing objects and refused pods. */
import { join } from "node:path";
import { expect, inject } from "vitest";
import { client, NGINX, server, waitingFor } from "../../network-support.js";
import {
  claim,
  deployment,
  type Manifest,
  manifest,
  script,
  secretVariable,
  service,
  statefulSet,
} from "../../support.js";
import { advance, apply, type Failure, patch, remove, run, runAll, says, shell } from "../follow.js";
import { deleteObject } from "../recipes.js";

const DEPLOYMENT = "deployment/shop";
const SET = "statefulset/shop";
const RBAC = "rbac.authorization.k8s.io/v1";
const HEADLESS = service({}, { clusterIP: "None" });
/** A controller retries a refused write with a growing delay. */
const RETRY = advance(300);

const withSpec = (object: Manifest, spec: object) => ({ ...object, spec: { ...Reflect.get(object, "spec"), ...spec } });
const daemonSet = (container: object, spec: object = {}) =>
  withSpec({ ...deployment(container, spec), kind: "DaemonSet" }, { replicas: undefined });
const httpProbe = (port: string | number, path = "/") => ({ httpGet: { port, path }, periodSeconds: 5 });
const TWO_SERVERS = script("httpd -p 7000 -h /tmp; httpd -p 7001 -h /tmp; sleep 1d");
const pinging = (port: string) =>
  deployment({ image: "redis:7", readinessProbe: { exec: { command: ["redis-cli", "-p", port, "ping"] } } });

const PORTS: Failure[] = [
  {
    name: "probes on a closed port",
    breakWith: [apply(server({ readinessProbe: httpProbe(8080), livenessProbe: httpProbe(8080) }))],
    object: DEPLOYMENT,
    cause: /does not listen on port 8080, only on 80$/,
    proves: ["set {0} of container {1} in {2} to {3}"],
    follow: [runAll],
  },
  {
    name: "a probe, a declaration and a Service that share a closed port",
    breakWith: [
      apply(
        deployment({ ...NGINX, ports: [{ containerPort: 8080 }], readinessProbe: httpProbe(8080) }),
        service({ port: 8080 }),
      ),
    ],
    object: DEPLOYMENT,
    cause: /does not listen on port 8080, only on 80$/,
    follow: [says("/ports/0/containerPort"), says("set targetPort to 80"), runAll],
  },
  {
    name: "a probe whose named port has the wrong number, asked about a replica",
    breakWith: [
      apply(statefulSet({ ...NGINX, ports: [{ name: "web", containerPort: 8080 }], readinessProbe: httpProbe("web") })),
    ],
    object: "pod/shop-0",
    findingKind: "StatefulSet",
    cause: /does not listen on port 8080, only on 80$/,
    follow: [says("set ports[web].containerPort of container main in statefulset/shop to 80"), runAll],
  },
  {
    name: "a probe with an undeclared port name",
    breakWith: [apply(server({ readinessProbe: httpProbe("web") }))],
    object: DEPLOYMENT,
    cause: /parsing "web"/,
    follow: [runAll],
  },
  {
    name: "a probe on a closed port beside two open ports",
    breakWith: [apply(deployment({ ...TWO_SERVERS, readinessProbe: { tcpSocket: { port: 80 } } }))],
    object: DEPLOYMENT,
    cause: /only on 7000, 7001$/,
    follow: [
      says("to one of 7000, 7001"),
      apply(deployment({ ...TWO_SERVERS, readinessProbe: { tcpSocket: { port: 7000 } } })),
    ],
  },
  {
    name: "a probe's command with a closed port",
    breakWith: [apply(pinging("6380"))],
    object: DEPLOYMENT,
    cause: /does not listen on port 6380, only on 6379$/,
    proves: [".exec.command of container"],
    follow: [says("use port 6379"), apply(pinging("6379"))],
  },
  {
    name: "an HTTP probe for a database",
    breakWith: [apply(deployment({ image: "redis:7", readinessProbe: httpProbe(8080) }))],
    object: DEPLOYMENT,
    cause: /only on 6379$/,
  },
  {
    name: "a probe of a server that listens only on localhost",
    breakWith: [
      apply(deployment({ ...script("httpd -f -p 127.0.0.1:80 -h /tmp"), readinessProbe: { tcpSocket: { port: 80 } } })),
    ],
    object: DEPLOYMENT,
    cause: /only on localhost:80$/,
  },
  {
    name: "a Service without the targetPort that it needs",
    breakWith: [apply(server(), service({ port: 8080 }), client("nc -z shop 8080"))],
    object: "deployment/client",
    cause: /does not listen on port 8080, only on 80$/,
    follow: [says("unless the pods should serve port 8080, set targetPort to 80"), runAll],
  },
  {
    name: "a closed targetPort beside two open ports",
    breakWith: [apply(deployment(TWO_SERVERS), service())],
    object: "service/shop",
    code: "ClosedTargetPort",
    cause: /only on 7000, 7001$/,
    proves: ["set {0} of {1} to {2}"],
    follow: [
      says("spec.ports[0].targetPort of service/shop to one of 7000, 7001"),
      apply(service({ targetPort: 7001 })),
    ],
  },
];

const BREAKAGES = {
  "an exit": script("exit 3"),
  "a failing probe": { ...NGINX, readinessProbe: httpProbe(80, "/missing") },
  "a request that no node has": { ...NGINX, resources: { requests: { cpu: "999" } } },
};
const WORKLOADS = {
  Deployment: (container: object) => withSpec(deployment(container), { strategy: { type: "Recreate" } }),
  StatefulSet: (container: object) => statefulSet(container),
  DaemonSet: daemonSet,
};
const readingMode = deployment({
  ...script('[ "$MODE" = on ] && sleep 1d'),
  envFrom: [{ configMapRef: { name: "mode" } }],
});

const ROLLOUTS: Failure[] = [
  ...Object.entries(WORKLOADS).flatMap(([kind, workload]) =>
    Object.entries(BREAKAGES).map(([breakage, container]) => ({
      name: `${breakage} in the new revision of a ${kind} that has no old pod left`,
      breakWith: [apply(workload(NGINX)), apply(workload(container)), advance(10)],
      object: `${kind.toLowerCase()}/shop`,
      cause: /exited with code 3|statuscode: 404|fits no node/,
      facts: /revision 1 of \w+\/shop was ready/,
      follow: [says("--to-revision=1"), runAll],
    })),
  ),
  {
    name: "a new revision whose pods the API server refuses",
    breakWith: [apply(statefulSet(NGINX)), apply(statefulSet(NGINX, { priorityClassName: "absent" }))],
    object: SET,
    cause: /^PriorityClass absent does not exist$/,
    follow: [says("--to-revision=1"), runAll, RETRY],
  },
  {
    name: "a broken revision after another one",
    breakWith: [NGINX, script("exit 2"), script("exit 3")].flatMap((container) => [
      apply(WORKLOADS.Deployment(container)),
      advance(20),
    ]),
    object: DEPLOYMENT,
    cause: /exited with code 3/,
    follow: [says("--to-revision=1"), runAll],
  },
  {
    name: "a workload whose revisions have all failed",
    breakWith: [apply(deployment(script("exit 2"))), advance(20), apply(deployment(script("exit 3")))],
    object: DEPLOYMENT,
    cause: /exited with code/,
  },
  {
    name: "a restart after a ConfigMap has changed",
    breakWith: [
      apply(manifest("v1", "ConfigMap", "mode", { data: { MODE: "on" } }), readingMode),
      patch("configmap/mode", { data: { MODE: "off" } }),
      shell("kubectl rollout restart deployment/shop -n store"),
    ],
    object: DEPLOYMENT,
    cause: /exited with code 1/,
    facts: /revision 1 was ready with the same pod spec/,
  },
  {
    name: "a revision that has worked before it failed",
    breakWith: [
      apply(manifest("v1", "ConfigMap", "mode", { data: { MODE: "on" } }), server()),
      apply(readingMode),
      patch("configmap/mode", { data: { MODE: "off" } }),
      shell("kubectl delete pods --all -n store --wait=false"),
    ],
    object: DEPLOYMENT,
    cause: /exited with code 1/,
  },
];

const mounting = (source: object) =>
  deployment({ ...NGINX, volumeMounts: [{ name: "v", mountPath: "/v" }] }, { volumes: [{ name: "v", ...source }] });
const importing = (name: string) => statefulSet({ ...NGINX, envFrom: [{ secretRef: { name } }] });
const FILE = join(inject("scratch"), "everyday.ini");
const withFile = [shell(`echo a > ${FILE}`), run("kubectl create", FILE)];
const MOUNT = { ...NGINX, volumeMounts: [{ name: "data", mountPath: "/data" }] };
const setOfClass = (storageClassName: string) =>
  withSpec(statefulSet(NGINX), { volumeClaimTemplates: [claim({ storageClassName })] });

const REFERENCES: Failure[] = [
  {
    name: "a missing ConfigMap volume",
    breakWith: [apply(mounting({ configMap: { name: "settings" } }))],
    object: DEPLOYMENT,
    cause: /^ConfigMap settings does not exist$/,
    facts: /configmap "settings" not found/,
    follow: withFile,
  },
  {
    name: "a missing Secret in a projected volume",
    breakWith: [apply(mounting({ projected: { sources: [{ secret: { name: "login" } }] } }))],
    object: DEPLOYMENT,
    cause: /^Secret login does not exist$/,
    follow: withFile,
  },
  {
    name: "a missing Secret in envFrom",
    breakWith: [apply(importing("login"))],
    object: SET,
    cause: /^Secret login does not exist$/,
    follow: [run("kubectl create secret", "x")],
  },
  {
    name: "a missing pull secret",
    breakWith: [apply(deployment(NGINX, { imagePullSecrets: [{ name: "registry" }] }))],
    object: DEPLOYMENT,
    code: "DanglingReference",
    cause: /^Secret registry does not exist$/,
    follow: [run("kubectl create secret docker-registry", "x")],
  },
  {
    name: "a misspelt Secret",
    breakWith: [apply(manifest("v1", "Secret", "database"), importing("databse"))],
    object: SET,
    cause: /^Secret databse does not exist$/,
    proves: ["if you meant {0}, name it in {1} of {2}"],
    follow: [
      says(
        "if you meant Secret database, name it in spec.template.spec.containers[main].envFrom[0].secretRef of statefulset/shop",
      ),
      apply(importing("database")),
      run("kubectl delete"),
    ],
  },
  {
    name: "a wrong key that resembles several",
    breakWith: [
      apply(
        manifest("v1", "Secret", "db", { stringData: { "postgres-password": "x", password: "y" } }),
        deployment(secretVariable("db", "postgresql-password")),
      ),
    ],
    object: DEPLOYMENT,
    cause: /^Secret db has no key postgresql-password$/,
    follow: [
      says("if you meant the key postgres-password"),
      apply(deployment(secretVariable("db", "postgres-password"))),
    ],
  },
  {
    name: "a misspelt key",
    breakWith: [
      apply(
        manifest("v1", "Secret", "db", { stringData: { password: "x" } }),
        deployment(secretVariable("db", "pasword")),
      ),
    ],
    object: DEPLOYMENT,
    cause: /^Secret db has no key pasword$/,
    follow: [says("if you meant the key password"), apply(deployment(secretVariable("db", "password")))],
  },
  {
    name: "a misspelt class in a claim template",
    breakWith: [apply(setOfClass("standrad"))],
    object: SET,
    cause: /"standrad" not found/,
    proves: ["set {0} to {1} in the manifest of {2}", "uses its template again"],
    follow: [
      says("set spec.volumeClaimTemplates[data].spec.storageClassName to standard"),
      deleteObject(SET),
      apply(setOfClass("standard")),
      says("delete claim data-shop-0"),
      runAll,
      advance(60),
      // The new claim is bound, so the command must refuse to delete it.
      (cluster, fix, text) => expect(runAll(cluster, fix, text)).rejects.toThrow(),
    ],
  },
  {
    name: "a misspelt class in a claim",
    breakWith: [
      apply(
        claim({ storageClassName: "standrad" }),
        deployment(MOUNT, { volumes: [{ name: "data", persistentVolumeClaim: { claimName: "data" } }] }),
      ),
    ],
    object: DEPLOYMENT,
    cause: /"standrad" not found/,
    follow: [async (_, fix) => expect(fix).not.toContain("protect-volumes"), runAll],
  },
];

const LOOKUP = waitingFor("nslookup shop-0.shop", "busybox:1.28");
const peers = (serviceName: string | undefined, spec: object = LOOKUP) =>
  withSpec(statefulSet(NGINX, spec), { serviceName, replicas: 2 });
const PUBLISHING = service({}, { clusterIP: "None", publishNotReadyAddresses: true });
const counting = statefulSet({
  ...script(
    "while :; do nslookup shop-0.shop.store.svc.cluster.local | grep -q ^Name && touch /tmp/joined; sleep 2; done",
  ),
  readinessProbe: { exec: { command: ["test", "-f", "/tmp/joined"] } },
});

const PEERS: Failure[] = [
  {
    name: "peers without a serviceName",
    breakWith: [apply(PUBLISHING, peers(undefined))],
    object: SET,
    cause: /statefulset shop has serviceName "", not shop$/,
    proves: ["set spec.serviceName to"],
    follow: [deleteObject(SET), remove("pod/shop-0"), apply(peers("shop"))],
  },
  {
    name: "a serviceName without its Service",
    breakWith: [apply(statefulSet(NGINX), client("nc -z shop-0.shop 80"))],
    object: "deployment/client",
    cause: /there is no such Service$/,
    proves: ["create the headless Service"],
    follow: [runAll],
  },
  {
    name: "replicas with neither a serviceName nor a Service",
    breakWith: [apply(peers(undefined, {}))],
    object: SET,
    code: "NoPodDNSNames",
    cause: /it names no Service$/,
    follow: [runAll, deleteObject(SET), remove("pod/shop-0"), remove("pod/shop-1"), apply(peers("shop", {}))],
  },
  {
    name: "a script that ignores the failed lookup of an unready peer",
    breakWith: [apply(HEADLESS, counting)],
    object: SET,
    cause: /fails its readinessProbe/,
    facts: /also seen: .* publishes only pods that are Ready/,
    follow: [says("if the program needs that name, publish"), runAll],
  },
];

const binding = (name: string) =>
  manifest(RBAC, "RoleBinding", "reading", {
    roleRef: { kind: "Role", name },
    subjects: [{ kind: "ServiceAccount", name: "default" }],
  });
const READER = manifest(RBAC, "Role", "reader", { rules: [{ apiGroups: [""], resources: ["pods"], verbs: ["list"] }] });
const ACCOUNT = "/var/run/secrets/kubernetes.io/serviceaccount";
const LIST_PODS = `curl -fs --cacert ${ACCOUNT}/ca.crt -H "Authorization: Bearer $(cat ${ACCOUNT}/token)" https://kubernetes.default.svc/api/v1/namespaces/store/pods`;
const LISTER = deployment(NGINX, waitingFor(LIST_PODS, "curlimages/curl"));

const ROLES: Failure[] = [
  {
    name: "a binding to a missing role",
    breakWith: [apply(binding("reader"), LISTER)],
    object: DEPLOYMENT,
    cause: /it may not list pods in namespace store$/,
    follow: [says("kubectl create role reader -n store --verb=list --resource=pods"), runAll],
  },
  {
    name: "a binding to a misspelt role",
    breakWith: [apply(READER, binding("raeder"), LISTER)],
    object: DEPLOYMENT,
    cause: /it may not list pods in namespace store$/,
    proves: ["if you meant {0}, name it in"],
    follow: [says("if you meant Role reader"), remove("rolebinding/reading"), apply(binding("reader"))],
  },
  {
    name: "an unused binding to a missing role",
    breakWith: [apply(binding("reader"), server())],
    object: "rolebinding/reading",
    workload: DEPLOYMENT,
    code: "DanglingReference",
    cause: /^Role reader does not exist$/,
    follow: [
      (cluster, fix) => run("kubectl create role")(cluster, fix.replace("VERB", "list").replace("RESOURCE", "pods")),
    ],
  },
];

const enforcing = (level: string) => shell(`kubectl label namespace store pod-security.kubernetes.io/enforce=${level}`);
const SLEEP = script("sleep 1d");
const RESTRICTED = {
  ...SLEEP,
  securityContext: {
    runAsUser: 1000,
    runAsNonRoot: true,
    allowPrivilegeEscalation: false,
    capabilities: { drop: ["ALL"] },
    seccompProfile: { type: "RuntimeDefault" },
  },
};
const quota = (hard: object) => manifest("v1", "ResourceQuota", "few", { spec: { hard } });
const limited = (memory: string) => server({ resources: { limits: { memory } } });

const ADMISSION: Failure[] = [
  {
    name: "a pod without the security context of the restricted level",
    breakWith: [enforcing("restricted"), apply(deployment(SLEEP))],
    object: DEPLOYMENT,
    cause:
      /^the pods of deployment\/shop violate the Pod Security level restricted of namespace store: allowPrivilegeEscalation/,
    facts: /^(?!.*kubectl label).*the label pod-security.kubernetes.io\/enforce/s,
    proves: ["so that it meets the level"],
    follow: [apply(deployment(RESTRICTED))],
  },
  {
    name: "a pod that needs the host",
    breakWith: [enforcing("baseline"), apply(daemonSet(SLEEP, { hostPID: true }))],
    object: "daemonset/shop",
    cause: /level baseline of namespace store: host namespaces$/,
    facts: /hostPID=true.*so that it meets the level baseline\n +or if they need/s,
    proves: ["allow them for every pod"],
    follow: [runAll, RETRY],
  },
  {
    name: "a full quota",
    breakWith: [apply(quota({ pods: "0" })), apply(statefulSet())],
    object: SET,
    cause: /exceeded quota: few/,
    proves: ["use less of what ResourceQuota"],
    follow: [says("raise its spec.hard[pods]"), apply(quota({ pods: "1" })), RETRY],
  },
  {
    name: "a quota that demands a limit",
    breakWith: [apply(quota({ "limits.memory": "1Gi" })), apply(server())],
    object: DEPLOYMENT,
    cause: /must specify limits.memory/,
    proves: ["as ResourceQuota {2} demands"],
    follow: [says("set limits.memory in"), apply(limited("100Mi"))],
  },
  {
    name: "a limit above the maximum of a LimitRange",
    breakWith: [
      apply(
        manifest("v1", "LimitRange", "small", { spec: { limits: [{ type: "Container", max: { memory: "200Mi" } }] } }),
      ),
      apply(limited("1Gi")),
    ],
    object: DEPLOYMENT,
    cause: /maximum memory usage per Container is 200Mi/,
    facts: /that bound is set by LimitRange small/,
    proves: ["within that bound"],
    follow: [apply(limited("200Mi"))],
  },
];

export const EVERYDAY: Failure[] = [...PORTS, ...ROLLOUTS, ...REFERENCES, ...PEERS, ...ROLES, ...ADMISSION].map(
  (failure) => ({ ...failure, options: { dnsPort: 0 } }),
);
