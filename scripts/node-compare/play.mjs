// Runs the steps of scenarios on a cluster, and returns what it observed without interpreting it.
import { randomBytes } from "node:crypto";
import { setTimeout as sleep } from "node:timers/promises";
import { container, create, podSpec } from "./parts.mjs";
import { containerStatuses, facts, latestPods } from "./status.mjs";

const POLL_MS = 250;
const SLOW_POLL_MS = 3000;
/** Events are sent apart from statuses, and can arrive after the pod is gone. */
const LAST_EVENTS_MS = 3000;
const VOLUMES = "/api/v1/persistentvolumes";
const VOLUME_SIZE = { storage: "1Mi" };

/** Creates a namespace. `failure` rejects if one of its watches breaks. */
export async function openNamespace(api) {
  const name = `compare-${randomBytes(3).toString("hex")}`;
  const path = (kind, object) => {
    const group = kind === "StatefulSet" ? "/apis/apps/v1" : "/api/v1";
    return `${group}/namespaces/${name}/${kind.toLowerCase()}s${object ? `/${object}` : ""}`;
  };
  await api.call("POST", "/api/v1/namespaces", { apiVersion: "v1", kind: "Namespace", metadata: { name } });
  while ((await api.send("GET", path("ServiceAccount", "default"))).code === 404) await sleep(POLL_MS);

  const runs = new Map();
  const runOf = (objectName) => runs.get(objectName.match(/^s\d+-\d+/)?.[0]);
  const versionOf = async (kind) => (await api.call("GET", path(kind))).metadata.resourceVersion;
  const [podVersion, eventVersion] = await Promise.all([versionOf("Pod"), versionOf("Event")]);
  const failure = Promise.race([
    api.watch(path("Pod"), podVersion, (type, pod) => runOf(pod.metadata.name)?.onPod(type, pod)),
    api.watch(path("Event"), eventVersion, (_, event) => runOf(event.involvedObject.name ?? "")?.onEvent(event)),
  ]);

  async function play(scenario, timeoutSeconds) {
    const run = new Run(api, { name, path }, timeoutSeconds);
    runs.set(scenario.id, run);
    try {
      return await run.play(scenario.steps);
    } finally {
      runs.delete(scenario.id);
      await run.cleanUp();
    }
  }

  return { play, failure, close: () => api.send("DELETE", `/api/v1/namespaces/${name}`) };
}

class Run {
  history = [];
  events = new Map();
  checkpoints = [];
  created = [];
  startedScripts = new Set();
  start = Date.now();

  constructor(api, namespace, timeoutSeconds) {
    this.api = api;
    this.namespace = namespace.name;
    this.path = namespace.path;
    this.timeoutMs = timeoutSeconds * 1000;
  }

  now() {
    return Date.now() - this.start;
  }

  onPod(type, { metadata, status }) {
    this.history.push({ at: this.now(), type, name: metadata.name, deleting: !!metadata.deletionTimestamp, status });
  }

  onEvent({ metadata, involvedObject, type, reason, message, count }) {
    const { kind, name, fieldPath } = involvedObject;
    const at = this.events.get(metadata.name)?.at ?? this.now();
    this.events.set(metadata.name, { at, kind, name, fieldPath, type, reason, message, count });
  }

  async play(steps) {
    const stepTimes = [];
    let timedOut;
    for (const [index, step] of steps.entries()) {
      stepTimes.push(this.now());
      const succeeded = (await this[step.do](step)) !== false;
      if (step.label || !succeeded) await this.checkpoint(step.label ?? `step ${index}`, step.logs || !succeeded);
      if (!succeeded) {
        timedOut = index;
        break;
      }
    }
    await sleep(LAST_EVENTS_MS);
    const { namespace, history, checkpoints } = this;
    return { namespace, ms: this.now(), timedOut, stepTimes, checkpoints, history, events: [...this.events.values()] };
  }

  async checkpoint(label, withLogs) {
    const checkpoint = { label, at: this.now(), historyLength: this.history.length, logs: [] };
    this.checkpoints.push(checkpoint);
    if (!withLogs) return;
    for (const { type, name: pod, status } of latestPods(this.history).values()) {
      if (type === "DELETED") continue;
      for (const { name: container, state, restartCount } of containerStatuses(status)) {
        // The kubelet keeps only one dead instance of a container.
        for (const previous of state?.running && restartCount > 0 ? [false, true] : [false]) {
          checkpoint.logs.push({ pod, container, previous, ...(await this.readLog(pod, container, previous)) });
        }
      }
    }
  }

  readLog(pod, container, previous = false) {
    return this.api.send("GET", `${this.path("Pod", pod)}/log?container=${container}&previous=${previous}`);
  }

  async poll(intervalMs, isDone) {
    while (!(await isDone())) {
      if (this.now() > this.timeoutMs) return false;
      await sleep(intervalMs);
    }
    return true;
  }

  /** On a slow node, a container can be running for many seconds before its script gets to the first line. */
  async haveScriptsStarted(pod) {
    const { type, status } = latestPods(this.history).get(pod);
    for (const { name, state, containerID } of type === "DELETED" ? [] : containerStatuses(status)) {
      if (!state?.running || this.startedScripts.has(containerID)) continue;
      if (!/^start \d/m.test((await this.readLog(pod, name)).text)) return false;
      this.startedScripts.add(containerID);
    }
    return true;
  }

  async cleanUp() {
    for (const path of this.created.reverse()) await this.api.send("DELETE", path);
  }

  /** Has a pod create a folder on some node, and reserves that folder for the claim. */
  async addLocalVolume(claim) {
    const name = `${this.namespace}-${claim}`;
    const path = `/mnt/${name}`;
    const pod = podSpec({
      restartPolicy: "Never",
      containers: [container("main", "exit 0", { volumeMounts: [{ name: "folder", mountPath: "/folder" }] })],
      volumes: [{ name: "folder", hostPath: { path, type: "DirectoryOrCreate" } }],
    });
    await this.create(create("Pod", name, { spec: pod }));
    const readPod = () => this.api.call("GET", this.path("Pod", name));
    await this.poll(SLOW_POLL_MS, async () => (await readPod()).status.phase === "Succeeded");
    const node = { key: "kubernetes.io/hostname", operator: "In", values: [(await readPod()).spec.nodeName] };
    const spec = {
      capacity: VOLUME_SIZE,
      accessModes: ["ReadWriteOnce"],
      claimRef: { namespace: this.namespace, name: claim },
      local: { path },
      nodeAffinity: { required: { nodeSelectorTerms: [{ matchExpressions: [node] }] } },
    };
    this.created.push(`${VOLUMES}/${name}`);
    return this.api.call("POST", VOLUMES, create("PersistentVolume", name, { spec }).object);
  }

  // Each of the remaining methods is a kind of step. Those that wait return false after the timeout.

  async create({ object }) {
    await this.api.call("POST", this.path(object.kind), object);
    this.created.push(this.path(object.kind, object.metadata.name));
  }

  /** Claims a `local` volume, because not all other types support fsGroup. */
  async claim({ name }) {
    const { items } = await this.api.call("GET", VOLUMES);
    const free = items.find(({ spec, status }) => spec.local && !spec.claimRef && status.phase === "Available");
    const volume = free ?? (await this.addLocalVolume(name));
    const storageClassName = volume.spec.storageClassName ?? "";
    const spec = { storageClassName, accessModes: ["ReadWriteOnce"], resources: { requests: VOLUME_SIZE } };
    await this.create({ object: { apiVersion: "v1", kind: "PersistentVolumeClaim", metadata: { name }, spec } });
  }

  async patch({ kind, name, patch }) {
    await this.api.call("PATCH", this.path(kind, name), patch);
  }

  async delete({ pod, gracePeriodSeconds }) {
    await this.api.call("DELETE", this.path("Pod", pod), { gracePeriodSeconds });
  }

  async evict({ pod }) {
    const eviction = { apiVersion: "policy/v1", kind: "Eviction", metadata: { name: pod } };
    await this.api.call("POST", `${this.path("Pod", pod)}/eviction`, eviction);
  }

  /**
   * Waits until the pod has the facts of `until`, then until its running containers have installed their traps, and then
   * until no pod has changed for `quiet` seconds.
   */
  async wait({ pod, until, quiet = 0 }) {
    const hasFacts = () => {
      const events = [...this.events.values()].filter((event) => event.name === pod);
      const actual = facts(latestPods(this.history).get(pod), events);
      return Object.entries(until).every(([key, value]) => actual[key] === value);
    };
    if (!(await this.poll(POLL_MS, hasFacts))) return false;
    if (!(await this.poll(SLOW_POLL_MS, () => this.haveScriptsStarted(pod)))) return false;
    const since = this.now();
    return this.poll(POLL_MS, () => this.now() - Math.max(since, this.history.at(-1).at) >= quiet * 1000);
  }

  waitForLog({ pod, container, line }) {
    return this.poll(SLOW_POLL_MS, async () => (await this.readLog(pod, container)).text.split("\n").includes(line));
  }
}
