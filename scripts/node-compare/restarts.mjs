// Scenarios about restart policies, restart rules, init containers, sidecars and image changes.
import { afterGate, afterStartOf, container, IDLE, inRun, MISSING_IMAGE, running, sidecar } from "./parts.mjs";

export const podPolicy = (random) => random.pick("Always", "OnFailure", "Never");
export const restartsAfter = (policy, code) => policy === "Always" || (policy === "OnFailure" && code !== 0);
const exitWith = (codes) => codes.map((code, index) => inRun(index + 1, `quit ${code}`));
const rule = (action, operator, values) => ({ action, exitCodes: { operator, values } });

/** A container's own policy and rules, and the number of restarts to wait for if its runs exit with `codes`. */
function restartPlan(random, { inherited, own, codes }) {
  const restartPolicy = random.maybe(55, random.pick(...own));
  const restart = restartPolicy && random.maybe(60, rule("Restart", random.pick("In", "NotIn"), [random.pick(1, 42)]));
  const matches = (code) =>
    restart && restart.exitCodes.values.includes(code) === (restart.exitCodes.operator === "In");
  const last = codes.findIndex((code) => !matches(code) && !restartsAfter(restartPolicy ?? inherited, code));
  return {
    fields: { restartPolicy, restartPolicyRules: restart && [restart] },
    restarts: last < 0 ? codes.length : last,
    finalCode: codes[last],
  };
}

export function restart(random, pod) {
  const restartPolicy = podPolicy(random);
  const codes = Array.from({ length: random.pick(1, 1, 1, 2, 2, 3) }, () => random.pick(0, 1, 42, 42));
  const plan = restartPlan(random, { inherited: restartPolicy, own: ["Never", "Never", "OnFailure", "Always"], codes });
  const peer = random.maybe(30, container("peer", IDLE, { journal: "peer" }));
  const main = container("main", [exitWith(codes), IDLE], plan.fields);
  const stops = plan.finalCode !== undefined;
  const settled = { ...running("main", plan.restarts), ...(stops && { "main.state": "terminated" }) };
  return [
    pod.create({ restartPolicy, containers: [main, peer] }),
    stops && !peer
      ? pod.checkEnded()
      : [pod.check("settled", { ...settled, ...(peer && running("peer")) }), pod.end(random)],
  ];
}

export function initRestart(random, pod) {
  const restartPolicy = podPolicy(random);
  const codes = random.pick([1], [42], [42], [42, 1]);
  const plan = restartPlan(random, { inherited: restartPolicy, own: ["Never", "OnFailure"], codes });
  // A rule that matches exit code 0 would restart the container forever.
  for (const { exitCodes } of plan.fields.restartPolicyRules ?? []) {
    if (exitCodes.operator === "NotIn") exitCodes.values.push(0);
  }
  const initContainers = [
    random.maybe(20, container("first", "quit 0")),
    container("init", [exitWith(codes), "quit 0"], plan.fields),
  ];
  const stopped = { "init.state": "terminated", "init.restarts": plan.restarts };
  return [
    pod.create({ restartPolicy, initContainers, containers: [container("main", IDLE)] }),
    plan.finalCode === undefined ? pod.check("initialized", running("main")) : pod.check("failed", stopped, 15),
    pod.delete(),
  ];
}

export function restartAll(random, pod) {
  const restartPolicyRules = [rule("RestartAllContainers", "In", [42])];
  const trigger = [inRun(1, afterGate("exit"), "quit 42"), IDLE];
  // The other containers are killed without a grace period, so whether a trap runs is a race.
  const bystander = { onTerm: null, journal: "bystander" };
  const triggerMain = container("main", trigger, { restartPolicy: "Never", restartPolicyRules });
  const spec = random.pick(
    { containers: [triggerMain] },
    { initContainers: [container("init", "quit 0")], containers: [triggerMain] },
    { containers: [triggerMain, container("peer", IDLE, bystander)] },
    {
      initContainers: [sidecar("side", trigger, { restartPolicyRules, onTerm: null })],
      containers: [container("main", IDLE, bystander)],
    },
  );
  const ignoresTerm = JSON.stringify(spec).includes("bystander");
  const all = (restarts) =>
    Object.assign({ Ready: true }, ...spec.containers.map(({ name }) => running(name, restarts)));
  return [
    pod.create({ restartPolicy: podPolicy(random), terminationGracePeriodSeconds: ignoresTerm ? 2 : 60, ...spec }),
    pod.wait(all(0), 2),
    pod.open("exit"),
    pod.check("restarted", all(1)),
    pod.delete(),
  ];
}

/** The sidecar is stopped because the main container finishes, or because a later init container fails. */
export function sidecarOutlives(random, pod) {
  const initFails = random.chance(30);
  const restartPolicy = initFails ? "Never" : random.pick("Never", "OnFailure");
  const code = restartPolicy === "Never" ? random.pick(0, 3) : 0;
  const ignoresTerm = random.chance(25);
  const side = sidecar("side", IDLE, { onTerm: ignoresTerm ? null : `note term; quit ${random.pick(0, 5)}` });
  const first = afterStartOf("side");
  return [
    pod.create({
      restartPolicy,
      terminationGracePeriodSeconds: ignoresTerm ? 3 : undefined,
      initContainers: [side, initFails && container("init", "quit 4", { first })],
      containers: [container("main", `quit ${code}`, { first })],
    }),
    pod.checkEnded(),
  ];
}

export function sidecarExits(random, pod) {
  const side = sidecar("side", [inRun(1, afterGate("exit"), `quit ${random.pick(0, 1)}`), IDLE]);
  const main = container("main", IDLE, { first: afterStartOf("side") });
  return [
    pod.create({ restartPolicy: podPolicy(random), initContainers: [side], containers: [main] }),
    pod.wait(running("main"), 2),
    pod.open("exit"),
    pod.check("restarted", { ...running("side", 1), Ready: true }),
    pod.end(random),
  ];
}

export function imageChange(random, pod) {
  const target = random.pick("main", "main", "main", "side", "init");
  const image = random.pick("nginx:1.27", "redis:7", MISSING_IMAGE);
  const list = target === "main" ? "containers" : "initContainers";
  const initContainers = [target === "side" && sidecar("side", IDLE), target === "init" && container("init", "quit 0")];
  const main = container("main", IDLE, {
    first: target === "side" && afterStartOf("side"),
    onTerm: `note term; quit ${random.pick(0, 7)}`,
  });
  const restartPolicy = image === MISSING_IMAGE ? "Always" : podPolicy(random);
  const changed = pod.check("changed", { ...running(target, 1), Ready: true });
  const unpullable = [
    pod.check("unpullable", { [`${target}.state`]: "waiting", "event.Failed": true }),
    random.chance(50) && [pod.setImage(list, target, "redis:7"), changed],
  ];
  return [
    pod.create({ restartPolicy, initContainers, containers: [main] }),
    pod.wait({ Ready: true }, 2),
    pod.setImage(list, target, image),
    target === "init" ? pod.check("unchanged", {}, 15) : image === MISSING_IMAGE ? unpullable : changed,
    pod.delete(),
  ];
}
