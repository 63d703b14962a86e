/** A user who breaks a release in many ways, and then does literally what mockube and its recipes say. This shares no code with it. */
import { expect } from "vitest";
import { ignoreErrors, isNotFound } from "../../../client/errors.js";
import type { Cluster } from "../../../cluster/index.js";
import type { Json } from "../../support/http.js";
import { commandsOf, IN_NAMESPACE, shell, stepsOf } from "../advice/follow.js";
import { RecipeReader } from "../advice/recipes.js";
import { claim, deployment, job, type Manifest, manifest, statefulSet } from "../support.js";
import { CLAIMS, changeWorkload, generateWorkload, IMAGE, type Pick } from "./changes.js";
import { edited, Release, withMetadata } from "./support.js";

const { namespace } = IN_NAMESPACE;
/** The release also has objects in one of these namespaces, which it creates itself. */
export const OTHER_NAMESPACES = ["reports", "archive"];
const SLEEPER = { image: IMAGE, command: ["sleep", "99999"], volumeMounts: [{ name: "data", mountPath: "/data" }] };
const QUICK = { terminationGracePeriodSeconds: 1 };
const using = (claimName: string) => ({ ...QUICK, volumes: [{ name: "data", persistentVolumeClaim: { claimName } }] });

const named = (workload: Manifest, name: string): Manifest =>
  edited(workload, ({ metadata, spec }) => {
    metadata.name = name;
    spec.selector.matchLabels = spec.template.metadata.labels = { app: name };
  });
/** Its pod has two claims. */
const queue = (name: string): Manifest =>
  edited(named(statefulSet(SLEEPER, QUICK), name), ({ spec }) => {
    spec.persistentVolumeClaimRetentionPolicy = { whenDeleted: "Delete", whenScaled: "Delete" };
    spec.replicas = 1;
    spec.volumeClaimTemplates.push({ ...spec.volumeClaimTemplates[0], metadata: { name: "journal" } });
    spec.template.spec.containers[0].volumeMounts.push({ name: "journal", mountPath: "/journal" });
  });
/** It waits until its ServiceAccount exists. */
const HOOK = withMetadata(job("migrate", { image: IMAGE, command: ["true"] }, { serviceAccountName: "migrator" }), {
  annotations: { "helm.sh/hook": "pre-upgrade" },
});
const BUDGET = manifest("policy/v1", "PodDisruptionBudget", "web", {
  spec: { selector: { matchLabels: { app: "web" } }, minAvailable: 1 },
});
const FINALIZER = "example.com/cleanup";
const ASKED_TYPES = ["pods", "pvc", "pv", "sts", "deploy", "jobs", "pdb", "secrets", "configmaps", "ns", "nodes"];
const web = (claimName: string, name = "web"): Manifest[] => [
  withMetadata(claim(), { name: claimName }),
  edited(named(deployment(SLEEPER, using(claimName)), name), ({ spec }) =>
    Object.assign(spec, { strategy: { type: "Recreate" } }),
  ),
];

/** The values of a chart. An upgrade that is refused for `main` also changes the rest. */
interface Values {
  readonly main: Json;
  readonly queue: string | undefined;
  readonly uploads: string;
  /** The second namespace, and whether it has a workload with a claim. */
  readonly second: string;
  readonly hasLedger: boolean;
}
const render = (values: Values): Manifest[] => [
  ...CLAIMS,
  BUDGET,
  ...web(values.uploads),
  manifest("v1", "Namespace", values.second),
  ...(values.hasLedger ? web("books", "ledger") : []).map((object) =>
    withMetadata(object, { namespace: values.second }),
  ),
  ...(values.queue ? [queue(values.queue)] : []),
  values.main,
];

/** A finding or a cause. `object` is its kind and name, such as `statefulset/shop`. */
export interface Answer {
  readonly object: string;
  readonly namespace?: string | undefined;
  readonly message: string;
  readonly fix: string;
}

export class CarelessUser {
  readonly story: string[] = [];
  readonly #release: Release;
  readonly #first: Values;
  /** What the user has last tried to apply, and what was last accepted. */
  #wanted: Values;
  #accepted: Values;
  /** The upgrade that is waiting for its hook. */
  #waiting: Values | undefined;

  constructor(
    private readonly cluster: Cluster,
    private readonly pick: Pick,
  ) {
    this.#release = new Release(cluster, namespace);
    this.#first = {
      main: generateWorkload(pick),
      queue: "queue",
      uploads: "uploads",
      second: "reports",
      hasLedger: true,
    };
    this.#wanted = this.#accepted = this.#first;
  }

  async install(): Promise<void> {
    await this.#upgrade(this.#first);
    const { main } = this.#first;
    if (!main.spec.replicas) await this.cluster.patch(`${main.kind}/shop`, { spec: { replicas: 3 } }, IN_NAMESPACE);
    await this.wait();
  }

  /** Helm goes on by itself once its hook has completed. */
  async wait(ms = 100_000): Promise<void> {
    await this.cluster.time.advance(ms);
    const values = this.#waiting;
    const hook: Json = values && (await this.cluster.get("job/migrate", IN_NAMESPACE).catch(() => undefined));
    if (!values || !hook?.status.succeeded) return;
    await this.#removeHook();
    await this.#upgrade(values, { hasBegun: true });
    await this.cluster.time.advance(ms);
  }

  async #removeHook(): Promise<void> {
    this.#waiting = undefined;
    for (const object of ["job/migrate", "serviceaccount/migrator"])
      await this.cluster.delete(object, { namespace, wait: false }).catch(ignoreErrors(isNotFound));
    await this.cluster.time.advance(5000);
  }

  async #giveUpWaiting(): Promise<void> {
    if (!this.#waiting) return;
    await this.#release.giveUp();
    await this.#removeHook();
  }

  async #upgradeWithHook(values: Values): Promise<void> {
    await this.#giveUpWaiting();
    this.#wanted = this.#waiting = values;
    await this.#release.begin(...render(values));
    await this.cluster.apply(HOOK, IN_NAMESPACE);
  }

  /** Runs a Helm command, which may be refused. */
  async #runHelm(command: () => Promise<void>, forcesConflicts = true): Promise<void> {
    this.#release.forcesConflicts = forcesConflicts;
    await command().catch((error) => {
      this.story.push(`  refused: ${`${error}`.slice(0, 120)}`);
      expect(`${error}`).toMatch(/is invalid|is being terminated|conflict/);
    });
  }

  async #upgrade(values: Values, { hasBegun = false, forcesConflicts = true } = {}): Promise<void> {
    await this.#giveUpWaiting();
    this.#wanted = values;
    await this.#runHelm(async () => {
      await (hasBegun ? this.#release.finish() : this.#release.upgrade(...render(values)));
      this.#accepted = values;
    }, forcesConflicts);
  }

  /** The upgrade is applied, but its `--wait` times out. */
  async #upgradeTooSlowly(values: Values): Promise<void> {
    await this.#giveUpWaiting();
    this.#wanted = values;
    await this.#release.begin(...render(values));
    await this.#runHelm(() => this.#release.applyBegun().then(() => this.#release.giveUp()));
  }

  /** Someone scales the StatefulSets up, so that the chart's replicas conflict with theirs. */
  async #scaleByHandAndUpgrade(): Promise<void> {
    for (const { metadata } of await this.cluster.list("statefulsets", IN_NAMESPACE))
      await this.cluster.patch(`sts/${metadata.name}`, { spec: { replicas: 3 } }, IN_NAMESPACE);
    await this.wait();
    await this.#upgrade(this.#accepted, { forcesConflicts: false });
  }

  /** Does what users do about a release that has failed or is stuck. Returns false if the release is fine. */
  async unstickRelease(): Promise<boolean> {
    if (this.#release.status === "deployed") return false;
    const action = this.pick(["repeats the upgrade", "repeats it with --force-conflicts", "rolls back"]);
    this.story.push(action);
    await this.#giveUpWaiting();
    if (action === "rolls back") await this.#runHelm(() => this.#release.rollBack(), this.pick([true, false]));
    else await this.#upgrade(this.#wanted, { forcesConflicts: action.includes("--force-conflicts") });
    await this.wait();
    return true;
  }

  async #deleteAny(type: string): Promise<void> {
    const objects = await this.cluster.list(type, /^(pv|nodes)$/.test(type) ? {} : IN_NAMESPACE);
    // The volumes of a lost node need another node to be seen from.
    if (objects.length < (type === "nodes" ? 2 : 1)) return;
    const target = `${type}/${this.pick(objects).metadata.name}`;
    this.story.push(`  deleted ${target}`);
    await this.cluster.delete(target, { ...IN_NAMESPACE, wait: false });
  }

  /** The usual advice on the web for a claim that hangs in Terminating. */
  async #forceDeletion(...claims: string[]): Promise<void> {
    if (claims.length === 0) await this.#deleteAny("pvc");
    for (const name of claims)
      await this.cluster.delete(`pvc/${name}`, { namespace, wait: false }).catch(ignoreErrors(isNotFound));
    for (const { metadata } of await this.cluster.list("pvc", IN_NAMESPACE))
      if (metadata.deletionTimestamp)
        await this.cluster
          .patch(`pvc/${metadata.name}`, { metadata: { finalizers: null } }, IN_NAMESPACE)
          .catch(ignoreErrors(isNotFound));
  }

  #changeValues(): Values {
    const { changed, fields } = changeWorkload(this.#first.main, this.pick);
    const values = {
      main: changed,
      queue: this.pick(["queue", "broker", undefined]),
      uploads: this.pick(["uploads", "media"]),
      second: this.pick(["reports", ...OTHER_NAMESPACES]),
      hasLedger: this.pick([true, false]),
    };
    this.story.push(`  ${fields}: ${JSON.stringify(values)}`);
    return values;
  }

  /** Deletes an object in the role of a custom resource, which owns a claim and whose operator is gone. */
  async #deleteOwnerWithFinalizer(): Promise<void> {
    const claims = await this.cluster.list("pvc", IN_NAMESPACE);
    if (claims.length === 0) return;
    const name = `owner-${this.story.length}`;
    await this.cluster.apply(
      withMetadata(manifest("v1", "ConfigMap", name), { finalizers: [FINALIZER] }),
      IN_NAMESPACE,
    );
    const { uid } = (await this.cluster.get(`configmap/${name}`, IN_NAMESPACE)).metadata;
    const metadata = { ownerReferences: [{ apiVersion: "v1", kind: "ConfigMap", name, uid }] };
    await this.cluster.patch(`pvc/${this.pick(claims).metadata.name}`, { metadata }, IN_NAMESPACE);
    await this.cluster.delete(`configmap/${name}`, { namespace, wait: false });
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
    upgrade: () => this.#upgrade(this.#changeValues()),
    "an upgrade that forces no conflict": () => this.#upgrade(this.#changeValues(), { forcesConflicts: false }),
    "an upgrade that times out": () => this.#upgradeTooSlowly(this.#changeValues()),
    "a renamed claim in an upgrade that times out": () =>
      this.#upgradeTooSlowly({ ...this.#accepted, uploads: "videos" }),
    "an upgrade after scaling by hand": () => this.#scaleByHandAndUpgrade(),
    "a renamed claim, and a rollback": async () => {
      const before = this.#accepted;
      await this.#upgrade({ ...before, uploads: before.uploads === "media" ? "uploads" : "media" });
      await this.wait();
      await this.#upgrade(before);
    },
    "a deleted claim": () => this.#deleteAny("pvc"),
    "a deleted claim without its finalizer": () => this.#forceDeletion(),
    "both claims of a pod deleted without their finalizers": () =>
      this.#forceDeletion("data-queue-0", "journal-queue-0"),
    "an upgrade that waits for its hook": () => this.#upgradeWithHook(this.#changeValues()),
    "a renamed claim that waits for a hook": () => this.#upgradeWithHook({ ...this.#accepted, uploads: "pictures" }),
    "a deleted owner with a finalizer": () => this.#deleteOwnerWithFinalizer(),
    "a deleted volume": () => this.#deleteAny("pv"),
    "a deleted node": () => this.#deleteAny("nodes"),
    "a deleted pod": () => this.#deleteAny("pods"),
    "a deleted owner": () => this.#deleteAny(this.pick(["statefulsets", "deployments"])),
    "a broken Job": () => this.#startJob(),
  };

  async misbehave(waitMs?: number): Promise<void> {
    const mishap = this.pick(Object.keys(this.#mishaps));
    this.story.push(mishap);
    await this.#mishaps[mishap]();
    await this.wait(waitMs);
  }

  /** Some steps are pasted twice. */
  readonly #countPastes = (): number => this.pick([1, 2]);

  #readerIn(home = namespace): RecipeReader {
    return new RecipeReader(this.cluster, home, this.#countPastes);
  }

  /** A step may find that an earlier step, or its first paste, has done its work. */
  async #run(command: string): Promise<void> {
    for (let count = this.#countPastes(); count > 0; count--) {
      await shell(command.replace(/\bIMAGE\b/, IMAGE))(this.cluster, "").catch((error) => {
        this.story.push(`  failed: ${error.stderr}`);
        expect(error.stderr, this.story.join("\n")).toMatch(
          /NotFound|already exists|unable to find specified revision/,
        );
      });
      await this.cluster.time.advance(this.pick([0, 5000, 60_000]));
    }
  }

  /** Applies single objects of the release, as from a saved copy of its manifests. */
  async #create(text: string): Promise<void> {
    const words = text.split(/[\s,/]+/);
    const all = [this.#wanted, this.#accepted, this.#first].flatMap(render);
    const objects = words.flatMap((word) => all.find(({ metadata }) => metadata.name === word) ?? []);
    for (const object of objects)
      await this.cluster.apply(object, { namespace: (object as Json).metadata.namespace ?? namespace }).catch(() => {});
  }

  /** Lists the volumes that an answer names, or whose claims it names. */
  async #listNamedVolumes(text: string): Promise<Json[]> {
    const words = text.split(/[\s,/:]+/);
    const volumes: Json[] = await this.cluster.list("pv");
    const named = volumes.filter(({ metadata }) => words.includes(metadata.name));
    return named.length > 0 ? named : volumes.filter(({ spec }) => words.includes(spec.claimRef?.name));
  }

  async #replaceObject({ object }: Answer, step: string): Promise<void> {
    const reader = this.#readerIn();
    if (step.startsWith("to replace the pod")) {
      await reader.protect();
      return reader.deletePods(...(await this.#listPods("shop")));
    }
    await reader.deleteObject(object);
    if (object.startsWith("job/")) return;
    if (this.pick([true, false])) await reader.deletePods(...(await this.#listPods("shop")));
    await this.#upgrade(this.#wanted);
  }

  async #listPods(app: string): Promise<string[]> {
    const pods = await this.cluster.list("pods", IN_NAMESPACE);
    return pods.flatMap(({ metadata }) => (metadata.name?.startsWith(`${app}-`) ? metadata.name : []));
  }

  /** Follows a recipe for each volume of the answer that `isMeant` selects, and then applies the claim's manifest. */
  async #forVolumes(
    { message }: Answer,
    isMeant: (volume: Json) => unknown,
    follow: (reader: RecipeReader, volume: string, claim: string) => Promise<void>,
  ): Promise<void> {
    for (const { metadata, spec } of (await this.#listNamedVolumes(message)).filter(isMeant)) {
      await follow(this.#readerIn(spec.claimRef.namespace), metadata.name, spec.claimRef.name);
      await this.#create(spec.claimRef.name);
    }
  }

  readonly #recipes: Readonly<Record<string, (answer: Answer, step: string) => Promise<unknown>>> = {
    "protect-volumes": () => this.#readerIn().protect(),
    "immutable-field": (answer, step) => this.#replaceObject(answer, step),
    "enlarge-volumes": async (answer, step) => {
      await this.#forVolumes(answer, Boolean, (reader, _, claim) => reader.enlarge(claim, "5Gi"));
      await this.#replaceObject(answer, step);
    },
    "deleted-claim": (answer) =>
      this.#forVolumes(answer, Boolean, (reader, _, claim) =>
        this.pick([true, true, false]) ? reader.keepFiles(claim) : reader.finishDeletion(claim),
      ),
    "deleted-volume": (answer) =>
      this.#forVolumes(
        answer,
        ({ metadata }) => metadata.deletionTimestamp,
        (reader, volume) => reader.replaceVolume(volume),
      ),
    "rebind-volume": (answer) =>
      this.#forVolumes(
        answer,
        ({ status }) => status.phase !== "Bound",
        (reader, volume, claim) => reader.rebind(volume, claim),
      ),
  };

  /** What the user does for the words of a step, before running its commands. */
  readonly #actions: readonly (readonly [RegExp, (match: RegExpExecArray) => unknown])[] = [
    // The user restores only the workload that was refused, and keeps the other changes.
    [/^restore the old values/, () => this.#upgrade({ ...this.#wanted, main: this.#accepted.main })],
    [/^restore the old size/, () => this.#upgrade({ ...this.#wanted, main: this.#accepted.main })],
    [/^(give container|add \S+ to the chart again)/, () => this.#upgrade(this.#first)],
    [/^(create claim|create \S+ from the same manifest).*/, ([step]) => this.#create(step)],
    [/^delete the old pods/, () => this.#run(`kubectl delete pods -l app=shop -n ${namespace}`)],
    [/^delete job (\S+) and create it again/, ([, name]) => this.#run(`kubectl delete job ${name} -n ${namespace}`)],
    [
      /^lower the partition/,
      () =>
        this.cluster.patch("sts/shop", { spec: { updateStrategy: { rollingUpdate: { partition: 0 } } } }, IN_NAMESPACE),
    ],
    // A careless user skips whatever takes thought.
    [/^(copy |restore the files|silence |correct the image's|create PersistentVolume|give the claims a)/, () => {}],
  ];

  /** A step that the user does not understand fails the test. `count` limits the steps. */
  async follow(answer: Answer, count = Infinity): Promise<void> {
    const fix = answer.fix.replace(/make sure that the program uses .*?; or /, "");
    const chosen = this.pick([
      fix.replace(/; or roll back: `.*?`/, ""),
      fix.replace(/correct the image's [^;]*; or (?=roll back)/, ""),
    ]);
    for (const step of stepsOf(chosen).slice(0, count)) {
      const topic = /`mockube help (\S+)`/.exec(step)?.[1];
      if (topic) {
        await this.#recipes[topic](answer, step);
        continue;
      }
      const [pattern, action] = this.#actions.find(([words]) => words.test(step)) ?? [];
      const match = pattern?.exec(step);
      if (match) await action?.(match);
      else expect(step, this.story.join("\n")).toContain("`");
      for (const command of commandsOf(step)) await this.#run(command);
    }
    await this.wait();
  }

  /** Asks `why` about any object, and returns the answer's text. */
  async askAtRandom(): Promise<{ readonly object: string; readonly namespace: string; readonly text: string }> {
    const home = this.pick([namespace, namespace, namespace, this.#accepted.second]);
    const objects: string[] = [];
    for (const type of ASKED_TYPES)
      for (const { metadata } of await this.cluster.list(type, { namespace: home }))
        if (type !== "ns" || metadata.name === home) objects.push(`${type}/${metadata.name}`);
    // A user tends to ask about what is stuck.
    const stuck = objects.filter((object) => /migrate|owner-|queue-0|^pdb/.test(object));
    const object = this.pick(this.pick([objects, stuck.length > 0 ? stuck : objects]));
    const text = await this.cluster.why(object, { namespace: home }).then(
      (explanation) => explanation.text,
      ({ message }) => message,
    );
    this.story.push(`why ${object} -n ${home}`, text);
    return { object, namespace: home, text };
  }

  protect(): Promise<void> {
    return this.#readerIn().protect();
  }

  /** Removes whatever an answer presents as being in the way, whether or not it has a fix. */
  async removeObstacles({ object, namespace: home, text }: Awaited<ReturnType<CarelessUser["askAtRandom"]>>) {
    const { cluster } = this;
    const words = text.split(/[\s,/:;()]+/);
    const ignoreGone = ignoreErrors(isNotFound);
    if (words.includes("migrator")) await cluster.apply(manifest("v1", "ServiceAccount", "migrator"), IN_NAMESPACE);
    if (words.includes(FINALIZER) && object.startsWith("configmaps/"))
      await cluster.patch(object, { metadata: { finalizers: null } }, { namespace: home }).catch(ignoreGone);
    // A drain evicts the pods of a node, and those of a budget once that has been relaxed. Anything else gets a restart.
    const [type, name] = object.split("/");
    const pods: Json[] = await cluster.list("pods", { namespace: home });
    const isInTheWay = ({ metadata, spec }: Json): boolean =>
      words.includes(metadata.name) || (type === "nodes" ? spec.nodeName : metadata.labels?.app) === name;
    for (const { metadata } of pods.filter(isInTheWay))
      await cluster.delete(`pod/${metadata.name}`, { namespace: home, wait: false }).catch(ignoreGone);
    await this.wait();
    await this.wait();
  }

  /** Protects the volumes if the answer warns of them, and then deletes what holds up a deletion, and what holds that up in turn. */
  async deleteBlamed({ message, fix, namespace = IN_NAMESPACE.namespace }: Answer): Promise<void> {
    if (fix.includes("mockube help")) await this.#readerIn().protect();
    const claim = /when claim (\S+) is deleted/.exec(message)?.[1];
    if (claim) await this.cluster.delete(`pvc/${claim}`, { namespace, wait: false });
    await this.cluster.time.advance(1000);
    const why = claim ? await this.cluster.why(`pvc/${claim}`, { namespace }).catch(() => undefined) : undefined;
    const pods =
      /(?:it is used by|when pod|of the pods) ([^(]*?) (?:\(|is deleted)/.exec(why?.text ?? message)?.[1].split(", ") ??
      [];
    for (const pod of pods)
      await this.cluster.delete(`pod/${pod}`, { namespace, wait: false }).catch(ignoreErrors(isNotFound));
    await this.wait();
  }
}
