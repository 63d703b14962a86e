/** A user who breaks a release in many ways, and then does literally what mockube says. This shares no code with it. */
import { expect } from "vitest";
import type { Cluster } from "../../../cluster/index.js";
import type { Json } from "../../support/http.js";
import { commandsOf, IN_NAMESPACE, shell, stepsOf } from "../advice/follow.js";
import { claim, deployment, job, type Manifest, statefulSet } from "../support.js";
import { CLAIMS, changeWorkload, generateWorkload, IMAGE, type Pick } from "./changes.js";
import { edited, Release, withMetadata } from "./support.js";

const { namespace } = IN_NAMESPACE;
const SLEEPER = { image: IMAGE, command: ["sleep", "99999"], volumeMounts: [{ name: "data", mountPath: "/data" }] };
const QUICK = { terminationGracePeriodSeconds: 1 };
const using = (claimName: string) => ({ ...QUICK, volumes: [{ name: "data", persistentVolumeClaim: { claimName } }] });

const named = (workload: Manifest, name: string): Manifest =>
  edited(workload, ({ metadata, spec }) => {
    metadata.name = name;
    spec.selector.matchLabels = spec.template.metadata.labels = { app: name };
  });
const queue = (name: string): Manifest =>
  edited(named(statefulSet(SLEEPER, QUICK), name), ({ spec }) =>
    Object.assign(spec, { persistentVolumeClaimRetentionPolicy: { whenDeleted: "Delete" } }),
  );
const web = (claimName: string): Manifest[] => [
  withMetadata(claim(), { name: claimName }),
  edited(named(deployment(SLEEPER, using(claimName)), "web"), ({ spec }) =>
    Object.assign(spec, { strategy: { type: "Recreate" } }),
  ),
];

/** The values of a chart. An upgrade that is refused for `main` also changes the rest. */
interface Values {
  readonly main: Json;
  readonly queue: string | undefined;
  readonly uploads: string;
}
const render = (values: Values): Manifest[] => [
  ...CLAIMS,
  ...web(values.uploads),
  ...(values.queue ? [queue(values.queue)] : []),
  values.main,
];

export class CarelessUser {
  readonly story: string[] = [];
  readonly #release: Release;
  readonly #first: Values;
  /** What the user has last tried to apply, and what was last accepted. */
  #wanted: Values;
  #accepted: Values;

  constructor(
    private readonly cluster: Cluster,
    private readonly pick: Pick,
  ) {
    this.#release = new Release(cluster, namespace);
    this.#first = { main: generateWorkload(pick), queue: "queue", uploads: "uploads" };
    this.#wanted = this.#accepted = this.#first;
  }

  async install(): Promise<void> {
    await this.#upgrade(this.#first);
    const { main } = this.#first;
    if (!main.spec.replicas) await this.cluster.patch(`${main.kind}/shop`, { spec: { replicas: 3 } }, IN_NAMESPACE);
    await this.wait();
  }

  wait(): Promise<unknown> {
    return this.cluster.time.advance(100_000);
  }

  async #upgrade(values: Values): Promise<void> {
    this.#wanted = values;
    try {
      await this.#release.upgrade(...render(values));
      this.#accepted = values;
    } catch (error) {
      this.story.push(`  refused: ${`${error}`.slice(0, 120)}`);
      expect(`${error}`).toContain("is invalid");
    }
  }

  async #deleteAny(type: string): Promise<void> {
    const objects = await this.cluster.list(type, /^(pv|nodes)$/.test(type) ? {} : IN_NAMESPACE);
    // The volumes of a lost node need another node to be seen from.
    if (objects.length < (type === "nodes" ? 2 : 1)) return;
    const target = `${type}/${this.pick(objects).metadata.name}`;
    this.story.push(`  deleted ${target}`);
    await this.cluster.delete(target, { ...IN_NAMESPACE, wait: false });
  }

  async #changeRelease(): Promise<void> {
    const { changed, fields } = changeWorkload(this.#first.main, this.pick);
    const values = {
      main: changed,
      queue: this.pick(["queue", "broker", undefined]),
      uploads: this.pick(["uploads", "media"]),
    };
    this.story.push(`  ${fields}, queue ${values.queue}, claim ${values.uploads}: ${JSON.stringify(changed.spec)}`);
    await this.#upgrade(values);
  }

  /** A Job whose results are on a claim that it owns, and whose last container has a wrong image. */
  async #startJob(): Promise<void> {
    const initContainers = [{ ...SLEEPER, name: "compute", command: ["touch", "/data/.marker-results"] }];
    await this.cluster.apply(
      job("report", { ...SLEEPER, image: "nginx:9.99" }, { ...using("results"), initContainers }),
      IN_NAMESPACE,
    );
    const { uid } = (await this.cluster.get("job/report", IN_NAMESPACE)).metadata;
    const ownerReferences = [{ apiVersion: "batch/v1", kind: "Job", name: "report", uid }];
    await this.cluster.apply(withMetadata(claim(), { name: "results", ownerReferences }), IN_NAMESPACE);
  }

  readonly #mishaps: Readonly<Record<string, () => Promise<unknown>>> = {
    upgrade: () => this.#changeRelease(),
    "another upgrade": () => this.#changeRelease(),
    "a renamed claim, and a rollback": async () => {
      const before = this.#accepted;
      await this.#upgrade({ ...before, uploads: before.uploads === "media" ? "uploads" : "media" });
      await this.wait();
      await this.#upgrade(before);
    },
    "a deleted claim": () => this.#deleteAny("pvc"),
    "a deleted volume": () => this.#deleteAny("pv"),
    "a deleted node": () => this.#deleteAny("nodes"),
    "a deleted pod": () => this.#deleteAny("pods"),
    "a deleted owner": () => this.#deleteAny(this.pick(["statefulsets", "deployments"])),
    "a broken Job": () => this.#startJob(),
  };

  async misbehave(): Promise<void> {
    const mishap = this.pick(Object.keys(this.#mishaps));
    this.story.push(mishap);
    await this.#mishaps[mishap]();
    await this.wait();
  }

  /** Returns whether the command has succeeded. A later step may find that an earlier step has done its work. */
  async #run(command: string): Promise<boolean> {
    const isOk = await shell(command.replace(/\bIMAGE\b/, IMAGE))(this.cluster, "").then(
      () => true,
      (error) => {
        this.story.push(`  failed: ${error.stderr}`);
        expect(error.stderr, this.story.join("\n")).toMatch(/NotFound|no name was specified/);
        return false;
      },
    );
    await this.cluster.time.advance(this.pick([0, 5000, 60_000]));
    return isOk;
  }

  /** Applies single objects of the release, as from a saved copy of its manifests. */
  async #create(step: string): Promise<void> {
    const words = step.split(/[ ,/]+/);
    const all = [this.#wanted, this.#accepted, this.#first].flatMap(render);
    const objects = words.flatMap((word) => all.find(({ metadata }) => metadata.name === word) ?? []);
    for (const object of objects) await this.cluster.apply(object, IN_NAMESPACE).catch(() => {});
  }

  #withMain(edit: (spec: Json) => unknown): void {
    this.#wanted = { ...this.#wanted, main: edited(this.#wanted.main, ({ spec }) => edit(spec)) };
  }

  /** What the user does for the words of a step, before running its commands. */
  readonly #actions: readonly (readonly [RegExp, (match: RegExpExecArray) => unknown])[] = [
    [/^make sure that the manifest has spec.replicas: (\d+)/, () => {}],
    [/^(apply the whole changed manifest|make sure that the program uses)/, () => this.#upgrade(this.#wanted)],
    // The user restores only the workload that was refused, and keeps the other changes.
    [
      /^(restore the old value|restore all of|put those objects back)/,
      () => this.#upgrade({ ...this.#wanted, main: this.#accepted.main }),
    ],
    [/^(give container|add \S+ to the chart again)/, () => this.#upgrade(this.#first)],
    [
      /^(apply the manifest that creates|create claim|create \S+ from the same manifest).*/,
      ([step]) => this.#create(step),
    ],
    [
      /^set the size in the claim template back to (\S+)/,
      ([, storage]) =>
        this.#withMain((spec) => Object.assign(spec.volumeClaimTemplates[0].spec.resources.requests, { storage })),
    ],
    [/^delete the old pods/, () => this.#run(`kubectl delete pods -l app=shop -n ${namespace}`)],
    [/^delete job (\S+) and create it again/, ([, name]) => this.#run(`kubectl delete job ${name} -n ${namespace}`)],
    [
      /^lower the partition/,
      () =>
        this.cluster.patch("sts/shop", { spec: { updateStrategy: { rollingUpdate: { partition: 0 } } } }, IN_NAMESPACE),
    ],
    // A careless user skips whatever takes thought.
    [
      /^(copy |restore the files|silence |add to the manifest|make the claim's|correct the image's|create pod|create PersistentVolume|to go on with|start again)/,
      () => {},
    ],
  ];

  /** A step that the user does not understand fails the test. `count` limits the steps. */
  async follow(fix: string, count = Infinity): Promise<void> {
    const chosen = this.pick([
      fix.replace(/restore the old value .*?; or, to make this change, /, "").replace(/; or roll back: `.*?`/, ""),
      fix.replace(/; or, to make this change, .*/, "").replace(/correct the image's [^;]*; or (?=roll back)/, ""),
    ]);
    for (const step of stepsOf(chosen).slice(0, count)) {
      const commands = commandsOf(step).filter((command) => !command.startsWith("mockube why"));
      const [pattern, action] = this.#actions.find(([words]) => words.test(step)) ?? [];
      const match = pattern?.exec(step);
      if (match) await action?.(match);
      else expect(step, this.story.join("\n")).toContain("`");
      for (const command of commands) {
        const isOk = await this.#run(command);
        if (step.startsWith("first set")) expect(isOk, this.story.join("\n")).toBe(true);
      }
    }
    await this.wait();
  }

  /** Takes a step that is advised first, and then deletes what holds up a deletion, and what holds that up in turn. */
  async deleteBlamed(message: string, fix: string): Promise<void> {
    if (fix.startsWith("first ")) await this.follow(fix, 1);
    const claim = /claim \w+\/(\S+) is bound to it/.exec(message)?.[1];
    if (claim) await this.cluster.delete(`pvc/${claim}`, { ...IN_NAMESPACE, wait: false });
    await this.cluster.time.advance(1000);
    const why = claim ? await this.cluster.why(`pvc/${claim}`, IN_NAMESPACE).catch(() => undefined) : undefined;
    const pods = /it is used by ([^(]*) \(/.exec(why?.text ?? message)?.[1].split(", ") ?? [];
    for (const pod of pods) await this.cluster.delete(`pod/${pod}`, { ...IN_NAMESPACE, wait: false });
    await this.wait();
  }
}
