/** Collects what happens in one run, from its writes and the operator's requests. It has no effects, and no clock. */

import type { AuditEvent, InterceptedWrite } from "../../cluster/index.js";
import { NOT_STARTED_ANNOTATION } from "../../server/audit/diagnosis.js";
import {
  differingPaths,
  findWrittenPaths,
  flattenFields,
  type IsIgnored,
  isDerived,
  isInterchangeable,
  isPodReady,
  isTimeValue,
  type WrittenObject,
  withPlaceholders,
} from "./fields.js";
import { maskSecretValues } from "./masking.js";
import { type KindAndName, type KnownNames, nameObject, patternOf, stemOf, withPatterns } from "./names.js";
import { type ObjectTrace, type RunOutcome, summarizeObjects } from "./outcome.js";
import { StartConfigs } from "./start-config.js";

export const OPERATOR_USER = "mockube-explore:operator";

export interface OperatorWrite {
  /** The verb and the kind, such as `update ConfigMap`. */
  readonly type: string;
  /** The verb and the object, such as `update ConfigMap default/shop`. */
  readonly action: string;
  /**
   * The changed fields, by names that include their occurrence, such as `update ConfigMap default/shop (data.size) #2`. A
   * creation or deletion is one change without a field.
   */
  readonly changes: ReadonlyMap<string, string>;
}

export interface TraceSettings {
  readonly isIgnored: IsIgnored;
  readonly names: KnownNames;
  /** The objects with which the run begins. */
  readonly existing: Readonly<Record<"Secret" | "ConfigMap" | "Pod", readonly WrittenObject[]>>;
  /** Whether to keep the input for `withNames`. */
  readonly keepsInput?: boolean;
}

export const describeWrite = (action: string, fields: Iterable<string>): string =>
  `${action} (${[...fields].join(", ")})`.replace(/ \(\)$/, "");

/** Returns a function that adds `#2` to a name when it sees it for the second time, and so on. */
export function createNumbering(): (name: string) => string {
  const counts = new Map<string, number>();
  return (name) => {
    const count = (counts.get(name) ?? 0) + 1;
    counts.set(name, count);
    return count === 1 ? name : `${name} #${count}`;
  };
}

const qualifyResource = (resource = "", group = ""): string => (group ? `${resource}.${group}` : resource);
/** These change all the time, whether or not the operator has work. */
const CHATTER = new Set(["events", "events.events.k8s.io", "leases.coordination.k8s.io"]);

const isDeletion = ({ before, after }: InterceptedWrite): boolean =>
  !before?.metadata.deletionTimestamp && (!after || Boolean(after.metadata.deletionTimestamp));

/** Unlike a conflict or a missing object, these are not part of an operator's ordinary work. */
const REFUSALS = [400, 403, 413, 415, 422, 500];

function setMember(set: Set<string>, item: string, isMember: boolean): void {
  if (isMember) set.add(item);
  else set.delete(item);
}

export class RunTrace {
  /** The operator's writes since the step began. */
  readonly writes: OperatorWrite[] = [];
  /** The cluster's Secrets, and every later version of them. */
  readonly secrets: WrittenObject[];
  /** The stems of the new objects' names. */
  readonly created: KindAndName[] = [];
  /** The patterns of the names that this run has generated, by name. */
  readonly generated = new Map<string, string>();
  /** The pods that have changed in this run, and are not ready. */
  readonly unreadyPods = new Set<string>();
  /** The resources that the operator's current process watches. */
  readonly watched = new Set<string>();
  /** The resources that it watched when the step first changed something. */
  watchedAtStart: ReadonlySet<string> = new Set();
  /** The resources that changed during the step while the operator watched them. */
  readonly delivered = new Set<string>();
  /** The resources that the step itself has changed. */
  readonly changedByUser = new Set<string>();
  /** What the operator has tried without success. It may never have reached the work that comes after. */
  readonly obstacles = new Set<string>();
  /** The audit IDs of the operator's open watches. */
  readonly openWatches = new Set<string>();
  /** Grows with every sign that the run has not finished. */
  activity = 0;
  hasStepBegun = false;

  private readonly objects = new Map<string, ObjectTrace>();
  private readonly startConfigs = new StartConfigs();
  private readonly input: ((trace: RunTrace) => void)[] | undefined;
  private readonly isIgnored: IsIgnored;
  private readonly seenWrites = new Set<string>();
  private readonly numbered = createNumbering();
  private readonly requests = new Set<string>();
  private readonly commands = new Set<string>();
  private readonly incidents = new Set<string>();

  constructor(private readonly settings: TraceSettings) {
    this.isIgnored = settings.isIgnored;
    this.secrets = [...settings.existing.Secret];
    this.input = settings.keepsInput ? [] : undefined;
    // A fork starts the containers again, with the configuration that it has.
    for (const kind of ["Secret", "ConfigMap", "Pod"] as const)
      for (const object of settings.existing[kind]) this.startConfigs.update(kind, object, object);
  }

  /** Traces the run so far again. Which names are generated is known only when several clean runs have ended. */
  withNames(names: KnownNames): RunTrace {
    const trace = new RunTrace({ ...this.settings, names });
    for (const add of this.input ?? []) add(trace);
    return trace;
  }

  /** `isRefused` is called when a write has been added to `writes`. Returns whether the write takes effect. */
  addWrite(write: InterceptedWrite, isRefused?: () => boolean): boolean {
    const resource = qualifyResource(write.resource, write.group);
    if (CHATTER.has(resource)) return true;
    this.input?.push((trace) => trace.addWrite(write));
    if (resource === "secrets" && write.after) this.secrets.push(write.after);
    const object = this.findObject(write);
    const isOperator = write.user === OPERATOR_USER;
    // What the operator itself writes is always compared.
    object.isCompared ||= isOperator && (isDerived(write) || !write.before);
    // A CronJob's status changes on its schedule, for ever.
    const change =
      isOperator || (object.isCompared && write.kind !== "CronJob") ? this.readChange(write, object) : undefined;
    if (change) this.activity++;
    if (change && isOperator && this.hasStepBegun) {
      const action = `${change.verb} ${object.pattern}`;
      const changes = new Map(change.fields.map((field) => [this.numbered(describeWrite(action, [field])), field]));
      this.writes.push({ type: `${change.verb} ${write.kind}`, action, changes });
      if (isRefused?.()) return false;
    }
    this.store(write, object);
    if (this.hasStepBegun) this.addStepEffects(write, object, resource);
    return true;
  }

  addRequest(request: AuditEvent): void {
    const { auditID, stage, verb, objectRef = {}, responseStatus } = request;
    const { namespace, name, subresource } = objectRef;
    const resource = qualifyResource(objectRef.resource, objectRef.apiGroup);
    if (CHATTER.has(resource)) return;
    if (subresource || (verb !== "get" && verb !== "list")) this.input?.push((trace) => trace.addRequest(request));
    const known = this.requests.size + this.commands.size;
    // Only the first request of its kind is a sign of work, because many operators poll.
    this.requests.add([verb, resource, subresource, namespace, name].join(" "));
    const code = responseStatus?.code ?? 200;
    if (verb === "watch" && code < 400) {
      this.watched.add(resource);
      setMember(this.openWatches, auditID, stage === "ResponseStarted");
    } else if (subresource === "exec") {
      if (code < 400 && this.hasStepBegun) this.addCommand(request);
    } else if (["create", "update", "patch"].includes(verb)) {
      const isRefused = REFUSALS.includes(code) || (code === 404 && verb === "create" && !subresource);
      const obstacle = `the API server refuses the operator's last write of ${this.normalize(nameObject(resource, namespace, name))}`;
      setMember(this.obstacles, obstacle, isRefused);
    }
    if (this.requests.size + this.commands.size > known) this.activity++;
  }

  beginStep(): void {
    this.input?.push((trace) => trace.beginStep());
    this.hasStepBegun = true;
    this.watchedAtStart = new Set(this.watched);
    this.seenWrites.clear();
    this.requests.clear();
  }

  forgetProcess(): void {
    this.watched.clear();
    this.requests.clear();
  }

  outcome(): RunOutcome {
    const outdated = this.startConfigs
      .findOutdated()
      .filter(({ kind, key }) => !this.isIgnored(kind, `data.${key}`) && !this.isIgnored("Pod", ""))
      .map(({ pod, container, kind, name, key }) => {
        const podName = nameObject(
          "Pod",
          pod.metadata.namespace,
          this.generated.get(pod.metadata.name ?? "") ?? stemOf(pod),
        );
        return this.normalize(
          `the container ${container} of ${podName} started with an outdated ${key} from ${kind} ${name}`,
        );
      });
    return {
      ...summarizeObjects(this.objects.values(), this.isIgnored, this.generated),
      commands: new Set(this.commands),
      outdated: new Set(outdated),
      incidents: new Set(this.incidents),
    };
  }

  /** Makes a text the same in all runs, and in later explorations. */
  private normalize(text: string): string {
    return withPlaceholders(withPatterns(withPatterns(text, this.generated), this.settings.names.inherited));
  }

  private store(write: InterceptedWrite, object: ObjectTrace): void {
    const { user, kind, isCustom, before, after } = write;
    object.last = after;
    if (user === OPERATOR_USER) {
      object.beforeOperator ??= before;
      for (const path of findWrittenPaths(write)) object.written.add(path);
    }
    if (isCustom) return;
    const written = (after ?? before) as WrittenObject;
    this.startConfigs.update(kind, written, after);
    if (kind === "Pod")
      setMember(this.unreadyPods, written.metadata.uid ?? "", after !== undefined && !isPodReady(after));
  }

  private addCommand({ objectRef, requestURI, stage, annotations }: AuditEvent): void {
    const pod = nameObject("Pod", objectRef?.namespace, objectRef?.name);
    const words = new URL(requestURI, "https://host").searchParams.getAll("command");
    // Masking also makes commands with generated passwords comparable.
    const command = withPlaceholders(withPatterns(maskSecretValues(this.secrets, words.join(" ")), this.generated));
    this.commands.add(`the operator runs \`${command}\` in ${this.objects.get(`/${pod}`)?.pattern ?? pod}`);
    if (stage === "ResponseStarted") return;
    const obstacle = `the command \`${command}\` cannot be started in its pod, and needs a stub`;
    setMember(this.obstacles, obstacle, annotations?.[NOT_STARTED_ANNOTATION] !== undefined);
  }

  private findObject(write: InterceptedWrite): ObjectTrace {
    const { group, kind, isCustom, before, after } = write;
    const written = (after ?? before) as WrittenObject;
    const { namespace, name = "" } = written.metadata;
    const key = `${group}/${nameObject(kind, namespace, name)}`;
    const known = this.objects.get(key);
    if (known) return known;

    const { names } = this.settings;
    const stem = { kind, name: stemOf(written) };
    const pattern = before ? (names.inherited.get(name) ?? stem.name) : patternOf(names, stem);
    if (!before) this.created.push(stem);
    if (!before && pattern !== name) this.generated.set(name, pattern);
    const object: ObjectTrace = {
      kind,
      isCustom,
      first: before,
      last: before,
      pattern: nameObject(kind, namespace && this.normalize(namespace), pattern),
      written: new Set(),
      isCompared: !isDerived(write) && !isInterchangeable(write, written),
    };
    this.objects.set(key, object);
    return object;
  }

  /** Returns undefined for a heartbeat, which is a repeated write of nothing but times and ignored fields. */
  private readChange(
    write: InterceptedWrite,
    { kind, pattern }: ObjectTrace,
  ): { verb: string; fields: string[] } | undefined {
    let change = { verb: write.before ? "delete" : "create", fields: [""] };
    let isTrivial = this.isIgnored(kind, "");
    if (write.before && !isDeletion(write)) {
      const [before, after] = [flattenFields(write.before), flattenFields(write.after)];
      const all = write.after ? differingPaths(before, after) : ["metadata.finalizers"];
      // Whether a timestamp changes along with other fields depends on the second in which the write happens.
      const telling = all.filter(
        (path) => !this.isIgnored(kind, path) && !(isTimeValue(before.get(path)) && isTimeValue(after.get(path))),
      );
      if (all.length === 0) return undefined;
      isTrivial = telling.length === 0;
      const fields = new Set((isTrivial ? all : telling).map((path) => this.normalize(path.replace(/\].*/, "]"))));
      change = { verb: "update", fields: [...fields] };
    }
    const key = [write.user, change.verb, pattern, ...change.fields].join(" ");
    if (isTrivial && this.seenWrites.has(key)) return undefined;
    this.seenWrites.add(key);
    return change;
  }

  /** Treats the writes that leave nothing in the compared state like commands: a one-off task, or a restart of a pod. */
  private addTracelessWrite(write: InterceptedWrite, { kind, pattern, first, isCompared }: ObjectTrace): void {
    if (!write.before && (kind === "Job" || kind === "Pod"))
      this.commands.add(this.numberedIfGenerated(`the operator creates ${pattern}`));
    else if (first && !isCompared && isDeletion(write))
      this.commands.add(this.numberedIfGenerated(`the operator deletes ${pattern}`));
  }

  /** Objects that share a pattern are counted, so that a write to one of them does not stand in for the others. */
  private numberedIfGenerated(action: string): string {
    return action.includes("*") ? this.numbered(action) : action;
  }

  private addStepEffects(write: InterceptedWrite, object: ObjectTrace, resource: string): void {
    const { user, kind, before } = write;
    const isUser = user !== OPERATOR_USER && !user.startsWith("system:");
    if (isUser && this.changedByUser.size === 0) this.watchedAtStart = new Set(this.watched);
    if (isUser) this.changedByUser.add(resource);
    if (this.watched.has(resource)) this.delivered.add(resource);
    if (this.isIgnored(kind, "")) return;
    if (user === OPERATOR_USER) this.addTracelessWrite(write, object);
    if (isDeletion(write)) {
      object.wasDeletedByUser = isUser;
      if (kind === "StatefulSet" || kind === "PersistentVolumeClaim")
        this.incidents.add(`${object.pattern} is deleted`);
    } else if (!before && object.wasDeletedByUser && user === OPERATOR_USER)
      this.incidents.add(`the operator creates ${object.pattern} again after the user has deleted it`);
  }
}
