import type { Scenario, Step } from "../player.js";
import { advance, containers, create, inTurn, LATEST, patch, pod, remove, simulate } from "../steps.js";

const annotateNode = (node: string, name: string, value: string | null): Step =>
  patch(`node/${node}`, `metadata: {${simulate(name, value)}}`);
const HOST_PORT = "ports: [{containerPort: 80, hostPort: 80}]";
const STATUS = { subresource: "status" } as const;

export const NODE_SCENARIOS: readonly Scenario[] = [
  {
    name: "a pod's life",
    components: ["kubelet", "default-scheduler"],
    steps: { create: pod("web"), delete: remove("pod/web") },
  },
  {
    name: "pods that change or fail",
    components: ["kubelet"],
    setup: [pod("web", { container: `${HOST_PORT}, resources: {requests: {cpu: 100m}}` })],
    steps: {
      resize: patch("pod/web", `spec: {${containers("resources: {requests: {cpu: 200m}}")}}`, {
        subresource: "resize",
      }),
      reject: pod("second", { spec: "nodeName: node-0", container: HOST_PORT }),
      exit: pod("exits", { spec: "restartPolicy: Never", metadata: simulate("exit", "1 after 2s") }),
      evict: pod("large", { metadata: simulate("evict", "2s") }),
    },
  },
  {
    name: "preemption and eviction",
    components: ["default-scheduler", "taint-eviction-controller"],
    setup: [pod("web", { container: HOST_PORT }), create("scheduling.k8s.io/v1 PriorityClass high", "value: 10")],
    steps: {
      preempt: pod("urgent", { spec: "priorityClassName: high", container: HOST_PORT }),
      taint: patch("node/node-0", "spec: {taints: [{key: broken, effect: NoExecute}]}"),
      "find no node": pod("pending"),
    },
  },
  {
    name: "a new node",
    components: ["kubelet", "node-lifecycle-controller", "ttl-controller"],
    options: { environment: "minikube" },
    steps: {
      create: create("v1 Node extra"),
      cordon: patch("node/extra", "spec: {unschedulable: true}"),
      "add a resource": patch("node/extra", "status: {capacity: {example.com/dongle: '1'}}", STATUS),
      "overwrite a condition": patch(
        "node/extra",
        "status: {conditions: [{type: DiskPressure, status: 'True'}]}",
        STATUS,
      ),
    },
  },
  {
    name: "a control plane node",
    components: ["static-pods"],
    setup: [create("v1 Node control-plane")],
    steps: { "delete a static pod": remove("pod/etcd-control-plane", { namespace: "kube-system" }) },
  },
  {
    name: "lost nodes",
    components: ["kubelet", "node-lifecycle-controller", "pod-garbage-collector"],
    options: { nodes: 2 },
    advanceMs: 100_000,
    setup: [pod("web", { spec: "nodeName: node-1" })],
    steps: {
      "stop one": annotateNode("node-1", "stopped", "true"),
      "stop all": annotateNode("node-0", "stopped", "true"),
      start: annotateNode("node-0", "stopped", null),
      // After a failure, the pod garbage collector waits for the missing node once more.
      delete: inTurn(remove("node/node-1"), advance(60_000)),
    },
  },
  {
    name: "devices",
    components: ["kubelet", "default-scheduler", "resource-claim-controller", "device-taint-eviction-controller"],
    options: LATEST,
    setup: [
      create(
        "resource.k8s.io/v1 ResourceClaimTemplate gpu",
        "spec: {spec: {devices: {requests: [{name: gpu, exactly: {deviceClassName: gpu.mockube.dev}}]}}}",
      ),
    ],
    steps: {
      publish: annotateNode("node-0", "gpus", "1"),
      claim: pod("web", { spec: "resourceClaims: [{name: gpu, resourceClaimTemplateName: gpu}]" }),
      taint: create(
        "resource.k8s.io/v1 DeviceTaintRule broken",
        "spec: {deviceSelector: {}, taint: {key: broken, effect: NoExecute}}",
      ),
      add: annotateNode("node-0", "gpus", "2"),
      withdraw: annotateNode("node-0", "gpus", null),
    },
  },
  {
    name: "pod certificates",
    components: ["kubelet", "podcertificaterequestcleaner"],
    options: LATEST,
    advanceMs: 90_000,
    steps: {
      request: pod("web", {
        container: "volumeMounts: [{name: tls, mountPath: /tls}]",
        spec: `volumes: [{name: tls, projected: {sources: [
          {podCertificate: {signerName: example.com/pods, keyType: ED25519, credentialBundlePath: bundle}}]}}]`,
      }),
      expire: inTurn(remove("pod/web", { cascade: "orphan" }), advance(3_600_000)),
    },
  },
];
