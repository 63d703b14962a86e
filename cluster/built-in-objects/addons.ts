/**
 * The add-ons of the `kind-full` environment. Their pods run like any other, but mockube's built-in DNS server and
 * Service routing still handle the traffic. Source: cmd/kubeadm/app/phases/addons.
 */
import type { ApiObject } from "../../api/kinds/object.js";
import type { Release } from "../../api/kinds/releases/index.js";
import type { DaemonSet, Deployment } from "../../api/kinds/schema/api/apps.v1.js";
import type { ClusterRoleBinding } from "../../api/kinds/schema/api/rbac.v1.js";
import { ADDON_ANNOTATION } from "../../client/helpers/addons.js";
import { ADMIN_GROUP } from "../identity/admin.js";

const RBAC = "rbac.authorization.k8s.io";
const annotations = { [ADDON_ANNOTATION]: "true" };
/**
 * Always simulate these pods' containers. A container whose program is not simulated accepts connections on every port.
 * kube-proxy uses the host network, so it would then answer on every port of its node.
 */
const podAnnotations = { ...annotations, "simulate.mockube.dev/containers": "simulated" };
const nodeSelector = { "kubernetes.io/os": "linux" };
const DNS_LABELS = { "k8s-app": "kube-dns" };
const PROXY_LABELS = { "k8s-app": "kube-proxy" };

/** The CoreDNS Deployment. It has no probes, because the default Corefile opens no health ports. */
const coredns: Deployment = {
  metadata: { name: "coredns", labels: DNS_LABELS, annotations },
  spec: {
    replicas: 2,
    selector: { matchLabels: DNS_LABELS },
    strategy: { type: "RollingUpdate", rollingUpdate: { maxUnavailable: 1 } },
    template: {
      metadata: { labels: DNS_LABELS, annotations: podAnnotations },
      spec: {
        serviceAccountName: "coredns",
        priorityClassName: "system-cluster-critical",
        dnsPolicy: "Default",
        nodeSelector,
        tolerations: [
          { key: "CriticalAddonsOnly", operator: "Exists" },
          { key: "node-role.kubernetes.io/control-plane", effect: "NoSchedule" },
        ],
        containers: [
          {
            name: "coredns",
            image: "registry.k8s.io/coredns/coredns:v1.15.0",
            args: ["-conf", "/etc/coredns/Corefile"],
            ports: [
              { name: "dns", containerPort: 53, protocol: "UDP" },
              { name: "dns-tcp", containerPort: 53, protocol: "TCP" },
              { name: "metrics", containerPort: 9153, protocol: "TCP" },
            ],
            resources: { requests: { cpu: "100m", memory: "70Mi" }, limits: { memory: "170Mi" } },
            volumeMounts: [{ name: "config-volume", mountPath: "/etc/coredns", readOnly: true }],
          },
        ],
        volumes: [{ name: "config-volume", configMap: { name: "coredns" } }],
      },
    },
  },
};

const kubeProxy = ({ gitVersion }: Release): DaemonSet => ({
  metadata: { name: "kube-proxy", labels: PROXY_LABELS, annotations },
  spec: {
    selector: { matchLabels: PROXY_LABELS },
    template: {
      metadata: { labels: PROXY_LABELS, annotations: podAnnotations },
      spec: {
        serviceAccountName: "kube-proxy",
        priorityClassName: "system-node-critical",
        hostNetwork: true,
        nodeSelector,
        tolerations: [{ operator: "Exists" }],
        containers: [
          {
            name: "kube-proxy",
            image: `registry.k8s.io/kube-proxy:${gitVersion}`,
            command: ["/usr/local/bin/kube-proxy"],
          },
        ],
      },
    },
  },
});

interface AddonObject {
  readonly group: string;
  readonly resource: string;
  readonly object: ApiObject;
}

/** Returns the objects to create in kube-system. */
export const addonObjects = (release: Release): readonly AddonObject[] => [
  { group: "", resource: "serviceaccounts", object: { metadata: { name: "coredns", annotations } } },
  { group: "", resource: "serviceaccounts", object: { metadata: { name: "kube-proxy", annotations } } },
  { group: "apps", resource: "deployments", object: coredns },
  { group: "apps", resource: "daemonsets", object: kubeProxy(release) },
];

/** Source: cmd/kubeadm/app/phases/kubeconfig EnsureAdminClusterRoleBinding. */
export const ADMIN_BINDING: ClusterRoleBinding = {
  metadata: { name: ADMIN_GROUP, annotations },
  roleRef: { apiGroup: RBAC, kind: "ClusterRole", name: "cluster-admin" },
  subjects: [{ apiGroup: RBAC, kind: "Group", name: ADMIN_GROUP }],
};
