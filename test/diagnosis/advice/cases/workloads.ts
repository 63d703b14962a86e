import {
  deployment,
  job,
  jobSpec,
  manifest,
  pod,
  script,
  secretVariable,
  service,
  statefulSet,
} from "../../support.js";
import { advance, apply, type Failure, IN_NAMESPACE, patch, remove, run, says, shell } from "../follow.js";

const NGINX = { image: "nginx" };
const BAD_TAG = { image: "nginx:99.99" };
const DEPLOYMENT = "deployment/shop";
const SET = "statefulset/shop";

function setWith(setSpec: object, container: object = NGINX, podSpec: object = {}) {
  const set = statefulSet(container, podSpec);
  return { ...set, spec: { ...Reflect.get(set, "spec"), ...setSpec } };
}
const probed = (probe: string, path: string, rest: object = {}) => ({
  ...NGINX,
  [probe]: { httpGet: { port: 80, path }, ...rest },
});
const requesting = (cpu: string) => ({ resources: { requests: { cpu } } });
const cronJob = (container: object, spec: object = {}) =>
  manifest("batch/v1", "CronJob", "shop", {
    spec: { schedule: "* * * * *", jobTemplate: { spec: jobSpec(container) }, ...spec },
  });
const runningScriptWithMode = (defaultMode: number) =>
  deployment(
    { command: ["/scripts/run.sh"], volumeMounts: [{ name: "scripts", mountPath: "/scripts" }] },
    { volumes: [{ name: "scripts", configMap: { name: "scripts", defaultMode } }] },
  );
const mountingFileAt = (mountPath: string) =>
  deployment(
    {
      ...NGINX,
      volumeMounts: [
        { name: "a", mountPath: "/init" },
        { name: "b", mountPath, subPath: "b" },
      ],
    },
    { volumes: ["a", "b"].map((name) => ({ name, configMap: { name } })) },
  );

const mountingConfigAt = (mountPath: string) =>
  deployment({ volumeMounts: [{ name: "a", mountPath }] }, { volumes: [{ name: "a", configMap: { name: "a" } }] });
const SIMULATING_EXIT = { name: "shop", annotations: { "simulate.mockube.dev/exit": "3" } };

const CONTAINERS: Failure[] = [
  ...(
    [
      [DEPLOYMENT, deployment(BAD_TAG)],
      ["pod/shop", pod("shop", BAD_TAG)],
      [
        "daemonset/shop",
        manifest("apps/v1", "DaemonSet", "shop", {
          spec: { ...Reflect.get(deployment(BAD_TAG), "spec"), replicas: undefined },
        }),
      ],
    ] as const
  ).map(([object, broken]) => ({
    name: `a mistyped tag in ${object}`,
    breakWith: [apply(broken)],
    object,
    cause: /^shop\S* cannot pull the image nginx:99.99/,
    follow: [run("kubectl set image", "nginx")],
  })),
  {
    name: "a mistyped tag in a StatefulSet",
    breakWith: [apply(statefulSet(BAD_TAG))],
    object: SET,
    cause: /^shop-0 cannot pull the image nginx:99.99/,
    proves: ["correct the image's name", "may block its own update"],
    follow: [run("kubectl set image", "nginx"), run("kubectl delete")],
  },
  {
    name: "a mistyped tag below a partition",
    breakWith: [apply(setWith({ updateStrategy: { rollingUpdate: { partition: 1 } } }, BAD_TAG))],
    object: SET,
    cause: /nginx:99.99/,
    proves: ["lower the partition to include", "delete the pod: {0}"],
    follow: [
      run("kubectl set image", "nginx"),
      patch(SET, { spec: { updateStrategy: { rollingUpdate: { partition: 0 } } } }),
      run("kubectl delete"),
    ],
  },
  {
    name: "a mistyped tag under OnDelete",
    breakWith: [apply(setWith({ updateStrategy: { type: "OnDelete" } }, BAD_TAG))],
    object: SET,
    cause: /nginx:99.99/,
    proves: ["delete what has the old template"],
    follow: [run("kubectl set image", "nginx"), run("kubectl delete")],
  },
  {
    name: "a mistyped tag in a paused Deployment",
    breakWith: [apply(deployment(BAD_TAG)), patch(DEPLOYMENT, { spec: { paused: true } })],
    object: DEPLOYMENT,
    cause: /nginx:99.99/,
    follow: [run("kubectl set image", "nginx"), run("kubectl rollout resume")],
  },
  {
    name: "an image that is not loaded",
    breakWith: [apply(deployment({ imagePullPolicy: "Never" }))],
    object: DEPLOYMENT,
    cause: /ErrImageNeverPull/,
    proves: ["load the image"],
    follow: [run("mockube image load")],
  },
  {
    name: "a missing Secret",
    breakWith: [apply(deployment(secretVariable("db", "password")))],
    object: DEPLOYMENT,
    cause: /^Secret db does not exist$/,
    follow: [run("kubectl create secret", "x")],
  },
  {
    name: "a missing key",
    breakWith: [apply(manifest("v1", "Secret", "db"), deployment(secretVariable("db", "password")))],
    object: DEPLOYMENT,
    cause: /^Secret db has no key password$/,
    proves: ["add the key {0} to {1}"],
    follow: [run("kubectl patch", "x")],
  },
  {
    name: "a Secret that a skipped program would create",
    breakWith: [
      apply(
        manifest("rbac.authorization.k8s.io/v1", "RoleBinding", "edit", {
          roleRef: { kind: "ClusterRole", name: "cluster-admin" },
          subjects: [{ kind: "ServiceAccount", name: "default" }],
        }),
      ),
      apply(job("generate"), deployment(secretVariable("db", "password"))),
    ],
    object: DEPLOYMENT,
    code: "SecretNotCreated",
    cause: /^Secret db does not exist.*job\/generate/,
    follow: [run("kubectl create secret", "x")],
  },
  {
    name: "a crash loop",
    breakWith: [apply(deployment(script("exit 3")))],
    object: DEPLOYMENT,
    cause: /^container main of shop-\S+ exited with code 3/,
  },
  {
    name: "a command that finishes",
    breakWith: [apply(pod("shop", script("true")))],
    object: "pod/shop",
    cause: /exited with code 0/,
    facts: /restartPolicy Always starts it again/,
  },
  {
    name: "repeated restarts",
    breakWith: [apply(deployment(script("sleep 25; exit 1")))],
    object: DEPLOYMENT,
    code: "Restarting",
    cause: /exited with code 1/,
    facts: /keeps restarting/,
  },
  {
    name: "a memory limit that is too low",
    breakWith: [
      apply(
        deployment({
          ...script("x=$(head -c 2000000 /dev/zero | tr '\\0' x); sleep 9999"),
          resources: { limits: { memory: "1Mi" } },
        }),
      ),
    ],
    object: DEPLOYMENT,
    cause: /OOMKilled/,
  },
  {
    name: "a file mounted inside a ConfigMap",
    breakWith: [
      apply(
        ...["a", "b"].map((name) => manifest("v1", "ConfigMap", name, { data: { [name]: "" } })),
        mountingFileAt("/init/b"),
      ),
    ],
    object: DEPLOYMENT,
    cause: /cannot start: error mounting .* to rootfs at "\/init\/b": …: not a directory$/,
  },
  {
    name: "a ConfigMap at /etc",
    breakWith: [apply(manifest("v1", "ConfigMap", "a"), mountingConfigAt("/etc"))],
    object: DEPLOYMENT,
    cause: /cannot start: .*"\/etc\/hosts": …: read-only file system/,
  },
  {
    name: "a relative working directory",
    breakWith: [apply(deployment({ workingDir: "app" }))],
    object: DEPLOYMENT,
    cause: /cannot start: .*Cwd must be an absolute path/,
  },
  ...(
    [
      ["512", /no space left on device, at its memory limit of 512/],
      ["128Ki", /memory limit too low\?\), at its memory limit of 128Ki/],
    ] as const
  ).map(([memory, cause]) => ({
    name: `a memory limit of ${memory}`,
    breakWith: [apply(deployment({ resources: { limits: { memory } } }))],
    object: DEPLOYMENT,
    cause,
  })),
  {
    name: "a ConfigMap's script without the execute bit",
    breakWith: [
      apply(
        manifest("v1", "ConfigMap", "scripts", { data: { "run.sh": "#!/bin/sh\nsleep 9999" } }),
        runningScriptWithMode(0o644),
      ),
    ],
    object: DEPLOYMENT,
    cause: /cannot start: .*permission denied/,
    proves: ["make the script exec"],
    follow: [says("set defaultMode: 0755"), apply(runningScriptWithMode(0o755))],
  },
  {
    name: "a volume that hides the program",
    breakWith: [apply(manifest("v1", "ConfigMap", "scripts", { data: { a: "" } }), runningScriptWithMode(0o755))],
    object: DEPLOYMENT,
    cause: /cannot start: .*no such file or directory/,
    facts: /mounted at \/scripts from ConfigMap scripts \(files: a\)\n.*hides whatever the image has/,
  },
  {
    name: "a root image under runAsNonRoot",
    breakWith: [apply(deployment({ ...script("sleep 9999"), securityContext: { runAsNonRoot: true } }))],
    object: DEPLOYMENT,
    cause: /runAsNonRoot/,
  },
  {
    name: "a failing readiness probe",
    breakWith: [apply(statefulSet(probed("readinessProbe", "/missing")))],
    object: SET,
    cause: /fails its readinessProbe .*statuscode: 404/,
  },
  {
    name: "a failing liveness probe",
    breakWith: [apply(deployment(probed("livenessProbe", "/missing", { failureThreshold: 5 })))],
    object: DEPLOYMENT,
    code: "LivenessProbeFails",
    cause: /its livenessProbe .*statuscode: 404/,
  },
  {
    name: "a probe script that its ConfigMap lacks",
    breakWith: [
      apply(
        manifest("v1", "ConfigMap", "scripts", { data: { "start.sh": "true" } }),
        deployment(
          {
            readinessProbe: { exec: { command: ["sh", "/scripts/ping.sh"] } },
            volumeMounts: [{ name: "scripts", mountPath: "/scripts" }],
          },
          { volumes: [{ name: "scripts", configMap: { name: "scripts" } }] },
        ),
      ),
    ],
    object: DEPLOYMENT,
    code: "MissingScript",
    cause: /runs \/scripts\/ping.sh, but the volume of ConfigMap scripts has no such file/,
  },
  {
    name: "a readiness gate",
    breakWith: [apply(deployment({}, { readinessGates: [{ conditionType: "example.com/ok" }] }))],
    object: DEPLOYMENT,
    cause: /readiness gate/,
  },
  {
    name: "a failed Job",
    breakWith: [apply(job("shop", script("exit 3")))],
    object: "job/shop",
    code: "Failed",
    cause: /exited with code 3/,
  },
  {
    name: "a CronJob whose Job has failed",
    breakWith: [apply(cronJob(script("false")))],
    object: "cronjob/shop",
    code: "Failed",
    cause: /exited with code 1/,
  },
  {
    name: "an unknown targetPort",
    breakWith: [apply(deployment({ ports: [{ name: "http", containerPort: 80 }] }), service({ targetPort: "web" }))],
    object: "service/shop",
    code: "UnknownTargetPort",
    cause: /port named web/,
    follow: [run("kubectl patch")],
  },
  {
    name: "a simulated exit",
    breakWith: [apply({ ...pod("shop"), metadata: SIMULATING_EXIT })],
    object: "pod/shop",
    cause: /exited with code 3/,
    proves: ["remove the annotation", "delete {0} {1} and create it again"],
    follow: [says("simulate.mockube.dev/exit"), remove("pod/shop"), advance(30), apply(pod("shop"))],
  },
  {
    name: "a container that keeps a Job from finishing",
    breakWith: [
      apply(
        job(
          "shop",
          {},
          {
            containers: [
              { name: "a", ...script("true") },
              { name: "b", ...NGINX },
            ],
          },
        ),
      ),
    ],
    object: "job/shop",
    cause: /a of \S+ has completed, but b is still running/,
    facts: /except for sidecars/,
  },
];

const claimTemplates = (...names: string[]) => ({
  replicas: 2,
  volumeClaimTemplates: names.map((name) => ({
    metadata: { name },
    spec: { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1Gi" } } },
  })),
});

const FORBID = { concurrencyPolicy: "Forbid" };
const LONG_NAME = "a".repeat(58);

const ROLLOUTS: Failure[] = [
  {
    name: "a Deployment's broken revisions",
    breakWith: [NGINX, { image: "nginx:99.98" }, BAD_TAG].map((container) => apply(deployment(container))),
    object: DEPLOYMENT,
    cause: /nginx:99.99/,
    proves: ["roll back: {0}"],
    follow: [run("kubectl rollout undo")],
  },
  {
    name: "a StatefulSet's broken revision",
    breakWith: [NGINX, BAD_TAG].map((container) => apply(setWith({ replicas: 2 }, container))),
    object: SET,
    cause: /nginx:99.99/,
    follow: [run("kubectl rollout undo"), run("kubectl delete")],
  },
  ...Object.entries({ image: BAD_TAG, request: requesting("999"), Secret: secretVariable("db", "password") }).map(
    ([mistake, broken]) => ({
      name: `a pod that keeps a wrong ${mistake} after a rollback`,
      breakWith: [NGINX, broken, NGINX].map((container) => apply(setWith({ replicas: 2 }, container))),
      object: SET,
      cause: /^shop-1 is stuck at the old revision/,
      proves: ["recreated from the current template"],
      follow: [run("kubectl delete")],
    }),
  ),
  {
    name: "a paused Deployment with old pods",
    breakWith: [apply(deployment()), patch(DEPLOYMENT, { spec: { paused: true } }), apply(deployment(NGINX))],
    object: DEPLOYMENT,
    cause: /it is paused/,
    proves: ["resume the rollout: {0}"],
    follow: [run("kubectl rollout resume")],
  },
  {
    name: "adopted pods that lack a claim",
    breakWith: [
      apply(setWith(claimTemplates("data"))),
      shell("kubectl delete sts shop -n store --cascade=orphan"),
      apply(setWith(claimTemplates("data", "wal"), { image: "nginx:1.27" })),
    ],
    object: SET,
    cause: /^statefulset shop adopted shop-0/,
  },
  {
    name: "a partition",
    breakWith: [{}, NGINX].map((container) =>
      apply(setWith({ updateStrategy: { rollingUpdate: { partition: 1 } } }, container)),
    ),
    object: SET,
    code: null,
    cause: /only partly updated/,
  },
  {
    name: "a pod that has a replica's name",
    breakWith: [apply(pod("shop-0")), apply(statefulSet())],
    object: SET,
    cause: /already exists/,
  },
  {
    name: "a missing ServiceAccount",
    breakWith: [apply(statefulSet({}, { serviceAccountName: "shop" }))],
    object: SET,
    cause: /^ServiceAccount shop does not exist$/,
    follow: [run("kubectl create serviceaccount"), advance(300)],
  },
  {
    name: "a Job that keeps a wrong template of its CronJob",
    breakWith: [apply(cronJob(BAD_TAG, FORBID)), advance(70), apply(cronJob(script("true"), FORBID))],
    object: "cronjob/shop",
    cause: /^job shop-\d+ is stuck with an old template/,
    facts: /nginx:99.99/,
    proves: ["delete the job, so that"],
    follow: [run("kubectl delete")],
  },
  {
    name: "a suspended CronJob",
    breakWith: [apply(cronJob(script("true"), { suspend: true }))],
    object: "cronjob/shop",
    code: null,
    cause: /it is suspended/,
    proves: ["resume it"],
    follow: [run("kubectl patch")],
  },
  {
    name: "old pods under OnDelete",
    breakWith: [{}, NGINX].map((container) => apply(setWith({ updateStrategy: { type: "OnDelete" } }, container))),
    object: SET,
    code: null,
    cause: /only partly updated/,
    proves: ["delete the old pods"],
    follow: [remove("pod/shop-0")],
  },
  {
    name: "a name that is too long for the revision label",
    breakWith: [apply({ ...statefulSet(), metadata: { name: LONG_NAME } })],
    object: `statefulset/${LONG_NAME}`,
    workload: SET,
    cause: /is too long for the label/,
    facts: /no more than 63/,
    proves: ["at most 52"],
    follow: [remove(`statefulset/${LONG_NAME}`), apply(statefulSet())],
  },
  {
    name: "a surge that the old pod blocks",
    breakWith: ["nginx:1.26", "nginx:1.27"].map((image) =>
      apply(deployment({ image, ports: [{ containerPort: 80, hostPort: 80 }] })),
    ),
    object: DEPLOYMENT,
    cause: /hostPort 80\/TCP excludes node-0/,
    proves: ["let the rollout stop"],
    follow: [run("kubectl patch")],
  },
];

const SCHEDULING: Failure[] = [
  {
    name: "a request larger than any node",
    breakWith: [apply(deployment({ resources: { requests: { cpu: "200", memory: "900Gi" } } }))],
    object: DEPLOYMENT,
    cause: /request cpu=200 excludes node-0 \(32 of 32 free\)$/,
    facts: /request memory=900Gi/,
  },
  {
    name: "a StatefulSet's request larger than any node",
    breakWith: [apply(statefulSet(requesting("200")))],
    object: SET,
    cause: /^shop-0 fits no node: request cpu=200/,
  },
  {
    name: "a hostPort in use",
    breakWith: [apply(deployment({ ports: [{ containerPort: 80, hostPort: 80 }] }, {}, 2))],
    object: DEPLOYMENT,
    cause: /hostPort 80\/TCP excludes node-0 \(used by store\/shop-/,
  },
  {
    name: "a nodeSelector",
    breakWith: [apply(deployment({}, { nodeSelector: { disk: "ssd" } }))],
    object: DEPLOYMENT,
    cause: /nodeSelector disk=ssd excludes node-0 \(no label disk\)/,
  },
  {
    name: "a cordoned node",
    breakWith: [patch("node/node-0", { spec: { unschedulable: true } }), apply(deployment())],
    object: DEPLOYMENT,
    cause: /node node-0 is cordoned/,
    proves: ["uncordon"],
    follow: [run("kubectl uncordon")],
  },
  {
    name: "a stopped node",
    breakWith: [apply(deployment()), (cluster) => cluster.fault({ node: "node-0" }), advance(30)],
    object: DEPLOYMENT,
    cause: /^node node-0 is not Ready/,
    proves: ["start node"],
    follow: [run("mockube node start")],
  },
  {
    name: "a scheduling gate",
    breakWith: [apply(deployment({}, { schedulingGates: [{ name: "example.com/hold" }] }))],
    object: DEPLOYMENT,
    cause: /scheduling gates/,
  },
  {
    name: "a pod that is being deleted on a stopped node",
    options: { nodes: 2 },
    breakWith: [
      apply(setWith({ volumeClaimTemplates: [] }, { volumeMounts: [] })),
      async (cluster) => cluster.fault({ node: (await cluster.get("pod/shop-0", IN_NAMESPACE)).spec.nodeName ?? "" }),
      advance(400),
    ],
    object: SET,
    cause: /^node node-\d is not Ready/,
    follow: [run("mockube node start")],
  },
];

export const WORKLOADS: Failure[] = [...CONTAINERS, ...ROLLOUTS, ...SCHEDULING];
