import type { ImageProfile } from "./facts.js";

/** An image whose default command is a shell, which exits unless stdin is open. */
const SHELL = { exitCode: "shell" } as const;
/**
 * The settings shared by the images of Kubernetes components. Tags must be full versions, and a container's `args` are
 * passed to the entrypoint.
 */
const COMPONENT = { needsFullVersion: true, hasEntrypoint: true } as const;
const E2E = "registry.k8s.io/e2e-test-images";
const SAMPLES = "gcr.io/google-samples";

/**
 * Images of the Kubernetes project, and those of kubernetes.io's tutorials. Source: registry.k8s.io/images in
 * github.com/kubernetes/k8s.io, test/images in kubernetes.
 */
export const KUBERNETES_IMAGES: Readonly<Record<string, ImageProfile>> = {
  "registry.k8s.io/busybox": SHELL,
  "registry.k8s.io/coredns/coredns": { ...COMPONENT, versions: "v1.6-40", ports: [53] },
  "registry.k8s.io/echoserver": { versions: "1.0-10", needsFullVersion: true, ports: [8080, 8443] },
  "registry.k8s.io/etcd": { versions: "2-4", needsFullVersion: true, ports: [2379, 2380] },
  "registry.k8s.io/goproxy": { versions: "0.1", hasEntrypoint: true, ports: [8080] },
  "registry.k8s.io/hpa-example": { ports: [80] },
  "registry.k8s.io/ingress-nginx/controller": {
    ...COMPONENT,
    versions: "v0.34-60 v1.0-60 v2.0-60",
    user: "www-data",
    ports: [80, 443],
  },
  "registry.k8s.io/kube-apiserver": { ...COMPONENT, versions: "v1.0-99" },
  "registry.k8s.io/kube-controller-manager": { ...COMPONENT, versions: "v1.0-99" },
  "registry.k8s.io/kube-proxy": { ...COMPONENT, versions: "v1.0-99" },
  "registry.k8s.io/kube-scheduler": { ...COMPONENT, versions: "v1.0-99" },
  "registry.k8s.io/metrics-server/metrics-server": {
    ...COMPONENT,
    versions: "v0.3-40 v1.0-40",
    user: 65534,
    ports: [10250],
  },
  "registry.k8s.io/nginx-slim": { versions: "0.1-60", needsFullVersion: true, ports: [80] },
  "registry.k8s.io/pause": { ...COMPONENT, versions: "0.8 1.0 2.0 3.0-40", user: 65535 },
  [`${E2E}/agnhost`]: { ...COMPONENT, versions: "2.0-200" },
  [`${E2E}/busybox`]: { ...SHELL, versions: "1.29 1.36-60" },
  [`${E2E}/echoserver`]: { versions: "2.0-40", needsFullVersion: true, ports: [8080, 8443] },
  [`${E2E}/httpd`]: { versions: "2.4", ports: [80] },
  [`${E2E}/nginx`]: { versions: "1.14-60", ports: [80] },
  [`${E2E}/nonroot`]: { versions: "1.0-40", needsFullVersion: true, user: 1234 },
  [`${E2E}/perl`]: { ...SHELL, versions: "5.26-60" },
  [`${SAMPLES}/gb-frontend`]: { ports: [80] },
  [`${SAMPLES}/hello-app`]: { versions: "1.0 2.0", needsFullVersion: true, ports: [8080] },
  [`${SAMPLES}/hello-frontend`]: { versions: "1.0", needsFullVersion: true },
  [`${SAMPLES}/hello-go-gke`]: { versions: "1.0", needsFullVersion: true, ports: [80] },
  [`${SAMPLES}/kubernetes-bootcamp`]: { versions: "v1", ports: [8080] },
  [`${SAMPLES}/node-hello`]: { versions: "1.0", needsFullVersion: true, ports: [8080] },
  "docker.io/jocatalin/kubernetes-bootcamp": { versions: "v1 v2", ports: [8080] },
};

/** Pairs of a mirror's image prefix and the canonical prefix that replaces it. */
export const MIRRORS: readonly (readonly [string, string])[] = [
  ["k8s.gcr.io/", "registry.k8s.io/"],
  ["gcr.io/google_containers/", "registry.k8s.io/"],
  ["gcr.io/google-containers/", "registry.k8s.io/"],
  ["gcr.io/google_samples/", `${SAMPLES}/`],
  ["us-docker.pkg.dev/google-samples/containers/gke/", `${SAMPLES}/`],
  ["public.ecr.aws/docker/library/", "docker.io/library/"],
  ["mirror.gcr.io/library/", "docker.io/library/"],
];
