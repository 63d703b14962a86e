// Scenarios about readiness, liveness and startup probes.
import { afterGate, container, hook, hookNote, IDLE, inRun, running, sidecar } from "./parts.mjs";
import { podPolicy, restartsAfter } from "./restarts.mjs";

export const serve = (address = 8080) => `httpd -f -p ${address} -h /tmp & server=$!`;

/** Installs a script that `serve` runs for the path /cgi-bin/run. */
export const cgi = (command) => [
  "mkdir /tmp/cgi-bin",
  `printf '#!/bin/sh\\n${command}\\necho\\n' > /tmp/cgi-bin/run`,
  "chmod +x /tmp/cgi-bin/run",
];

/** A probe, the container's fields that it needs, and the commands that prepare it, make it pass and make it fail. */
function probeTarget(random) {
  const port = random.pick(8080, 8080, "web");
  const file = { pass: "echo ok > /tmp/ok", fail: "rm /tmp/ok" };
  const server = { prepare: file.pass, pass: serve(), fail: "kill $server" };
  const httpGet = { port, path: "/ok" };
  const { handler, ...commands } = random.pick(
    { ...file, handler: { exec: { command: ["cat", random.pick("/tmp/ok", "$(FILE)")] } } },
    { ...file, handler: hook('[ -e "$(FILE)" ] || { echo "no $FILE"; exit 2; }') },
    { ...file, prepare: serve(), handler: { httpGet } },
    { ...server, handler: { httpGet } },
    { ...server, handler: { tcpSocket: { port } } },
    { ...server, handler: { tcpSocket: { port } } },
  );
  const periodSeconds = handler.exec ? 10 : random.pick(1, 3, 5);
  return {
    ...commands,
    // The delay lets the script get past its first commands.
    probe: { ...handler, periodSeconds, timeoutSeconds: 60, initialDelaySeconds: 8, failureThreshold: 1 },
    fields: { env: [{ name: "FILE", value: "/tmp/ok" }], ports: [{ name: "web", containerPort: 8080 }] },
  };
}

export function readiness(random, pod) {
  const { prepare, pass, fail, probe, fields } = probeTarget(random);
  const relapses = random.chance(50);
  const script = [prepare, afterGate("pass"), pass, relapses && [afterGate("fail"), fail], IDLE];
  const thresholds = probe.exec ? {} : { failureThreshold: random.pick(1, 3), successThreshold: random.pick(1, 2) };
  const options = { ...fields, readinessProbe: { ...probe, ...thresholds } };
  const spec = random.chance(25)
    ? { initContainers: [sidecar("side", script, options)], containers: [container("main", IDLE, { journal: "main" })] }
    : { containers: [container("main", script, options)] };
  return [
    pod.create(spec),
    pod.check("unready", { ...running("main"), "event.Unhealthy": true }),
    pod.open("pass"),
    pod.check("ready", { Ready: true }, 2),
    relapses && [pod.open("fail"), pod.check("unready again", { Ready: false }, 2)],
    pod.end(random),
  ];
}

/** The server listens on one address, or on another port than the probe's. */
export function probeAddress(random, pod) {
  const loopback = "127.0.0.1:8080";
  const [address, handler, passes] = random.pick(
    [loopback, { tcpSocket: { port: 8080 } }, false],
    [loopback, { httpGet: { port: 8080, path: "/ok" } }, false],
    [loopback, { exec: { command: ["wget", "-qO-", "http://127.0.0.1:8080/ok"] } }, true],
    ["$IP:8080", { httpGet: { port: 8080, path: "/ok" } }, true],
    ["8080", { tcpSocket: { port: 8081 } }, false],
  );
  const main = container("main", ["echo ok > /tmp/ok", serve(address), IDLE], {
    env: [{ name: "IP", valueFrom: { fieldRef: { fieldPath: "status.podIP" } } }],
    readinessProbe: { ...handler, initialDelaySeconds: 8, periodSeconds: 10, timeoutSeconds: 60 },
  });
  return [
    pod.create({ containers: [main] }),
    pod.check("probed", passes ? { Ready: true } : { ...running("main"), "event.Unhealthy": true }),
    pod.delete(),
  ];
}

/** The probe gets its answer slowly, but in time, or only after its timeout. */
export function slowAnswer(random, pod) {
  const isInTime = random.chance(30);
  const seconds = isInTime ? "3" : "60";
  const handler = random.pick(
    { exec: { command: ["sleep", seconds] } },
    { httpGet: { port: 8080, path: "/cgi-bin/run" } },
  );
  const main = container("main", [handler.httpGet && [cgi(`sleep ${seconds}`), serve()], IDLE], {
    readinessProbe: { ...handler, initialDelaySeconds: 8, periodSeconds: 15, timeoutSeconds: isInTime ? 60 : 10 },
  });
  return [
    pod.create({ containers: [main] }),
    pod.check("probed", isInTime ? { Ready: true } : { ...running("main"), "event.Unhealthy": true }),
    pod.delete(),
  ];
}

/** A liveness or startup probe kills the first run of a container. */
export function probeKills(random, pod) {
  const { prepare, pass, fail, probe, fields } = probeTarget(random);
  const isLiveness = random.chance(65);
  const restartPolicy = podPolicy(random);
  const code = random.pick(0, 0, 9, 137);
  const ignoresTerm = code === 137;
  const firstRun = isLiveness ? [pass, afterGate("fail"), fail, IDLE] : IDLE;
  const main = container("main", [prepare, inRun(1, firstRun), pass, IDLE], {
    ...fields,
    onTerm: ignoresTerm ? null : `note term; quit ${code}`,
    lifecycle: random.maybe(ignoresTerm ? 0 : 35, { preStop: hook(hookNote("preStop")) }),
    [isLiveness ? "livenessProbe" : "startupProbe"]: {
      ...probe,
      failureThreshold: probe.exec ? 1 : random.pick(1, 3),
      terminationGracePeriodSeconds: ignoresTerm ? 2 : undefined,
    },
  });
  // Whether OnFailure restarts a container that a probe stopped with exit code 0 is left to the cluster.
  const outcome = restartsAfter(restartPolicy, code)
    ? pod.check("restarted", { ...running("main", 1), Ready: true })
    : restartPolicy === "Never"
      ? pod.checkEnded()
      : pod.check("killed", { "event.Killing": true }, 30);
  return [
    pod.create({ restartPolicy, containers: [main] }),
    isLiveness && [pod.wait({ Ready: true }), pod.open("fail")],
    outcome,
    pod.delete(ignoresTerm ? 2 : undefined),
  ];
}

/** A startup probe holds back the other probes, and in a sidecar the next container. */
export function slowStartup(random, pod) {
  const { prepare, pass, probe, fields } = probeTarget(random);
  const script = [prepare, afterGate("pass"), "note passing", pass, IDLE];
  const options = { ...fields, startupProbe: { ...probe, failureThreshold: 1000 } };
  if (random.chance(60)) options[random.pick("livenessProbe", "readinessProbe")] = probe;
  const name = random.pick("main", "side");
  const spec =
    name === "side"
      ? { initContainers: [sidecar(name, script, options)], containers: [container("main", IDLE)] }
      : { containers: [container(name, script, options)] };
  return [
    pod.create({ restartPolicy: podPolicy(random), ...spec }),
    pod.check("starting", { ...running(name), "event.Unhealthy": true }),
    random.chance(80) && [pod.open("pass"), pod.check("started", { Ready: true })],
    pod.end(random),
  ];
}
