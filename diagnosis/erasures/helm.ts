/** Foresees what Helm deletes once a command that is waiting goes on, or an upgrade that has failed succeeds. */
import { storedKind } from "../../api/kinds/kind.js";
import { refOf } from "../../client/explanations/journal.js";
import { type NamedObject, type Phrase, say } from "../../client/explanations/phrase.js";
import type { CheckContext } from "../context.js";
import { nameFrom } from "../findings/cause-id.js";
import {
  type HelmRevision,
  isKeptByUpgrade,
  latestRecords,
  listRecords,
  listRevisions,
  type ReleaseObject,
} from "../objects/helm-records.js";
import { type CheckSubject, subjectOf } from "../objects/workloads.js";

interface DeletedObject {
  readonly subject: CheckSubject;
  readonly reason: Phrase;
}

export interface HelmDeletion {
  /** The Secret or ConfigMap of the release's latest revision. */
  readonly record: NamedObject;
  /** Names the revision that deletes the objects, and the event that lets it do so. */
  readonly revision: Phrase;
  readonly when: Phrase;
  readonly objects: readonly DeletedObject[];
  /** Where the release has objects. Helm may be waiting for any of them. */
  readonly namespaces: readonly string[];
  /** Set if the revision has failed, and a rollback has followed it. */
  readonly wasRolledBack: boolean;
}

const homeOf = (revision: HelmRevision, { namespace }: ReleaseObject): string => namespace || revision.namespace;

function findLive(
  { kinds, informers }: CheckContext,
  revision: HelmRevision,
  stored: ReleaseObject,
  describe: (name: string) => Phrase,
): DeletedObject[] {
  const [version, group = ""] = String(stored.apiVersion).split("/").reverse();
  const kind = kinds.findKind(group, version, stored.kind ?? "");
  const home = kind?.namespaced ? homeOf(revision, stored) : "";
  const object = kind && informers.informer(storedKind(kind)).get(home, stored.name ?? "");
  if (!object) return [];
  const subject = subjectOf(kind.kind, object);
  const name = home ? nameFrom(revision.namespace, subject.ref) : subject.ref.name;
  return [{ subject, reason: describe(`${kind.kind} ${name}`) }];
}

const listManifest = (revision: HelmRevision): ReleaseObject[] =>
  revision.read().objects.filter(({ events }) => !events);

/** Helm deletes what a revision has dropped, in any namespace, only after its pre-upgrade hooks and all updates have succeeded. */
function listDropped(context: CheckContext, base: HelmRevision, attempt: HelmRevision): DeletedObject[] {
  const keyOf = (revision: HelmRevision, object: ReleaseObject): string =>
    [object.kind, homeOf(revision, object), object.name].join();
  const remaining = new Set(listManifest(attempt).map((object) => keyOf(attempt, object)));
  return listManifest(base)
    .filter((object) => !remaining.has(keyOf(base, object)))
    .flatMap((object) => findLive(context, base, object, (name) => say`that revision does not contain ${name}`))
    .filter(({ subject }) => !isKeptByUpgrade(subject.object));
}

/** Another attempt runs all hooks again. No resource policy applies to a hook. Source: Helm's pkg/action/hooks.go. */
function listReplacedHooks(context: CheckContext, attempt: HelmRevision, command: string): DeletedObject[] {
  const describe = (name: string): Phrase => say`${name} is a hook, which Helm deletes in order to create it again`;
  return attempt
    .read()
    .objects.filter(({ events, isReplacedHook }) => isReplacedHook && events?.includes(`-${command}`))
    .filter(({ hookPhase }) => !hookPhase || attempt.status === "failed")
    .flatMap((hook) => findLive(context, attempt, hook, describe));
}

function listDeletedBy(context: CheckContext, [attempt, ...earlier]: readonly HelmRevision[]): DeletedObject[] {
  const { status = "" } = attempt;
  if (status === "uninstalling")
    return listManifest(attempt)
      .filter(({ isKept }) => !isKept)
      .flatMap((object) => findLive(context, attempt, object, (name) => say`the release contains ${name}`));
  const command = status === "failed" ? "upgrade" : status.slice("pending-".length);
  // A rollback starts from the revision before it, even if that has failed.
  const deployed = command === "rollback" ? undefined : earlier.find((other) => other.status === "deployed");
  const base = command === "install" ? undefined : (deployed ?? earlier.at(0));
  return [...(base ? listDropped(context, base, attempt) : []), ...listReplacedHooks(context, attempt, command)];
}

function findDeletion(context: CheckContext, record: NamedObject, name: string): HelmDeletion[] {
  const all = listRevisions(context.informers, { name, namespace: record.namespace ?? "" });
  const [latest, previous] = all;
  // After an automatic rollback, the user repairs the cause and repeats the upgrade.
  const wasRolledBack =
    latest.status === "deployed" &&
    previous?.status === "failed" &&
    latest.read().description.startsWith("Rollback to");
  const revisions = wasRolledBack ? [previous, latest] : all;
  const [attempt] = revisions;
  const { number, status = "" } = attempt;
  if (!/^(failed$|pending-|uninstalling$)/.test(status) || attempt.read().isUnreadable) return [];
  return [
    {
      record,
      revision:
        status === "uninstalling"
          ? say`the uninstallation of Helm release ${name}`
          : say`revision ${number} of Helm release ${name}`,
      when: status === "failed" ? say`if that upgrade is repeated and succeeds` : say`when Helm goes on`,
      objects: listDeletedBy(context, revisions),
      namespaces: [...new Set(attempt.read().objects.map((object) => homeOf(attempt, object)))],
      wasRolledBack,
    },
  ];
}

export const listHelmDeletions = (context: CheckContext): HelmDeletion[] =>
  ["Secret", "ConfigMap"].flatMap((kind) =>
    latestRecords(listRecords(context.informers, kind, "")).flatMap((record) =>
      findDeletion(context, refOf(kind, record), record.metadata.labels?.name ?? ""),
    ),
  );
