/**
 * Serves `/healthz`, `/livez`, `/readyz`, their individual checks, and `/metrics/slis`. Source: apiserver
 * pkg/server/healthz.
 */
import { quote } from "../../api/machinery/field.js";
import { goFloat } from "../../api/machinery/go-json.js";
import { pageNotFound, sendPlainText } from "../transport/plain-text.js";
import type { NonResourceRequest } from "./non-resource-request.js";

/** The hooks that must finish before a server is ready, in upstream's order. */
const HOOKS = [
  "start-apiserver-admission-initializer",
  "generic-apiserver-start-informers",
  "priority-and-fairness-config-consumer",
  "priority-and-fairness-filter",
  "storage-object-count-tracker-hook",
  "start-apiextensions-informers",
  "start-apiextensions-controllers",
  "crd-informer-synced",
  "start-system-namespaces-controller",
  "peer-endpoint-reconciler-controller",
  "start-cluster-authentication-info-controller",
  "start-kube-apiserver-identity-lease-controller",
  "start-kube-apiserver-identity-lease-garbage-collector",
  "storage-readiness",
  "start-legacy-token-tracking-controller",
  "start-service-ip-repair-controllers",
  "rbac/bootstrap-roles",
  "scheduling/bootstrap-system-priority-classes",
  "priority-and-fairness-config-producer",
  "bootstrap-controller",
  "start-kubernetes-service-cidr-controller",
  "start-kube-aggregator-informers",
  "apiservice-status-local-available-controller",
  "apiservice-status-remote-available-controller",
  "apiservice-registration-controller",
  "apiservice-discovery-controller",
  "kube-apiserver-autoregistration",
].map((name) => `poststarthook/${name}`);
const COMMON = [
  ...HOOKS,
  "autoregister-completion",
  "poststarthook/apiservice-openapi-controller",
  "poststarthook/apiservice-openapiv3-controller",
];
const LIVENESS_CHECKS = ["ping", "log", "loopback-serving-certificate", "etcd", ...COMMON];

const CHECKS: Readonly<Record<string, readonly string[]>> = {
  healthz: LIVENESS_CHECKS,
  livez: LIVENESS_CHECKS,
  readyz: ["ping", "log", "etcd", "etcd-readiness", "informer-sync", ...COMMON, "shutdown"],
};

/** The post-start hooks whose checks fail until the cluster has created its default objects. */
const BOOTSTRAP_HOOKS = new Set(
  ["rbac/bootstrap-roles", "scheduling/bootstrap-system-priority-classes", "bootstrap-controller"].map(
    (name) => `poststarthook/${name}`,
  ),
);

/** Returns the paths of all health checks, which `GET /` lists. */
export const healthPaths = (): string[] =>
  Object.entries(CHECKS).flatMap(([type, names]) => [`/${type}`, ...names.map((name) => `/${type}/${name}`)]);

/** The results of one check on one endpoint. */
interface HealthCheckResults {
  readonly name: string;
  /** The endpoint: healthz, livez or readyz. */
  readonly type: string;
  /** Whether the latest run passed. */
  last: boolean;
  /** The numbers of passed and failed runs. */
  success: number;
  error: number;
}

function byNameAndType(a: HealthCheckResults, b: HealthCheckResults): number {
  if (a.name === b.name) return a.type < b.type ? -1 : 1;
  return a.name < b.name ? -1 : 1;
}

/** Formats the counters that are not zero, ordered by check name, status and endpoint. */
function counterLines(sortedResults: readonly HealthCheckResults[]): string[] {
  const lines: string[] = [];
  for (const name of new Set(sortedResults.map((result) => result.name))) {
    for (const status of ["error", "success"] as const) {
      const counted = sortedResults.filter((result) => result.name === name && result[status] > 0);
      for (const result of counted) {
        lines.push(
          `kubernetes_healthchecks_total{name="${name}",status="${status}",type="${result.type}"} ${result[status]}`,
        );
      }
    }
  }
  return lines;
}

const formatFamily = (name: string, type: string, help: string, lines: readonly string[]): string =>
  lines.length ? `# HELP ${name} ${help}\n# TYPE ${name} ${type}\n${lines.join("\n")}\n` : "";

/** Formats the results in Prometheus' text format. */
function formatHealthMetrics(results: Iterable<HealthCheckResults>, startSeconds: number): string {
  const sortedResults = [...results].sort(byNameAndType);
  const gauges = sortedResults.map(
    ({ name, type, last }) => `kubernetes_healthcheck{name="${name}",type="${type}"} ${last ? 1 : 0}`,
  );
  const counters = counterLines(sortedResults);
  return [
    formatFamily(
      "kubernetes_healthcheck",
      "gauge",
      "[STABLE] This metric records the result of a single healthcheck.",
      gauges,
    ),
    formatFamily(
      "kubernetes_healthchecks_total",
      "counter",
      "[STABLE] This metric records the results of all healthcheck.",
      counters,
    ),
    formatFamily(
      "process_start_time_seconds",
      "gauge",
      "[ALPHA] Start time of the process since unix epoch in seconds.",
      [`process_start_time_seconds ${goFloat(startSeconds)}`],
    ),
  ].join("");
}

/** The health of one server. */
export class ServerHealth {
  /** Each check's latest result and counters, keyed by check name and endpoint. */
  private readonly results = new Map<string, HealthCheckResults>();

  constructor(
    private readonly ready: () => boolean,
    private readonly startedAt: number,
  ) {}

  private passes = (name: string): boolean => this.ready() || !BOOTSTRAP_HOOKS.has(name);

  /** Serves a health endpoint. `type` is healthz, livez or readyz. */
  async serve(type: string, call: NonResourceRequest): Promise<void> {
    const name = call.parts.slice(1).join("/");
    const names = CHECKS[type];
    if (call.parts.length === 1) return this.serveAllChecks(type, names, call);
    if (!names.includes(name)) return pageNotFound(call.reply);
    if (!this.passes(name)) return sendPlainText(call.reply, 500, "internal server error: not finished");
    call.reply.header("content-type", "text/plain; charset=utf-8").send("ok");
  }

  /** Runs all checks of a health endpoint, except those in the `exclude` parameter. Source: handleRootHealth. */
  private serveAllChecks(type: string, names: readonly string[], { query, reply }: NonResourceRequest): void {
    const excluded = new Set(query.getAll("exclude"));
    const unknown = [...excluded].filter((name) => !names.includes(name)).sort();
    let lines = "";
    let healthy = true;
    for (const name of names) {
      if (excluded.has(name)) {
        lines += `[+]${name} excluded: ok\n`;
        continue;
      }
      const ok = this.passes(name);
      this.recordResult(name, type, ok);
      healthy &&= ok;
      lines += ok ? `[+]${name} ok\n` : `[-]${name} failed: reason withheld\n`;
    }
    if (unknown.length)
      lines += `warn: some health checks cannot be excluded: no matches for ${unknown.map((name) => quote(name)).join(",")}\n`;

    const successBody = query.has("verbose") ? `${lines}${type} check passed\n` : "ok";
    reply
      .code(healthy ? 200 : 500)
      .header("content-type", "text/plain; charset=utf-8")
      .header("x-content-type-options", "nosniff")
      .send(healthy ? successBody : `${lines}${type} check failed\n`);
  }

  private recordResult(name: string, type: string, ok: boolean): void {
    const key = `${name} ${type}`;
    const result = this.results.get(key) ?? { name, type, last: ok, success: 0, error: 0 };
    result.last = ok;
    result[ok ? "success" : "error"]++;
    this.results.set(key, result);
  }

  /** Serves `/metrics/slis`. A DELETE request resets the counters. Source: component-base metrics/prometheus/slis. */
  serveMetrics({ request, reply }: NonResourceRequest): void {
    if (request.method === "DELETE") {
      this.results.clear();
      reply.header("content-type", "text/plain; charset=utf-8").send("metrics reset\n");
      return;
    }

    const startSeconds = this.startedAt / 1000;
    reply
      .header("content-type", "text/plain; version=0.0.4; charset=utf-8; escaping=underscores")
      .header("process-start-time-unix", String(Math.floor(startSeconds)))
      .send(formatHealthMetrics(this.results.values(), startSeconds));
  }
}
