/** Reports that once blamed the wrong thing, or told less than `kubectl describe`. */
import { expect, it } from "vitest";
import { statefulSet } from "../cluster/releases/fixtures.js";
import { claim, deployment, manifest, pod, script, service, start } from "./support.js";

async function firstFinding(...batches: object[][]) {
  const cluster = await start();
  for (const objects of batches) {
    await cluster.apply(objects);
    await cluster.time?.advance(30_000);
  }
  return (await cluster.check({ timeoutMs: 0 })).findings[0];
}

it("quotes all of a probe's short output", async () => {
  const readinessProbe = { exec: { command: ["sh", "-c", "echo odd reply; echo login failed; exit 1"] } };
  const { message } = await firstFinding([pod("app", { ...script("sleep 999"), readinessProbe })]);
  expect(message).toContain("odd reply login failed");
});

it("names the claim that has taken a volume of the same class", async () => {
  const volume = (name: string, storage: string) =>
    manifest("v1", "PersistentVolume", name, {
      spec: {
        storageClassName: "own",
        capacity: { storage },
        accessModes: ["ReadWriteOnce"],
        hostPath: { path: "/a" },
      },
    });
  const large = claim({ storageClassName: "own", resources: { requests: { storage: "8Gi" } } });
  const { message } = await firstFinding(
    [volume("big", "8Gi"), claim({ storageClassName: "own" })],
    [volume("small", "1Gi"), { ...large, metadata: { name: "large" } }],
  );
  expect(message).toContain("these volumes of its class are taken: big (8Gi, default/data)");
});

it("blames a pod's labels, not its affinity, if another pod repels it", async () => {
  const term = { topologyKey: "kubernetes.io/hostname", labelSelector: { matchLabels: { app: "shop" } } };
  const affinity = { podAntiAffinity: { requiredDuringSchedulingIgnoredDuringExecution: [term] } };
  const { message, field } = await firstFinding([pod("loner", {}, { affinity })], [deployment()]);
  expect(message).toContain("that rule belongs to the other pods, and matches this pod's labels");
  expect(field).not.toContain("affinity");
});

it("shows that Redis has taken a service link for its port", async () => {
  const server = deployment({ image: "redis", command: ["sh", "-c", "exec redis-server --port $SHOP_PORT"] });
  const { severity, message, log } = await firstFinding([service({ port: 6379 })], [server]);
  expect([severity, message]).toEqual(["error", expect.stringContaining("it is a service link")]);
  expect(log).toContain("argument couldn't be parsed into an integer");
});

it("says only once that a Service selects no pod", async () => {
  const cluster = await start();
  await cluster.apply(service());
  expect((await cluster.why("service/shop")).text.match(/app=shop/g)).toHaveLength(1);
});

it("does not advise deleting a pod that the Recreate strategy replaces", async () => {
  const cluster = await start({ kubernetesVersion: "1.38" });
  for (const image of ["nginx:1.27", "nginx:no-such-tag"]) {
    const template = { metadata: { labels: { app: "db" } }, spec: { containers: [{ name: "a", image }] } };
    await cluster.apply([statefulSet({ updateStrategy: { type: "Recreate" }, template })]);
    await cluster.time?.advance(30_000);
  }
  const { fix } = (await cluster.check({ timeoutMs: 0 })).findings[0];
  expect(fix).toContain("kubectl rollout undo");
  expect(fix).not.toContain("delete");
});

it("does not advise a rollback for a mount that the earlier revision has too", async () => {
  const cluster = await start();
  const volumes = [{ name: "data", persistentVolumeClaim: { claimName: claim().metadata.name } }];
  const postgres = {
    image: "postgres:17",
    env: [{ name: "POSTGRES_PASSWORD", value: "example" }],
    volumeMounts: [{ name: "data", mountPath: "/var/lib/postgresql" }],
  };
  for (const port of [5432, 1]) {
    await cluster.apply([claim(), deployment({ ...postgres, readinessProbe: { tcpSocket: { port } } }, { volumes })]);
    await cluster.time?.advance(30_000);
  }
  const { findings } = await cluster.check({ timeoutMs: 0 });
  const fix = findings.find(({ code }) => code === "DataNotOnClaim")?.fix;
  expect(fix).toContain("with subPath: data");
  expect(fix).not.toContain("roll back");
});

it("leads with the failure of the current template, not with one that was already corrected", async () => {
  const labels = { "pod-security.kubernetes.io/enforce": "baseline" };
  const { message } = await firstFinding(
    [{ apiVersion: "v1", kind: "Namespace", metadata: { name: "default", labels } }],
    [deployment({ securityContext: { privileged: true } })],
    [deployment({}, { hostPID: true })],
  );
  expect(message).toContain("hostPID");
});

it("does not advise advancing the clock where time cannot help", async () => {
  const cluster = await start();
  await cluster.apply([
    { ...pod("held"), metadata: { name: "held", finalizers: ["example.com/keep"] } },
    claim({ storageClassName: "missing" }),
  ]);
  await cluster.delete("pod/held", { wait: false });
  await cluster.time?.advance(60_000);
  const explanations = await Promise.all(["pod/held", "pvc/data"].map((name) => cluster.why(name)));
  expect(explanations.filter(({ clockHint }) => clockHint).map(({ text }) => text)).toEqual([]);
});

it("says that a pass came before the requested uptime", async () => {
  const cluster = await start();
  await cluster.apply(pod("app", script("sleep 180; exit 1")));
  const { passed, text } = await cluster.check({ minUptimeMs: 300_000 });
  expect([passed, text]).toEqual([true, expect.stringMatching(/pod.app: .* run for less than 5m0s.*\[Assumed\]/)]);
  expect((await cluster.check({ minUptimeMs: 30_000 })).findings).toEqual([]);
});
