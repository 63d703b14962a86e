import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { type Cluster, startCluster } from "../../../cluster/index.js";
import { HttpClient } from "../../support/http.js";
import { waitFor } from "../../support/wait-for.js";

let cluster: Cluster;
let api: HttpClient;
beforeAll(async () => {
  cluster = await startCluster({ dnsPort: false, nodes: 1, environment: "none" });
  api = new HttpClient(cluster.url, cluster);
});
afterAll(async () => {
  api.close();
  await cluster.stop();
});

const metrics = async (): Promise<string[]> => (await api.request("GET", "/metrics")).text.split("\n");
/** The value of a series; its labels in the order of the alphabet. */
const readingOf = (lines: readonly string[], series: string): number | undefined => {
  const line = lines.find((candidate) => candidate.startsWith(`${series} `));
  return line === undefined ? undefined : Number(line.slice(series.length + 1));
};
const MAPS = "/api/v1/namespaces/default/configmaps";
const about = (verb: string, scope: string, resource = "configmaps", subresource = ""): string =>
  `resource="${resource}",scope="${scope}",subresource="${subresource}",verb="${verb}",version="v1"`;
const total = (code: number, verb: string, scope: string, dryRun = ""): string =>
  `apiserver_request_total{code="${code}",component="apiserver",dry_run="${dryRun}",group="",${about(verb, scope)}}`;

describe("/metrics", () => {
  it("exposes the series that kube-apiserver dashboards and alerts use", async () => {
    const metadata = { name: "a" };
    await api.request("POST", MAPS, { body: { metadata } });
    await api.request("POST", MAPS, { body: { metadata } });
    await api.request("POST", `${MAPS}?dryRun=All`, { body: { metadata: { name: "b" } } });
    await api.request("GET", `${MAPS}/a`);
    await api.request("GET", MAPS);
    await api.request("PATCH", `${MAPS}/a?fieldManager=x`, {
      body: { apiVersion: "v1", kind: "ConfigMap", metadata },
      type: "application/apply-patch+yaml",
    });
    await waitFor(async () => {
      const lines = await metrics();
      const counts = [
        total(201, "POST", "resource"),
        total(409, "POST", "resource"),
        total(201, "POST", "resource", "All"),
        total(200, "GET", "resource"),
        total(200, "LIST", "namespace"),
        total(200, "APPLY", "resource"),
        `apiserver_request_duration_seconds_bucket{component="apiserver",dry_run="",group="",${about("POST", "resource")},le="60"}`,
        `apiserver_request_sli_duration_seconds_count{component="apiserver",group="",${about("LIST", "namespace")}}`,
        `apiserver_response_sizes_bucket{component="apiserver",group="",${about("GET", "resource")},le="1000"}`,
        `apiserver_response_sizes_bucket{component="apiserver",group="",${about("GET", "resource")},le="1e+06"}`,
        'apiserver_storage_objects{resource="namespaces"}',
      ].map((series) => readingOf(lines, series));
      expect(counts).toEqual([1, 1, 1, 1, 1, 1, 2, 1, 1, 1, 4]);
    });
    const lines = await metrics();
    expect(
      readingOf(lines, `apiserver_response_sizes_sum{component="apiserver",group="",${about("GET", "resource")}}`),
    ).toBeGreaterThan(100);
    for (const name of [
      "apiserver_current_inflight_requests",
      "apiserver_admission_controller_admission_duration_seconds_bucket",
      "apiserver_admission_step_admission_duration_seconds_bucket",
      "apiserver_flowcontrol_dispatched_requests_total",
      "aggregator_unavailable_apiservice",
      "authentication_attempts",
      "workqueue_adds_total",
      "workqueue_queue_duration_seconds_bucket",
      "process_cpu_seconds_total",
      "process_resident_memory_bytes",
      "kubernetes_build_info",
    ])
      expect(
        lines.some((line) => line.startsWith(`${name}{`) || line.startsWith(`${name} `)),
        name,
      ).toBe(true);
    // 600 seats, and 5 of 245 shares
    for (const [bound, seats] of Object.entries({ nominal: 13, lower: 13, upper: 613 }))
      expect(readingOf(lines, `apiserver_flowcontrol_${bound}_limit_seats{priority_level="catch-all"}`), bound).toBe(
        seats,
      );
    // each family has its help once
    const names = lines.filter((line) => line.startsWith("# HELP")).map((line) => line.split(" ")[2]);
    expect(names).toEqual([...new Set(names)]);
  });

  it("counts open watches and their events", async () => {
    const open = `apiserver_longrunning_requests{component="apiserver",group="",${about("WATCH", "cluster", "secrets")}}`;
    const ended = api.watch("/api/v1/secrets?watch=1", (events) => events.length > 0);
    await waitFor(async () => expect(readingOf(await metrics(), open)).toBe(1));
    await api.request("POST", "/api/v1/namespaces/default/secrets", { body: { metadata: { name: "a" } } });
    await ended;
    expect(readingOf(await metrics(), 'apiserver_watch_events_total{group="",resource="secrets",version="v1"}')).toBe(
      1,
    );
    await waitFor(async () => expect(readingOf(await metrics(), open)).toBe(0));
  });

  it("does not create series from arbitrary request paths", async () => {
    const before = (await metrics()).length;
    for (const path of [
      "/api/v1/none",
      "/apis/none.example/v1/things",
      `${MAPS}/a/none`,
      `${MAPS}?dryRun=none`,
      "/none",
    ]) {
      await api.request("GET", path);
      await api.request("GET", path.replace("none", "other"));
    }
    const names = (await metrics()).filter(
      (line) => /none|other"/.test(line) && !line.startsWith("authenticated_user"),
    );
    expect(names).toEqual([]);
    // one request with an invalid dry run, and its histograms
    expect((await metrics()).length).toBeLessThan(before + 100);
  });
});
