/** Reads Helm's record of each revision of a release, a labelled Secret or ConfigMap. Source: Helm's pkg/storage/driver. */

import { gunzipSync } from "node:zlib";
import { parse } from "yaml";
import { unlessThrows } from "../../api/machinery/unless-throws.js";
import { type ApiObject, CONFIG_MAPS, SECRETS, type StatefulSet } from "../../client/api.js";
import { refOf } from "../../client/explanations/journal.js";
import { type NamedObject, type Phrase, say } from "../../client/explanations/phrase.js";
import type { Informers } from "../../client/index.js";
import type { Autoscaler } from "../../controllers/horizontalpodautoscaler/plan.js";
import type { ConfigObject } from "../../kubelet/pod/start-inputs.js";
import { listByIndex } from "./volumes.js";

const MAX_RELEASE_BYTES = 16 * 1024 * 1024;

export interface ReleaseObject {
  readonly apiVersion: string | undefined;
  readonly kind: string | undefined;
  readonly name: string | undefined;
  readonly namespace: string | undefined;
  /** For a hook, when Helm creates it, such as `post-install`. */
  readonly events?: string;
  /** The phase of a hook's run in this revision, such as `Running`. It is empty if Helm has not started the hook. */
  readonly hookPhase?: string | undefined;
  /** Set for a test whose last run in this revision has failed. */
  readonly failedTest?: { readonly isDeletedOnFailure: boolean; readonly labels: ApiObject["metadata"]["labels"] };
  /** Set for a hook that Helm deletes before it creates the hook again. */
  readonly isReplacedHook?: boolean;
  /** Whether the manifest tells an uninstall to leave the object alone. */
  readonly isKept: boolean;
  /** The spec of a StatefulSet. Nothing has validated it, because the API server may have refused the revision. */
  readonly setSpec?: Partial<StatefulSet["spec"]> | undefined;
  /** The same for a HorizontalPodAutoscaler. */
  readonly autoscalerSpec?: Partial<Autoscaler["spec"]> | undefined;
}

interface ReleaseManifest {
  readonly apiVersion?: string;
  readonly kind?: string;
  readonly metadata?: Pick<ApiObject["metadata"], "name" | "namespace" | "labels" | "annotations">;
  readonly spec?: ReleaseObject["setSpec"] & ReleaseObject["autoscalerSpec"];
  readonly items?: ReleaseManifest[];
}

interface HelmRelease {
  readonly description: string;
  readonly objects: readonly ReleaseObject[];
  readonly isUnreadable?: true;
}

interface StoredHook {
  readonly manifest: string;
  readonly events: readonly string[];
  readonly last_run?: { readonly phase?: string; readonly started_at?: string };
  readonly delete_policies?: readonly string[];
}

interface StoredRelease {
  readonly info?: { readonly description?: string; readonly last_deployed?: string };
  readonly manifest?: string;
  /** The values that the user has passed. */
  readonly config?: unknown;
  readonly hooks?: readonly StoredHook[];
}

const parseManifest = (text: string): ReleaseManifest | undefined =>
  unlessThrows(() => parse(text, { logLevel: "silent", uniqueKeys: false }));

const RESOURCE_POLICY = "helm.sh/resource-policy";

/** An upgrade reads the live object, and honours only this exact value. Source: Helm's pkg/kube/client.go. */
export const isKeptByUpgrade = ({ metadata }: ApiObject): boolean => metadata.annotations?.[RESOURCE_POLICY] === "keep";

/**
 * An uninstall spares a document with any policy, and reads only its head, so a list decides for its items.
 * Source: filterManifestsToKeep in Helm's pkg/action.
 */
const isKeptByUninstall = (document: ReleaseManifest | undefined): boolean =>
  document?.metadata?.annotations?.[RESOURCE_POLICY] !== undefined;

/** Helm unpacks lists. */
function listObjects(manifest: ReleaseManifest | undefined, isKept = isKeptByUninstall(manifest)): ReleaseObject[] {
  if (Array.isArray(manifest?.items)) return manifest.items.flatMap((item) => listObjects(item, isKept));
  const { apiVersion, kind, metadata, spec } = manifest ?? {};
  const setSpec = kind === "StatefulSet" && apiVersion === "apps/v1" ? spec : undefined;
  const autoscalerSpec = kind === "HorizontalPodAutoscaler" ? spec : undefined;
  const { name, namespace } = metadata ?? {};
  return kind ? [{ apiVersion, kind, name, namespace, isKept, setSpec, autoscalerSpec }] : [];
}

/** Charts have megabytes of dashboards and schemas, so this first tries the fields that identify an object. */
function identify(document: string): ReleaseObject[] {
  const fields = document.split(/^(?=[a-z])/m).filter((field) => /^(apiVersion|kind|metadata|items):/.test(field));
  const objects = listObjects(parseManifest(fields.join("\n")));
  const isComplete = ({ kind = "", name }: ReleaseObject) => name && !/(StatefulSet|Autoscaler|List)$/.test(kind);
  return objects.length > 0 && objects.every(isComplete) ? objects : listObjects(parseManifest(document));
}

function readFailedTest(hook: StoredHook, deployedAt = ""): ReleaseObject["failedTest"] {
  const { phase, started_at: startedAt = "" } = hook.last_run ?? {};
  // A rollback copies the hooks of the earlier revision, with their results.
  const isInherited = Date.parse(startedAt) < Date.parse(deployedAt);
  if (!hook.events.includes("test") || phase !== "Failed" || isInherited) return undefined;
  return {
    isDeletedOnFailure: hook.delete_policies?.includes("hook-failed") ?? false,
    labels: parseManifest(hook.manifest)?.metadata?.labels,
  };
}

/** A release is JSON, compressed and in base64. A Secret adds its own layer of base64. */
export function unpackRelease(kind: string, { data }: ConfigObject): StoredRelease {
  const stored = kind === "Secret" ? atob(data?.release ?? "") : (data?.release ?? "");
  const json = gunzipSync(Buffer.from(stored, "base64"), { maxOutputLength: MAX_RELEASE_BYTES });
  return JSON.parse(json.toString());
}

function decode(kind: string, record: ConfigObject): HelmRelease {
  try {
    const { info, manifest = "", hooks = [] } = unpackRelease(kind, record);
    const objects = [
      ...manifest.split(/^---(?=\s|$)/m).flatMap(identify),
      ...hooks.flatMap((hook) =>
        identify(hook.manifest).map((object) => ({
          ...object,
          events: hook.events.join(", "),
          hookPhase: hook.last_run?.phase,
          failedTest: readFailedTest(hook, info?.last_deployed),
          isReplacedHook: !hook.delete_policies?.length || hook.delete_policies.includes("before-hook-creation"),
        })),
      ),
    ];
    return { description: info?.description?.trim() ?? "", objects };
  } catch {
    return { description: "", objects: [], isUnreadable: true };
  }
}

const decoded = new WeakMap<ConfigObject, HelmRelease>();

/** An unreadable record gives an empty release. */
function readRelease(kind: string, record: ConfigObject): HelmRelease {
  const release = decoded.get(record) ?? decode(kind, record);
  decoded.set(record, release);
  return release;
}

export interface HelmRevision {
  readonly release: string;
  /** The Secret or ConfigMap that stores the revision. */
  readonly record: NamedObject;
  readonly number: number;
  /** The UID of the revision's record. */
  readonly uid: string | undefined;
  readonly status: string;
  /** The namespace of the release, and so of each object whose manifest names none. */
  readonly namespace: string;
  read(): HelmRelease;
}

export const nameRevision = ({ number, release }: HelmRevision): Phrase =>
  say`revision ${number} of Helm release ${release}`;

/** A release as it was at some moment. A release that is installed again has the same name, but other records. */
export interface HelmInstallation {
  readonly name: string;
  readonly namespace: string;
  readonly revision?: Pick<HelmRevision, "number" | "uid"> | undefined;
}

export const releaseNameOf = ({ metadata }: ApiObject): string | undefined =>
  metadata.annotations?.["meta.helm.sh/release-name"];

function releaseOf(object: ApiObject): HelmInstallation | undefined {
  const name = releaseNameOf(object);
  return name ? { name, namespace: object.metadata.annotations?.["meta.helm.sh/release-namespace"] ?? "" } : undefined;
}

const recordKeys = ({ metadata: { namespace = "", labels } }: ApiObject): string[] =>
  labels?.owner === "helm" && labels.name ? ["", namespace, `${namespace}/${labels.name}`] : [];

function toRevision(kind: string, record: ConfigObject): HelmRevision {
  const { uid, namespace = "", labels: { name: release = "", version, status = "" } = {} } = record.metadata;
  const read = () => readRelease(kind, record);
  return { release, record: refOf(kind, record), number: Number(version), uid, status, namespace, read };
}

const listByKey = (informers: Informers, key: string): HelmRevision[] =>
  Object.entries({ Secret: SECRETS, ConfigMap: CONFIG_MAPS })
    .flatMap(([kind, resource]) => {
      const records = listByIndex(informers.informer<ConfigObject>(resource), "helm-records", recordKeys, key);
      return records.map((record) => toRevision(kind, record));
    })
    .sort((a, b) => b.number - a.number);

/** Lists the revisions of a release, the latest first. */
export const listRevisions = (informers: Informers, { name, namespace }: HelmInstallation): HelmRevision[] =>
  listByKey(informers, `${namespace}/${name}`);

/** Lists the revisions of each release in a namespace, or in all. */
export const listReleases = (informers: Informers, namespace = ""): HelmRevision[][] => [
  ...Map.groupBy(listByKey(informers, namespace), (each) => `${each.namespace}/${each.release}`).values(),
];

/** Lists the revisions of the release that has installed an object. */
export function listRevisionsOf(informers: Informers, object: ApiObject): HelmRevision[] {
  const release = releaseOf(object);
  return release ? listRevisions(informers, release) : [];
}

const identityOf = ({ number, uid }: HelmRevision) => ({ number, uid });

export function installationOf(informers: Informers, object: ApiObject): HelmInstallation | undefined {
  const release = releaseOf(object);
  const latest = listRevisionsOf(informers, object).at(0);
  return release && { ...release, revision: latest && identityOf(latest) };
}

/** Helm does not annotate a hook with its release, so this looks for the hook in the releases of its namespace. */
export function findReleaseOfHook(informers: Informers, hook: NamedObject): HelmInstallation | undefined {
  const [latest] = listReleases(informers, hook.namespace).find(([each]) => findObject(each, hook)?.events) ?? [];
  return latest && { name: latest.release, namespace: latest.namespace, revision: identityOf(latest) };
}

/** After `uninstall --keep-history`, the next installation replaces the status, and writes this description. */
export const wasUninstalled = ({ status, read }: HelmRevision): boolean =>
  status.startsWith("uninstall") || (status === "superseded" && read().description === "superseded by new release");

/** An upgrade starts from the deployed revision, but the later ones may have created objects before they failed. */
export function listCurrent(revisions: readonly HelmRevision[]): readonly HelmRevision[] {
  if (revisions.length === 0 || wasUninstalled(revisions[0])) return [];
  const deployed = revisions.findIndex(({ status }) => status === "deployed");
  return revisions.slice(0, Math.max(deployed, 0) + 1);
}

/** Whether the release has not been uninstalled since. `--history-max` removes the oldest records. */
export function isSameInstallation(informers: Informers, installation: HelmInstallation): boolean {
  const { revision } = installation;
  if (!revision) return true;
  const since = listRevisions(informers, installation).filter(({ number }) => number >= revision.number);
  const isReplaced = since.some(({ number, uid }) => number === revision.number && uid !== revision.uid);
  return since.length > 0 && !isReplaced && !since.some(wasUninstalled);
}

export const findObject = (revision: HelmRevision, object: NamedObject): ReleaseObject | undefined =>
  revision
    .read()
    .objects.find(
      ({ kind, name, namespace }) =>
        kind === object.kind &&
        name === object.name &&
        (!object.namespace || object.namespace === (namespace || revision.namespace)),
    );

export const includesObject = (revision: HelmRevision, object: NamedObject): boolean =>
  findObject(revision, object) !== undefined;

/** Finds the revision that has dropped an object, unless a later revision has it again. */
export function findRemoval(
  informers: Informers,
  release: HelmInstallation,
  object: NamedObject,
): { readonly revision: HelmRevision; readonly previous: HelmRevision } | undefined {
  const revisions = listRevisions(informers, release);
  const last = revisions.findIndex((revision) => includesObject(revision, object));
  return last > 0 ? { revision: revisions[last - 1], previous: revisions[last] } : undefined;
}
