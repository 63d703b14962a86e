import type { ImageProfile } from "./facts.js";

/** An image whose default command is a shell, which exits unless stdin is open. */
const SHELL = { exitCode: "shell" } as const;
/** All Bitnami images run as the same non-root user. */
const BITNAMI = { user: 1001 } as const;

/** Popular images on Docker Hub that are not official: `docker.io/NAME`. Their versions are not listed. */
export const COMMUNITY_IMAGES: Readonly<Record<string, ImageProfile>> = {
  "bitnami/kafka": { ...BITNAMI, stopCode: 143, ports: [9092] },
  "bitnami/mariadb": { ...BITNAMI, ports: [3306] },
  "bitnami/memcached": { ...BITNAMI, ports: [11211] },
  "bitnami/mongodb": { ...BITNAMI, ports: [27017] },
  "bitnami/mysql": { ...BITNAMI, ports: [3306] },
  "bitnami/nginx": { ...BITNAMI, ports: [8080, 8443] },
  "bitnami/postgresql": { ...BITNAMI, ports: [5432] },
  "bitnami/rabbitmq": { ...BITNAMI, ports: [5672] },
  "bitnami/redis": { ...BITNAMI, ports: [6379] },
  "bitnami/wordpress": { ...BITNAMI, ports: [8080, 8443] },
  "bitnami/zookeeper": { ...BITNAMI, stopCode: 143, ports: [2181] },
  "curlimages/curl": { hasEntrypoint: true, exitCode: 0, user: "curl_user" },
  "grafana/grafana": { hasEntrypoint: true, user: 472, ports: [3000] },
  "hashicorp/http-echo": { hasEntrypoint: true, ports: [5678] },
  "jenkins/jenkins": { hasEntrypoint: true, user: "jenkins", stopCode: 143, ports: [8080, 50000] },
  "kennethreitz/httpbin": { ports: [80] },
  "nginxdemos/hello": { ports: [80] },
  "nginxinc/nginx-unprivileged": { user: 101, ports: [8080] },
  "nicolaka/netshoot": SHELL,
  "prom/alertmanager": { hasEntrypoint: true, user: "nobody", ports: [9093] },
  "prom/node-exporter": { hasEntrypoint: true, user: "nobody", ports: [9100] },
  "prom/prometheus": { hasEntrypoint: true, user: "nobody", ports: [9090] },
  "traefik/whoami": { hasEntrypoint: true, ports: [80] },
};
