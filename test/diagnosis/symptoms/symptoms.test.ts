import { describe, expect, it } from "vitest";
import type { Cluster } from "../../../cluster/index.js";
import { HttpClient } from "../../support/http.js";
import {
  claim,
  deployment,
  jobSpec,
  manifest,
  pod,
  script,
  secretVariable,
  service,
  start,
  statefulSet,
} from "../support.js";
import { compareWithApi } from "./visible.js";

const SYMPTOM_CODES = ["WarningEvent", "ReportsFailure", "DeletionHeldUp", "InjectedFault"];
const MOUNT = { volumeMounts: [{ name: "data", mountPath: "/data" }] };
const VOLUME = { volumes: [{ name: "data", persistentVolumeClaim: { claimName: "data" } }] };

async function symptomsOf(cluster: Cluster): Promise<string[]> {
  await cluster.settle();
  const { findings } = await cluster.check({ timeoutMs: 0 });
  return findings
    .filter(({ code }) => SYMPTOM_CODES.includes(code))
    .map(({ severity, object, message }) => `${severity} ${object.kind}/${object.name}: ${message}`);
}

async function advanceInSteps(cluster: Cluster, seconds: number): Promise<void> {
  for (let passed = 0; passed < seconds; passed += 10) await cluster.time.advance(10_000);
}

async function markedOnMap(cluster: Cluster): Promise<string[]> {
  const api = new HttpClient(cluster.url, cluster);
  const { body } = await api.get("/mockube/problems").finally(() => api.close());
  return body.problems.map(({ object }: { object: { kind: string } }) => object.kind);
}

async function startWith(objects: object[], options = {}): Promise<Cluster> {
  const cluster = await start({ pace: "instant", ...options });
  await cluster.apply(objects as ReturnType<typeof manifest>[]);
  await cluster.time.advance(5000);
  return cluster;
}

describe("a Warning Event", () => {
  const evicted = (kilobytes: number) => {
    const main = {
      ...script(`sleep 20; dd if=/dev/zero of=/scratch/big bs=1k count=${kilobytes}; sleep 99999`),
      volumeMounts: [...MOUNT.volumeMounts, { name: "scratch", mountPath: "/scratch" }],
    };
    return statefulSet(main, { volumes: [{ name: "scratch", emptyDir: { sizeLimit: "16Ki" } }] });
  };

  it("of pods that were replaced is a note, then a warning, until the template changes", async () => {
    const cluster = await startWith([evicted(64)]);
    await advanceInSteps(cluster, 30);
    expect(await symptomsOf(cluster)).toEqual([
      expect.stringMatching(/^note StatefulSet\/shop: pod\/shop-0: Warning Event Evicted \(once.*exceeds the limit/),
    ]);
    await advanceInSteps(cluster, 20);
    expect(await symptomsOf(cluster)).toEqual([
      expect.stringMatching(/^warning StatefulSet\/shop: .*Evicted \(2 times/),
    ]);
    expect((await cluster.why("sts/shop", { language: "ko" })).text).toContain("Warning 이벤트 Evicted");
    expect(await markedOnMap(cluster)).toContain("StatefulSet");
    expect((await compareWithApi(cluster, [])).missing.join()).toContain("Evicted");

    await cluster.apply(evicted(1));
    await advanceInSteps(cluster, 40);
    expect(await symptomsOf(cluster)).toEqual([]);
  });

  it("is quoted with its pod's Secrets masked, and can be silenced", async () => {
    const secret = manifest("v1", "Secret", "login", { stringData: { token: "swordfish" } });
    const workload = deployment(secretVariable("login", "token"));
    const cluster = await startWith([secret, workload]);
    const involvedObject = { kind: "Pod", namespace: "default", name: "shop-5d8c7b-gone2", uid: "gone" };
    await cluster.apply(
      manifest("v1", "Event", "odd", {
        involvedObject,
        type: "Warning",
        reason: "Odd",
        message: "bad swordfish",
        count: 4,
      }),
    );
    expect(await symptomsOf(cluster)).toEqual([
      expect.stringMatching(/^warning Deployment\/shop: .*Odd.*: bad \*\*\*$/),
    ]);
    const metadata = { name: "shop", annotations: { "mockube.dev/ignore-warnings": "WarningEvent" } };
    await cluster.apply({ ...workload, metadata });
    expect(await symptomsOf(cluster)).toEqual([]);
  });

  it("is a warning if a pod keeps losing its readiness, until it stays ready", async () => {
    const main = {
      ...script("for i in 1 2; do touch /tmp/ok; sleep 20; rm /tmp/ok; sleep 10; done; touch /tmp/ok; sleep 999"),
      readinessProbe: { exec: { command: ["cat", "/tmp/ok"] }, periodSeconds: 2 },
    };
    const cluster = await startWith([deployment(main)]);
    await advanceInSteps(cluster, 60);
    expect(await symptomsOf(cluster)).toEqual([expect.stringMatching(/^warning Deployment\/shop: .*Unhealthy/)]);
    await advanceInSteps(cluster, 50);
    expect(await symptomsOf(cluster)).toEqual([]);
  });

  it("of an object that is gone is reported while the object keeps coming back", async () => {
    const cluster = await startWith([service()]);
    const { uid } = (await cluster.get("serviceaccount/default", { namespace: "kube-public" })).metadata;
    const ownerReferences = [{ apiVersion: "v1", kind: "ServiceAccount", name: "default", uid }];
    for (const expected of [
      [],
      [expect.stringMatching(/^warning Secret\/key: .*OwnerRefInvalidNamespace \(2 times/)],
    ]) {
      await cluster.apply(manifest("v1", "Secret", "key", { metadata: { name: "key", ownerReferences } }));
      await cluster.time.advance(5000);
      expect(await symptomsOf(cluster)).toEqual(expected);
    }
    await cluster.apply(manifest("v1", "Secret", "key"));
    expect(await symptomsOf(cluster)).toEqual([]);
  });

  it("of a preStop hook has the hook's error, after its pod is gone", async () => {
    const lifecycle = { preStop: { exec: { command: ["sh", "-c", "echo bad $TOKEN; exit 3"] } } };
    const secret = manifest("v1", "Secret", "login", { stringData: { token: "swordfish" } });
    const cluster = await startWith([
      secret,
      statefulSet({ image: "nginx", lifecycle, ...secretVariable("login", "token") }),
    ]);
    await cluster.delete("pod/shop-0");
    expect(await symptomsOf(cluster)).toEqual([
      expect.stringContaining('PreStopHook failed: exited with 3, message: "bad ***'),
    ]);
  });

  it("of a CronJob that could not create its Job ends with the retry", async () => {
    const spec = { schedule: "*/5 * * * *", jobTemplate: { spec: jobSpec(script("true")) } };
    const quota = manifest("v1", "ResourceQuota", "none", { spec: { hard: { "count/jobs.batch": "0" } } });
    const cluster = await startWith([quota]);
    await cluster.apply(manifest("batch/v1", "CronJob", "backup", { spec }));
    while ((await symptomsOf(cluster)).length === 0) await cluster.time.advance(20_000);
    await cluster.time.advance(5000);
    await cluster.delete("resourcequota/none");
    await advanceInSteps(cluster, 60);
    expect(await symptomsOf(cluster)).toEqual([]);
  });

  it("is not reported once the start of a workload has succeeded", async () => {
    const main = {
      ...script("sleep 25; touch /tmp/ok; sleep 99999"),
      readinessProbe: { exec: { command: ["cat", "/tmp/ok"] }, periodSeconds: 2 },
      ...MOUNT,
    };
    const cluster = await startWith([deployment(main, { serviceAccountName: "shop", ...VOLUME })]);
    const storageClass = manifest("storage.k8s.io/v1", "StorageClass", "late", {
      provisioner: "rancher.io/local-path",
      volumeBindingMode: "WaitForFirstConsumer",
    });
    for (const late of [manifest("v1", "ServiceAccount", "shop"), claim({ storageClassName: "late" }), storageClass]) {
      expect(await symptomsOf(cluster)).toEqual([]);
      await cluster.apply(late);
      await advanceInSteps(cluster, 20);
    }
    expect(await cluster.check()).toMatchObject({ passed: true, findings: [] });
  });
});

describe("an expansion that does not end", () => {
  const grow = (cluster: Cluster) =>
    cluster.patch("pvc/data", { spec: { resources: { requests: { storage: "6Gi" } } } });

  it("is a warning after a while, if nothing resizes the volume", async () => {
    const cluster = await start({ pace: "instant", environment: "kind" });
    await cluster.patch("storageclass/standard", { allowVolumeExpansion: true });
    await cluster.apply([claim(), deployment(MOUNT, VOLUME)]);
    await cluster.wait("deployment/shop", "ready");
    await grow(cluster);
    await cluster.time.advance(60_000);
    expect(await symptomsOf(cluster)).toEqual([]);
    await cluster.time.advance(180_000);
    expect(await symptomsOf(cluster)).toEqual([
      expect.stringMatching(/^warning Deployment\/shop: .*requests.storage=6Gi$/),
    ]);
  });

  it("is a note if no container mounts the volume, and advancing the clock is not advised", async () => {
    const cluster = await startWith([claim(), deployment({}, VOLUME)], { environment: "gke" });
    await grow(cluster);
    await cluster.time.advance(240_000);
    expect(await symptomsOf(cluster)).toEqual([expect.stringMatching(/^note .*\(FileSystemResizePending\)$/)]);
    expect((await cluster.why("pvc/data")).clockHint).toBeUndefined();
  });
});

describe("an error in a status", () => {
  it("of an autoscaler ends when its target exists, even if no metrics are served", async () => {
    const spec = { scaleTargetRef: { apiVersion: "apps/v1", kind: "Deployment", name: "shop" }, maxReplicas: 2 };
    const cluster = await startWith([manifest("autoscaling/v2", "HorizontalPodAutoscaler", "shop", { spec })]);
    await advanceInSteps(cluster, 40);
    await cluster.apply(deployment({ resources: { requests: { cpu: "10m" } } }));
    expect(await symptomsOf(cluster)).toEqual([]);
    await advanceInSteps(cluster, 60);
    expect(await symptomsOf(cluster)).toEqual([]);
  });

  it("of a snapshot is reported for the workload whose claim it copies", async () => {
    const snapshot = manifest("snapshot.storage.k8s.io/v1", "VolumeSnapshot", "nightly", {
      spec: { source: { persistentVolumeClaimName: "data" } },
    });
    const cluster = await startWith([claim(), deployment(MOUNT, VOLUME), snapshot], { environment: "gke" });
    expect(await symptomsOf(cluster)).toEqual([
      expect.stringMatching(
        /^warning Deployment\/shop: volumesnapshot\/nightly: it reports error: .*default snapshot class/,
      ),
    ]);
    expect((await cluster.why("volumesnapshot/nightly")).text).toContain("default snapshot class");
  });

  it("of earlier runs of a CronJob is a note once a run has succeeded", async () => {
    const jobTemplate = {
      spec: jobSpec(script("test -e /switch/on"), { volumes: [{ name: "switch", configMap: { name: "switch" } }] }),
    };
    Object.assign(jobTemplate.spec.template.spec.containers[0], {
      volumeMounts: [{ name: "switch", mountPath: "/switch" }],
    });
    const cronJob = manifest("batch/v1", "CronJob", "backup", {
      spec: { schedule: "* * * * *", failedJobsHistoryLimit: 3, jobTemplate },
    });
    const cluster = await startWith([manifest("v1", "ConfigMap", "switch"), cronJob]);
    const isFailed = async () => (await cluster.check({ timeoutMs: 0 })).findings.some(({ code }) => code === "Failed");
    while (!(await isFailed())) await cluster.time.advance(10_000);
    await advanceInSteps(cluster, 60);
    await cluster.apply(manifest("v1", "ConfigMap", "switch", { data: { on: "" } }));
    await advanceInSteps(cluster, 70);
    expect(await symptomsOf(cluster)).toEqual([
      expect.stringMatching(/^note CronJob\/backup: job\/backup-\d+: it reports Failed=True/),
    ]);
  });
});

describe("a deletion", () => {
  const claims = { group: "", version: "v1", resource: "persistentvolumeclaims" };

  it("of a claim in use is a warning at once", async () => {
    const cluster = await startWith([claim(), deployment(MOUNT, VOLUME)]);
    await cluster.client.resource(claims).delete("default", "data");
    expect(await symptomsOf(cluster)).toEqual([
      expect.stringMatching(
        /^warning Deployment\/shop: claim data is being deleted, and its files will be erased when pod shop-\S+ is deleted/,
      ),
    ]);
    expect((await cluster.why("deployment/shop")).text).toContain("claim data is being deleted");
    expect((await cluster.why("pvc/data")).text).not.toContain("held up");
    // The volume is marked too, because its files will be erased.
    expect(await markedOnMap(cluster)).toEqual(["PersistentVolumeClaim", "PersistentVolume", "Deployment"]);
  });

  it("that waits for the grace period of a pod is reported only for its files", async () => {
    const slow = pod("slow", { ...script("sleep 99999"), ...MOUNT }, { terminationGracePeriodSeconds: 300, ...VOLUME });
    const cluster = await startWith([claim(), slow], { pace: "real" });
    await advanceInSteps(cluster, 30);
    await cluster.client.resource({ ...claims, resource: "pods" }).delete("default", "slow");
    await cluster.client.resource(claims).delete("default", "data");
    await cluster.time.advance(100_000);
    expect((await cluster.get("pvc/data")).metadata.deletionTimestamp).toBeDefined();
    expect(await symptomsOf(cluster)).toEqual([expect.stringContaining("its files will be erased when pod slow")]);
    const [{ metadata }] = await cluster.list("pv");
    await cluster.patch(`pv/${metadata.name}`, { spec: { persistentVolumeReclaimPolicy: "Retain" } });
    expect(await symptomsOf(cluster)).toEqual([]);
  });
});

describe("an injected fault", () => {
  const server = { ...script("sleep 99999"), ...MOUNT };

  it("is a note of the workloads that it affects, until it ends", async () => {
    const cluster = await startWith([statefulSet(server), service({}, { clusterIP: "None" })]);
    const fault = await cluster.fault({ powerOff: "pod/shop-0" });
    const note = "note StatefulSet/shop: injected fault (fault-1): node/node-0 is powered off";
    expect(await symptomsOf(cluster)).toContain(note);
    await advanceInSteps(cluster, 70);
    const { findings } = await cluster.check({ timeoutMs: 0 });
    expect(findings.filter(({ severity }) => severity !== "note")).toMatchObject([
      { code: "NotReady", message: expect.stringContaining("injected fault (fault-1)") },
    ]);
    await fault.end();
    await advanceInSteps(cluster, 30);
    cluster.fault({ verb: "update", error: 409, resource: "secrets" });
    expect(await symptomsOf(cluster)).toEqual([expect.stringMatching(/^note Fault\/fault-2: .*error=409/)]);
  });

  it("that restarts a container is no crash loop", async () => {
    const cluster = await startWith([statefulSet(server)]);
    for (const seconds of [40, 10, 30]) {
      await cluster.fault({ kill: "pod/shop-0" });
      await advanceInSteps(cluster, seconds);
    }
    expect((await cluster.get("pod/shop-0")).status?.containerStatuses?.[0]).toMatchObject({
      restartCount: 3,
      ready: true,
    });
    expect(await cluster.check({ timeoutMs: 0 })).toMatchObject({ passed: true });
  });
});

it("marks a claim that no container mounts on the map", async () => {
  const cluster = await startWith([claim(), deployment({}, VOLUME)]);
  expect(await markedOnMap(cluster)).toEqual(["Deployment", "PersistentVolumeClaim"]);
});

it.each([
  ["Fail", "warning"],
  ["Ignore", "note"],
])("reports a webhook with failurePolicy %s until its Service exists", async (failurePolicy, severity) => {
  const webhook = {
    name: "shop.example.com",
    failurePolicy,
    admissionReviewVersions: ["v1"],
    sideEffects: "None",
    clientConfig: { service: { name: "shop", namespace: "default" } },
    rules: [{ apiGroups: ["batch"], apiVersions: ["v1"], resources: ["jobs"], operations: ["CREATE"] }],
  };
  const cluster = await startWith([
    manifest("admissionregistration.k8s.io/v1", "MutatingWebhookConfiguration", "left", { webhooks: [webhook] }),
  ]);
  expect((await cluster.check()).findings).toMatchObject([{ severity, code: "DanglingReference" }]);
  await cluster.apply(service({ port: 443 }, { selector: {} }));
  expect((await cluster.check()).findings).toEqual([]);
});

it("finds fault with an ExternalName Service only if it holds an address", async () => {
  const alias = (externalName: string) => service({}, { type: "ExternalName", externalName });
  const cluster = await startWith([alias("db.example.com")]);
  expect((await cluster.why("svc/shop")).text).toBe("service shop is an alias for db.example.com");
  await cluster.apply(alias("192.0.2.1"));
  expect((await cluster.check()).findings).toMatchObject([{ code: "AliasForAddress", field: "spec.externalName" }]);
});
