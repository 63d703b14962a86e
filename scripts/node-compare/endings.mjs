// Scenarios about hooks, and about the ways in which a pod ends.
import { afterStartOf, container, hook, hookNote, IDLE, MISSING_IMAGE, running, sidecar, waitUntil } from "./parts.mjs";
import { cgi, serve } from "./probes.mjs";
import { podPolicy, restartsAfter } from "./restarts.mjs";

/** A slow postStart hook holds back the next container. */
export function slowPostStart(random, pod) {
  const name = random.pick("first", "side");
  const postStart = hook(afterStartOf(name), "sleep 8", hookNote("postStart done"));
  const main = container("main", ["cat /pod/journal", IDLE], { onTerm: name === "first" ? "exit 0" : undefined });
  const spec =
    name === "side"
      ? { initContainers: [sidecar(name, IDLE, { lifecycle: { postStart } })], containers: [main] }
      : { containers: [container(name, IDLE, { lifecycle: { postStart }, onTerm: "exit 0" }), main] };
  return [pod.create(spec), pod.check("started", { Ready: true }), pod.end(random)];
}

export function failingPostStart(random, pod) {
  const restartPolicy = podPolicy(random);
  const code = restartPolicy === "OnFailure" ? 6 : random.pick(0, 6);
  const postStart = hook(
    "[ -e /pod/failed ] && exit 0",
    afterStartOf("main"),
    "echo > /pod/failed",
    hookNote("postStart fails"),
    random.maybe(50, "echo broken"),
    "exit 1",
  );
  const lifecycle = { postStart, preStop: random.maybe(40, hook(hookNote("preStop"))) };
  const main = container("main", IDLE, { lifecycle, onTerm: `note term; quit ${code}` });
  return [
    pod.create({ restartPolicy, containers: [main] }),
    restartsAfter(restartPolicy, code) ? [pod.check("restarted", running("main", 1)), pod.delete()] : pod.checkEnded(),
  ];
}

export function preStop(random, pod) {
  const handler = random.pick(
    hook(hookNote("preStop"), "sleep 5", hookNote("preStop done")),
    hook(hookNote("preStop fails"), "exit 1"),
    { exec: { command: ["/no/such/hook"] } },
    { httpGet: { port: 8080, path: "/cgi-bin/run" } },
    { httpGet: { port: 8081 } },
    { sleep: { seconds: 3 } },
  );
  const server = [cgi(hookNote("preStop request")), serve()];
  const main = container("main", [handler.httpGet && server, "note up", IDLE], {
    lifecycle: { preStop: handler },
    onTerm: `note term; quit ${random.pick(0, 0, 8)}`,
  });
  return [
    pod.create({ restartPolicy: podPolicy(random), containers: [main] }),
    pod.wait(running("main")),
    pod.waitForLog("main", "up"),
    pod.wait({ Ready: true }, 2),
    pod.end(random),
  ];
}

/** Sidecars get SIGTERM last and in reverse order, but their preStop hooks start at once. */
export function terminationOrder(random, pod) {
  const hasHook = random.chance(40);
  const slowly = (code) => `note term; sleep 3; note done; quit ${code}`;
  const outer = sidecar("outer", IDLE, {
    onTerm: `note term; quit ${random.pick(0, 2)}`,
    lifecycle: hasHook ? { preStop: hook("echo > /pod/hook") } : undefined,
  });
  const inner = random.maybe(45, sidecar("inner", IDLE, { first: afterStartOf("outer"), onTerm: slowly(0) }));
  const main = container("main", IDLE, {
    first: afterStartOf(inner ? "inner" : "outer"),
    onTerm: `${hasHook ? `${waitUntil("[ -e /pod/hook ]")}; ` : ""}${slowly(random.pick(0, 0, 3))}`,
  });
  return [
    pod.create({ restartPolicy: podPolicy(random), initContainers: [outer, inner], containers: [main] }),
    pod.check("running", { Ready: true }),
    pod.end(random),
  ];
}

/** The grace period runs out, because a container ignores SIGTERM or its hook never returns. */
export function graceExpires(random, pod) {
  const lifecycle = random.maybe(35, { preStop: hook("sleep 3600") });
  const main = container("main", IDLE, { onTerm: null, lifecycle });
  const other = { onTerm: null, journal: "other" };
  const isOverridden = !lifecycle && random.chance(40);
  return [
    pod.create({
      restartPolicy: podPolicy(random),
      terminationGracePeriodSeconds: isOverridden ? 3600 : lifecycle ? 15 : 3,
      initContainers: [random.maybe(30, sidecar("side", IDLE, other))],
      containers: [main],
    }),
    pod.wait({ Ready: true }, 2),
    isOverridden ? pod.delete(2) : pod.end(random),
  ];
}

/** The pod ends before its main container has started. */
export function earlyEnd(random, pod) {
  const main = (fields) => [container("main", IDLE, fields)];
  const init = container("init", IDLE, { onTerm: `note term; quit ${random.pick(0, 1)}` });
  const failed = { "event.Failed": true, PodReadyToStartContainers: true };
  const misconfigured = { ...failed, "main.reason": "CreateContainerConfigError" };
  const [spec, stuck] = random.pick(
    [{ initContainers: [init], containers: main() }, running("init")],
    [{ initContainers: [init], containers: main() }, running("init")],
    [
      { initContainers: [sidecar("side", IDLE, { journal: "side" }), init], containers: main() },
      { ...running("side"), ...running("init") },
    ],
    [{ containers: main({ image: MISSING_IMAGE }) }, { ...failed, "main.pullFailed": true }],
    [
      { initContainers: [{ ...init, image: MISSING_IMAGE }], containers: main() },
      { ...failed, "init.pullFailed": true },
    ],
    [{ containers: main({ envFrom: [{ secretRef: { name: "absent" } }] }) }, misconfigured],
    [{ containers: main({ securityContext: { runAsNonRoot: true } }) }, misconfigured],
  );
  return [pod.create({ restartPolicy: podPolicy(random), ...spec }), pod.check("stuck", stuck), pod.end(random)];
}

function endInBackOff(random, pod) {
  return [
    pod.create({ restartPolicy: random.pick("Always", "OnFailure"), containers: [container("main", "quit 1")] }),
    pod.wait({ "main.restarts": 3 }, 4),
    // The kubelet reports the back-off only at its next sync, which any change of the pod triggers.
    pod.open("sync"),
    pod.check("backing off", { "main.reason": "CrashLoopBackOff" }, 2),
    pod.end(random),
  ];
}

function deleteInPostStart(random, pod) {
  const postStart = hook(afterStartOf("main"), "sleep 30", hookNote("postStart done"));
  return [
    pod.create({
      restartPolicy: podPolicy(random),
      containers: [container("main", IDLE, { lifecycle: { postStart } })],
    }),
    pod.wait({ "event.Started": true }, 8),
    pod.delete(),
  ];
}

function outliveSignal(random, pod) {
  const main = container("main", IDLE, { onTerm: "note term" });
  return [
    pod.create({ restartPolicy: podPolicy(random), terminationGracePeriodSeconds: 45, containers: [main] }),
    pod.wait({ Ready: true }),
    { do: random.pick("delete", "evict"), pod: pod.name, ends: true },
    pod.waitForLog("main", "term"),
    pod.check("terminating", {}),
    { ...pod.wait({ gone: true }), label: "gone" },
  ];
}

/** The pod is told to end during a back-off or a hook, or keeps running after SIGTERM. */
export function interruption(random, pod) {
  return random.pick(endInBackOff, deleteInPostStart, outliveSignal)(random, pod);
}
