import type { Scenario } from "../player.js";
import { advance, containers, create, patch, pod, remove, simulate } from "../steps.js";

const TEMPLATE = `template: {metadata: {labels: {app: web}}, spec: {${containers("resources: {requests: {cpu: 100m}}")}}}`;
const SELECTOR = "selector: {matchLabels: {app: web}}";
const SPEC = `${SELECTOR}, ${TEMPLATE}, revisionHistoryLimit: 0`;
const NEW_TEMPLATE = "spec: {template: {metadata: {labels: {version: two}}}}";
const jobTemplate = (exit: string): string =>
  `template: {metadata: {${simulate("exit", exit)}}, spec: {restartPolicy: Never, ${containers()}}}`;

export const WORKLOAD_SCENARIOS: readonly Scenario[] = [
  {
    name: "a Deployment",
    components: ["deployment-controller", "garbage-collector"],
    steps: {
      create: create("apps/v1 Deployment web", `spec: {${SPEC}}`),
      update: patch("deployment/web", NEW_TEMPLATE),
      delete: remove("deployment/web", { cascade: "foreground" }),
    },
  },
  {
    name: "a ReplicaSet and a ReplicationController",
    components: ["replicaset-controller", "replication-controller", "garbage-collector"],
    steps: {
      create: create("apps/v1 ReplicaSet web", `spec: {${SELECTOR}, ${TEMPLATE}}`),
      orphan: remove("replicaset/web", { cascade: "orphan" }),
      adopt: create("v1 ReplicationController web", `spec: {${TEMPLATE}}`),
      "scale down": patch("replicationcontroller/web", "spec: {replicas: 0}"),
    },
  },
  {
    name: "a StatefulSet",
    components: ["statefulset-controller"],
    options: { environment: "minikube" },
    steps: {
      create: create(
        "apps/v1 StatefulSet web",
        `spec: {${SPEC}, persistentVolumeClaimRetentionPolicy: {whenScaled: Delete}, volumeClaimTemplates: [
          {metadata: {name: data}, spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}}]}`,
      ),
      update: patch("statefulset/web", NEW_TEMPLATE),
      "scale down": patch("statefulset/web", "spec: {replicas: 0}"),
    },
  },
  {
    name: "a DaemonSet",
    components: ["daemonset-controller"],
    steps: { create: create("apps/v1 DaemonSet web", `spec: {${SPEC}}`), update: patch("daemonset/web", NEW_TEMPLATE) },
  },
  {
    name: "Jobs",
    components: ["job-controller", "ttl-after-finished-controller"],
    setup: [create("batch/v1 Job long", `spec: {${jobTemplate("0 after 1h")}}`)],
    steps: {
      complete: create("batch/v1 Job short", `spec: {${jobTemplate("0 after 2s")}}`),
      expire: patch("job/short", "spec: {ttlSecondsAfterFinished: 1}"),
      suspend: patch("job/long", "spec: {suspend: true}"),
      resume: patch("job/long", "spec: {suspend: false}"),
      delete: remove("job/long"),
    },
  },
  {
    name: "a CronJob",
    components: ["cronjob-controller"],
    setup: [
      create(
        "batch/v1 CronJob report",
        `spec: {schedule: '* * * * *', jobTemplate: {spec: {${jobTemplate("0 after 2s")}}}}`,
      ),
    ],
    steps: {
      run: advance(45_000),
      "shorten the history": patch("cronjob/report", "spec: {successfulJobsHistoryLimit: 0}"),
    },
  },
  {
    name: "autoscalers, budgets and quotas",
    components: ["horizontal-pod-autoscaler", "disruption-controller", "resourcequota-controller"],
    options: { environment: "eks" },
    advanceMs: 100_000,
    setup: [create("apps/v1 Deployment web", `spec: {${SPEC}}`)],
    steps: {
      budget: create("policy/v1 PodDisruptionBudget web", `spec: {${SELECTOR}, minAvailable: 1}`),
      quota: create("v1 ResourceQuota pods", "spec: {hard: {pods: '5'}}"),
      scale: create(
        "autoscaling/v2 HorizontalPodAutoscaler web",
        "spec: {minReplicas: 2, maxReplicas: 2, scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: web}}",
      ),
    },
  },
  {
    name: "endpoints",
    components: ["endpoints-controller", "endpointslice-controller", "endpointslice-mirroring-controller"],
    setup: [pod("web"), create("v1 Service manual", "spec: {ports: [{port: 80}]}")],
    steps: {
      create: create("v1 Service web", "spec: {selector: {app: web}, ports: [{port: 80}]}"),
      deselect: patch("pod/web", "metadata: {labels: {app: other}}"),
      delete: remove("service/web"),
      mirror: create("v1 Endpoints manual", "subsets: [{addresses: [{ip: 192.0.2.1}], ports: [{port: 80}]}]"),
      "stop mirroring": patch("endpoints/manual", "subsets: null"),
    },
  },
  {
    name: "a load balancer",
    components: ["service-lb-controller"],
    options: { environment: "gke" },
    steps: {
      create: create("v1 Service web", "spec: {type: LoadBalancer, ports: [{port: 80}]}"),
      delete: remove("service/web"),
    },
  },
];
