import { deployment, manifest, script } from "./support.js";

export const NGINX = { image: "nginx" };
export const server = (container: object = {}) => deployment({ ...NGINX, ...container });

export const waitingFor = (command: string, image = "busybox") => ({
  initContainers: [{ name: "wait", ...script(`until ${command}; do sleep 5; done`), image }],
});

/** A Deployment whose init container repeats a command until it succeeds. */
export function client(command = "nc -z -w1 shop 80", spec: object = {}) {
  const labels = { app: "client" };
  const podSpec = { containers: [{ name: "main", ...NGINX }], ...waitingFor(command), ...spec };
  return manifest("apps/v1", "Deployment", "client", {
    spec: { selector: { matchLabels: labels }, template: { metadata: { labels }, spec: podSpec } },
  });
}

export const allowing = (field: "from" | "to", app: string, rest: object = {}) => ({
  [field]: [{ podSelector: { matchLabels: { app } } }],
  ...rest,
});

export const policy = (name: string, app: string, type: "Ingress" | "Egress", ...rules: object[]) =>
  manifest("networking.k8s.io/v1", "NetworkPolicy", name, {
    spec: { podSelector: { matchLabels: { app } }, policyTypes: [type], [type.toLowerCase()]: rules },
  });
