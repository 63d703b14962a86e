// The parts from which scenarios are built: random choices, scripts, containers, pods and steps.
import { createHash } from "node:crypto";

export const IMAGE = "busybox:1.36";
export const MISSING_IMAGE = "nginx:0.0.404";
/** Long enough for any hook or trap on a slow node. Only containers that ignore SIGTERM use it up. */
const GRACE_SECONDS = 150;
const QUIET_SECONDS = 4;

/** Random choices that depend only on a seed. */
export function choices(seed) {
  let draws = 0;
  const draw = (limit) => createHash("sha256").update(`${seed} ${draws++}`).digest().readUInt32BE() % limit;
  const chance = (percent) => draw(100) < percent;
  return {
    chance,
    pick: (...items) => items[draw(items.length)],
    maybe: (percent, value) => (chance(percent) ? value : undefined),
  };
}

const present = (items) => items.flat(Number.POSITIVE_INFINITY).filter(Boolean);
export const sh = (...lines) => ["sh", "-c", present(lines).join("\n")];
export const hook = (...lines) => ({ exec: { command: sh(lines) } });
export const waitUntil = (test) => `until ${test}; do sleep 2; done`;
/** Waits until a container has installed its trap and noted its start. */
export const afterStartOf = (name, run = 1) => waitUntil(`[ -e /pod/${name}.${run} ]`);
/** Waits for the step `open(gate)`. */
export const afterGate = (gate) => waitUntil(`[ -s /gates/${gate} ]`);
export const inRun = (run, ...lines) => [`if [ $run = ${run} ]; then`, lines, "fi"];
export const hookNote = (text) => `echo "${text}" >> /pod/journal`;
export const IDLE = "while true; do sleep 3600 & wait $!; done";

/**
 * A container that runs `script`, in which `$run` counts its starts, `note TEXT` appends to its log and to a journal
 * that the pod shares, and `quit CODE` exits with the journal as the termination message. A container that is not
 * ordered with the others needs a `journal` of its own. With `onTerm: null`, the container ignores SIGTERM.
 */
export function container(name, script, { onTerm = "note term; quit 0", journal = "journal", first, ...fields } = {}) {
  const command = sh(
    `note() { echo "$1"; echo "${name} $1" >> /pod/${journal}; }`,
    `quit() { cat /pod/${journal} > /dev/termination-log; exit $1; }`,
    // The official nginx image stops with SIGQUIT.
    onTerm && `trap '${onTerm}' TERM QUIT`,
    `run=0; [ -e /pod/${name}.runs ] && read run < /pod/${name}.runs; run=$((run + 1)); echo $run > /pod/${name}.runs`,
    first,
    `note "start $run"; echo > /pod/${name}.$run`,
    script,
  );
  const volumeMounts = present([
    { name: "pod", mountPath: "/pod" },
    command[2].includes("/gates/") && { name: "gates", mountPath: "/gates" },
    fields.volumeMounts,
  ]);
  return { name, image: IMAGE, command, ...fields, volumeMounts };
}

export const sidecar = (name, script, options) => container(name, script, { restartPolicy: "Always", ...options });

/** Gates are annotations in a downward API volume, which costs a slow node less than `exec`. */
export function podSpec({ initContainers = [], containers, volumes = [], ...fields }) {
  const gates = new Set(JSON.stringify([initContainers, containers]).match(/(?<=\/gates\/)\w+/g));
  const items = [...gates].map((path) => ({ path, fieldRef: { fieldPath: `metadata.annotations['${path}']` } }));
  return {
    automountServiceAccountToken: false,
    enableServiceLinks: false,
    ...fields,
    terminationGracePeriodSeconds: fields.terminationGracePeriodSeconds ?? GRACE_SECONDS,
    initContainers: present(initContainers),
    containers: present(containers),
    volumes: present([{ name: "pod", emptyDir: {} }, gates.size && { name: "gates", downwardAPI: { items } }, volumes]),
  };
}

export const running = (name, restarts = 0) => ({ [`${name}.state`]: "running", [`${name}.restarts`]: restarts });
export const create = (kind, name, fields, apiVersion = "v1") => ({
  do: "create",
  object: { apiVersion, kind, metadata: { name }, ...fields },
});

/** The steps that concern one pod. Those with a label are checkpoints, at which statuses are compared. */
export function stepsFor(pod) {
  const patch = (patch) => ({ do: "patch", kind: "Pod", name: pod, patch });
  const wait = (until, quiet) => ({ do: "wait", pod, until, quiet });
  const check = (label, until, quiet = QUIET_SECONDS) => ({ ...wait(until, quiet), label, logs: true });
  const gone = { ...wait({ gone: true }), label: `${pod} gone` };
  const endings = {
    delete: (gracePeriodSeconds) => [{ do: "delete", pod, gracePeriodSeconds, ends: true }, gone],
    evict: () => [{ do: "evict", pod, ends: true }, gone],
    deadline: () => [
      { ...patch({ spec: { activeDeadlineSeconds: 1 } }), ends: true },
      check("past deadline", { ended: true, PodReadyToStartContainers: false }, 2 * QUIET_SECONDS),
    ],
  };
  return {
    name: pod,
    wait,
    check,
    ...endings,
    end: (random) => endings[random.pick("delete", "delete", "evict", "deadline")](),
    create: (spec) => create("Pod", pod, { spec: podSpec(spec) }),
    open: (gate) => patch({ metadata: { annotations: { [gate]: "open" } } }),
    setImage: (list, name, image) => patch({ spec: { [list]: [{ name, image }] } }),
    waitForLog: (container, line) => ({ do: "waitForLog", pod, container, line }),
    checkEnded: () => check("ended", { ended: true }),
  };
}

export const flatSteps = present;
