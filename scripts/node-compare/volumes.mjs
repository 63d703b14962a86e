// Scenarios about ConfigMaps, claims and StatefulSets.
import { afterGate, container, create, IDLE, inRun, podSpec, running, stepsFor, waitUntil } from "./parts.mjs";
import { serve } from "./probes.mjs";

/** An update reaches a volume at once, but a subPath and a variable only with a restart. */
export function configMapUpdate(random, pod) {
  const { name } = pod;
  const restarts = random.chance(50);
  const report = 'echo "volume $(cat /config/a), subPath $(cat /single), variable $A, keys" $(ls /config)';
  const updated = [waitUntil("grep -q new /config/a"), "sleep 2", report, restarts && "quit 1"];
  const main = container("main", [report, inRun(1, updated), "note done", IDLE], {
    env: [{ name: "A", valueFrom: { configMapKeyRef: { name, key: "a" } } }],
    volumeMounts: [
      { name: "config", mountPath: "/config" },
      { name: "config", mountPath: "/single", subPath: "a" },
    ],
  });
  const items = random.maybe(25, [{ key: "a", path: "a" }]);
  const data = { a: "new", ...random.pick({}, { b: null }, { c: "added" }) };
  return [
    create("ConfigMap", name, { data: { a: "old", b: "old" } }),
    pod.create({ containers: [main], volumes: [{ name: "config", configMap: { name, items } }] }),
    pod.wait({ Ready: true }, 4),
    { do: "patch", kind: "ConfigMap", name, patch: { data } },
    // Any change of the pod refreshes its volumes, which saves waiting for the periodic sync.
    pod.wait({}, 3),
    pod.open("refresh"),
    pod.waitForLog("main", "done"),
    pod.check("updated", { ...running("main", restarts ? 1 : 0), Ready: true }),
    pod.delete(),
  ];
}

/** The pod waits for a ConfigMap that is created later, or never. */
export function lateConfigMap(random, pod) {
  const { name } = pod;
  const asVolume = random.chance(50);
  const main = asVolume
    ? container("main", ["cat /config/A", IDLE], { volumeMounts: [{ name: "config", mountPath: "/config" }] })
    : container("main", ["echo $A", IDLE], { envFrom: [{ configMapRef: { name } }] });
  const stuck = asVolume
    ? { "event.FailedMount": true, "main.state": "waiting" }
    : { "main.reason": "CreateContainerConfigError" };
  return [
    pod.create({ containers: [main], volumes: [asVolume && { name: "config", configMap: { name } }] }),
    pod.check("stuck", stuck),
    random.chance(70) && [create("ConfigMap", name, { data: { A: "late\n" } }), pod.check("started", { Ready: true })],
    pod.delete(),
  ];
}

/** One pod writes to a claim. Its restarted container, or a second pod, then reports owners and modes. */
export function claim(random, pod) {
  const { name } = pod;
  const report = "stat -c '%n %a %u %g' /data /data/dir /data/dir/file";
  const write = ["mkdir /data/dir", "echo x > /data/dir/file", "chmod 600 /data/dir/file", "chgrp 7 /data/dir/file"];
  const spec = (script, { readOnly, fsGroup, restartPolicy = "Never" }) => ({
    restartPolicy,
    securityContext: { fsGroup, fsGroupChangePolicy: random.pick(undefined, "Always", "OnRootMismatch") },
    containers: [container("main", script, { volumeMounts: [{ name: "data", mountPath: "/data" }] })],
    volumes: [{ name: "data", persistentVolumeClaim: { claimName: name, readOnly } }],
  });
  if (random.chance(35)) {
    const script = [inRun(1, write, report, "quit 1"), report, "quit 0"];
    return [
      { do: "claim", name },
      pod.create(spec(script, { fsGroup: 2000, restartPolicy: "OnFailure" })),
      pod.checkEnded(),
    ];
  }
  const reader = stepsFor(`${name}-reader`);
  const mount = { fsGroup: random.pick(2000, 2000, 3000, undefined), readOnly: random.maybe(25, true) };
  return [
    { do: "claim", name },
    pod.create(spec([write, report, "quit 0"], { fsGroup: 2000 })),
    // The quiet time lets the kubelet unmount the volume.
    pod.check("written", { ended: true }, 8),
    pod.delete(),
    reader.create(spec([report, "touch /data/new 2> /dev/null; echo $?", "quit 0"], mount)),
    reader.checkEnded(),
  ];
}

/** The first of two pods starts its server late. Each pod then fetches the other's name through DNS. */
export function statefulSet(random, { name }) {
  const [first, second] = [0, 1].map((ordinal) => stepsFor(`${name}-${ordinal}`));
  const podManagementPolicy = random.pick("OrderedReady", "OrderedReady", "Parallel");
  const publishNotReadyAddresses = random.chance(30);
  const fetch = (host) => `wget -qO- http://${host}.${name}:8080/name`;
  // Only a name that resolves gets as far as a refused connection.
  const resolves = `${fetch(first.name)} 2>&1 | grep -q refused`;
  const script = [
    `hostname > /tmp/name; peer=${first.name}`,
    `if [ $HOSTNAME = ${first.name} ]; then peer=${second.name}`,
    afterGate("serve"),
    publishNotReadyAddresses ? waitUntil(resolves) : `${resolves} && note "resolves too early"`,
    "fi",
    serve(),
    `until ${fetch("$peer")} 2> /dev/null; do sleep 5; done`,
    "note done",
    IDLE,
  ];
  const handler = random.pick({ tcpSocket: { port: 8080 } }, { httpGet: { port: 8080, path: "/name" } });
  const readinessProbe = { ...handler, initialDelaySeconds: 8, periodSeconds: 3, timeoutSeconds: 60 };
  const labels = { app: name };
  const template = {
    metadata: { labels },
    spec: podSpec({ containers: [container("main", script, { readinessProbe })] }),
  };
  const set = { serviceName: name, replicas: 2, podManagementPolicy, selector: { matchLabels: labels }, template };
  const service = { clusterIP: "None", selector: labels, ports: [{ port: 8080 }], publishNotReadyAddresses };
  return [
    create("Service", name, { spec: service }),
    create("StatefulSet", name, { spec: set }, "apps/v1"),
    podManagementPolicy === "Parallel" && second.wait({ Ready: true }),
    first.check("first unready", { ...running("main"), "event.Unhealthy": true }),
    first.open("serve"),
    second.wait({ Ready: true }),
    first.waitForLog("main", "done"),
    second.waitForLog("main", "done"),
    first.check("connected", { Ready: true }, 2),
    { do: "patch", kind: "StatefulSet", name, patch: { spec: { replicas: 0 } }, ends: true },
    second.wait({ gone: true }),
    { ...first.wait({ gone: true }), label: "scaled down" },
  ];
}
