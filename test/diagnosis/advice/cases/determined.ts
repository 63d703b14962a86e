/** Causes whose facts determine the value to set. */
import { expect } from "vitest";
import { pollUntil } from "../../../support/cluster.js";
import { edited, Release, withMetadata } from "../../data/support.js";
import { client, NGINX, policy, server } from "../../network-support.js";
import { claim, deployment, job, manifest, script, service, statefulSet } from "../../support.js";
import {
  advance,
  apply,
  commandsOf,
  type Failure,
  IN_NAMESPACE,
  remove,
  runAll,
  type Step,
  says,
  shell,
} from "../follow.js";

const SHOP = "deployment/shop";
const CLIENT = "deployment/client";
const WITHOUT_DNS = policy("egress", "client", "Egress", { ports: [{ port: 80 }] });
const LOOK_UP_ONCE = { ...script('[ -n "$(getent hosts shop)" ]'), name: "prepare", image: "redis:7" };
const MOUNT = { ...NGINX, volumeMounts: [{ name: "data", mountPath: "/data" }] };
const CLAIM_USER = deployment(MOUNT, { volumes: [{ name: "data", persistentVolumeClaim: { claimName: "data" } }] });
const WRITER = statefulSet(script("touch /data/file && sleep 1d"), { securityContext: { runAsUser: 1001 } });
const VOLUME = manifest("v1", "PersistentVolume", "disk", {
  spec: {
    capacity: { storage: "1Gi" },
    accessModes: ["ReadWriteOnce"],
    storageClassName: "manual",
    hostPath: { path: "/mnt/disk" },
  },
});
const beside = (sidecar: object, web: object = NGINX) =>
  deployment(
    {},
    {
      containers: [
        { name: "web", ...web, readinessProbe: { httpGet: { port: 8080 } } },
        { name: "side", ...sidecar },
      ],
    },
  );

const ANTI_AFFINITY = {
  podAntiAffinity: {
    requiredDuringSchedulingIgnoredDuringExecution: [
      { topologyKey: "kubernetes.io/hostname", labelSelector: { matchLabels: { app: "shop" } } },
    ],
  },
};
const queue = (podSpec: object = {}) =>
  edited(statefulSet(NGINX, podSpec), ({ spec }) => Object.assign(spec, { replicas: 3 }));

const postgres = (version: number) =>
  statefulSet({
    image: `postgres:${version}`,
    env: [{ name: "POSTGRES_PASSWORD", value: "secret" }],
    volumeMounts: [{ name: "data", mountPath: "/var/lib/postgresql/data" }],
  });

const account = (name: string) => manifest("v1", "ServiceAccount", name);
const hook = (serviceAccountName: string) =>
  withMetadata(job("migrate", script("true"), { serviceAccountName }), {
    annotations: { "helm.sh/hook": "pre-install" },
  });

const DECLARED = server({ ports: [{ name: "web", containerPort: 80 }] });
const FORWARDING = service({ port: 8080, targetPort: "web" });
const CALLER = client("nc -z -w1 shop 8080");
const ON_SERVICE_PORT = { ports: [{ port: 8080 }] };

const ingressTo = (port: object) =>
  manifest("networking.k8s.io/v1", "Ingress", "shop", {
    spec: { defaultBackend: { service: { name: "shop", port } } },
  });
const WRONG_BACKEND_PORT = {
  options: { publishIngress: { port: 0 } },
  object: "ingress/shop",
  code: "UnknownIngressBackend",
  cause: /^Service shop has no port/,
};

const answersTruly: Step = async (cluster) => {
  const [url] = (await cluster.why("ingress/shop", IN_NAMESPACE)).urls ?? [];
  expect((await fetch(url)).status).toBe(503);
  const { text } = await cluster.why("ingress/shop", IN_NAMESPACE);
  expect(text).toContain("failed: the Service has no such port");
  expect(text).not.toContain("is ready");
};

const withEnv = (command: string, env: Record<string, string>) =>
  client("true", {
    initContainers: [
      {
        ...script(command),
        name: "prepare",
        image: "redis:7",
        env: Object.entries(env).map(([name, value]) => ({ name, value })),
      },
    ],
  });

const LIST_NODES = `d=/var/run/secrets/kubernetes.io/serviceaccount; curl -fsS --cacert $d/ca.crt -H "Authorization: Bearer $(cat $d/token)" https://kubernetes.default.svc/api/v1/nodes`;
const RBAC = "rbac.authorization.k8s.io";
const BOUND_IN_DEFAULT = [
  account("manager"),
  manifest(`${RBAC}/v1`, "ClusterRole", "nodes", {
    rules: [{ apiGroups: [""], resources: ["nodes"], verbs: ["list"] }],
  }),
  manifest(`${RBAC}/v1`, "ClusterRoleBinding", "nodes", {
    roleRef: { apiGroup: RBAC, kind: "ClusterRole", name: "nodes" },
    subjects: [{ kind: "ServiceAccount", name: "manager", namespace: "default" }],
  }),
  client("true", {
    serviceAccountName: "manager",
    initContainers: [{ ...script(LIST_NODES), name: "list", image: "curlimages/curl" }],
  }),
];
/** `advance` does not wait for a pod's request to the API server. */
const untilClient =
  (pattern: RegExp): Step =>
  (cluster) =>
    pollUntil(
      async () => {
        await cluster.time?.advance(10_000);
        return cluster.why(CLIENT, IN_NAMESPACE);
      },
      ({ text }) => pattern.test(text),
    );

/** The replacement of a Pending claim must do nothing once the new claim has a volume. */
const pasteAgain: Step = async (cluster, fix) => {
  const before = await cluster.get("pvc/data", IN_NAMESPACE);
  await expect(shell(commandsOf(fix)[0])(cluster, fix)).rejects.toThrow();
  expect((await cluster.get("pvc/data", IN_NAMESPACE)).metadata).toEqual(before.metadata);
};

export const DETERMINED: Failure[] = [
  {
    name: "a policy that drops connections",
    options: { dnsPort: 0 },
    breakWith: [
      apply(manifest("networking.k8s.io/v1", "NetworkPolicy", "all", { spec: { ingress: [ON_SERVICE_PORT] } })),
      apply(DECLARED, FORWARDING, CALLER),
    ],
    object: "networkpolicy/all",
    code: null,
    cause: /^networkpolicy all has dropped a connection from client-\S+ to shop-\S+: no NetworkPolicy allows ingress/,
  },
  {
    ...WRONG_BACKEND_PORT,
    name: "an Ingress with part of its port's name",
    breakWith: [
      apply(server(), service({ name: "http-shop" }), ingressTo({ name: "http" })),
      advance(30),
      answersTruly,
    ],
  },

  {
    name: "a password whose variable comes too late",
    options: { dnsPort: 0 },
    breakWith: [
      apply(deployment({ image: "redis:7", args: ["--requirepass", "sesame"] }), service({ port: 6379 })),
      apply(withEnv('redis-cli -e -h shop -a "$LOGIN" ping', { LOGIN: "$(PASSWORD)", PASSWORD: "sesame" })),
    ],
    object: CLIENT,
    cause: /^\$\(PASSWORD\) in env\[LOGIN\] .* defined after it, so shop-\S+ refused the login/,
  },
  {
    name: "a host name whose variables come too late",
    options: { dnsPort: 0 },
    breakWith: [
      apply(deployment({ image: "redis:7" }), service({ port: 6379 })),
      apply(withEnv('redis-cli -h "$HOST" ping', { HOST: "$(NAME).$(ZONE)", NAME: "shop", OTHER: "", ZONE: "store" })),
    ],
    object: CLIENT,
    cause: /^\$\(NAME\) in env\[HOST\] .* defined after it, so the lookup of/,
  },

  {
    name: "a binding that names the wrong namespace",
    options: { dnsPort: 0 },
    breakWith: [apply(...BOUND_IN_DEFAULT), untilClient(/403/)],
    object: CLIENT,
    cause:
      /^ClusterRoleBinding nodes refers to ServiceAccount default\/manager, which does not exist, so the API server/,
  },
  {
    name: "a binding for another account of the same name",
    options: { dnsPort: 0 },
    breakWith: [(cluster) => cluster.apply(account("manager")), apply(...BOUND_IN_DEFAULT), untilClient(/403/)],
    object: CLIENT,
    cause: /^the API server refused ServiceAccount store\/manager/,
  },
  {
    name: "a NetworkPolicy without DNS, and a script that does not say why it fails",
    options: { dnsPort: 0 },
    breakWith: [apply(server(), service(), WITHOUT_DNS, client("true", { initContainers: [LOOK_UP_ONCE] }))],
    object: CLIENT,
    cause: /exited with code 1 \(Error\), after a DNS query failed: no NetworkPolicy allows egress/,
    follow: [says("if the program needs DNS"), runAll],
  },
  {
    name: "a missing fsGroup",
    options: { environment: "gke" },
    breakWith: [apply(WRITER)],
    object: "statefulset/shop",
    cause: /cannot use \/data\/file: Permission denied$/,
    follow: [says("securityContext.fsGroup of statefulset/shop to 1001"), runAll],
  },
  {
    name: "a volume to which no fsGroup applies",
    breakWith: [
      apply(VOLUME, claim({ storageClassName: "manual" })),
      apply(
        deployment(
          { ...MOUNT, ...script("touch /data/file && sleep 1d") },
          {
            securityContext: { runAsUser: 1001 },
            volumes: [{ name: "data", persistentVolumeClaim: { claimName: "data" } }],
          },
        ),
      ),
    ],
    object: SHOP,
    cause: /Permission denied/,
  },
  {
    name: "access modes that no volume has",
    breakWith: [apply(VOLUME, claim({ storageClassName: "manual", accessModes: ["ReadWriteMany"] }), CLAIM_USER)],
    object: SHOP,
    cause: /volume disk has accessModes \[ReadWriteOnce\], not \[ReadWriteMany\]$/,
    proves: ["replace the claim"],
    follow: [says("if ReadWriteOnce is enough"), runAll, advance(60), pasteAgain],
  },
  {
    name: "a hook that needs the chart's ServiceAccount",
    breakWith: [
      (cluster) => new Release(cluster, IN_NAMESPACE.namespace).begin(account("shop"), hook("shop")),
      apply(hook("shop")),
    ],
    object: "job/migrate",
    cause: /^ServiceAccount shop does not exist: job\/migrate is a hook \(pre-install\), and Helm creates this/,
    proves: ["a ServiceAccount of its own"],
    // test/diagnosis/data/helm.system.test.ts follows this with the real Helm.
    follow: [says('helm.sh/hook-weight: "-1"'), remove("job/migrate"), apply(account("migrate"), hook("migrate"))],
  },
  {
    name: "a probe on a closed port, where only the other container listens",
    breakWith: [apply(beside(NGINX, script("sleep 1d")))],
    object: SHOP,
    cause: /does not listen on port 8080, only on 80$/,
  },
  {
    name: "a probe on a closed port of a container that declares an open one, beside another server",
    breakWith: [apply(beside({ image: "redis:7" }, { ...NGINX, ports: [{ containerPort: 80 }] }))],
    object: SHOP,
    cause: /only on 80, 6379$/,
    follow: [runAll],
  },
  {
    name: "the anti-affinity of a StatefulSet's old pods",
    options: { nodes: 2 },
    breakWith: [apply(queue({ affinity: ANTI_AFFINITY })), advance(30), apply(queue())],
    object: "statefulset/shop",
    cause: /is stuck at the old revision/,
    proves: ["replace one of the old pods"],
    follow: [says("delete pod/shop-1"), runAll],
  },
  {
    name: "an image with another data directory",
    breakWith: [apply(postgres(16), service({ port: 5432 }, { clusterIP: "None" })), advance(60), apply(postgres(18))],
    object: "statefulset/shop",
    cause: /exited with code 1/,
    follow: [async (_cluster, _fix, text) => expect(text?.match(/fix:(?! the same as)/g)).toHaveLength(1), runAll],
  },
  {
    name: "a misspelt ConfigMap with two uses",
    breakWith: [
      apply(
        manifest("v1", "ConfigMap", "settings"),
        deployment(
          { ...MOUNT, envFrom: [{ configMapRef: { name: "setings" } }] },
          { volumes: [{ name: "data", configMap: { name: "setings" } }] },
        ),
      ),
    ],
    object: SHOP,
    cause: /^ConfigMap setings does not exist$/,
    follow: [says("volumes[data].configMap, spec.template.spec.containers[main].envFrom[0]"), runAll],
  },
];
