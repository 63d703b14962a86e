/** Reads Helm's record of each revision of a release, a labelled Secret or ConfigMap. Source: Helm's pkg/storage/driver. */

import { gunzipSync } from "node:zlib";
import { parse } from "yaml";
import { unlessThrows } from "../../api/machinery/unless-throws.js";
import { type ApiObject, CONFIG_MAPS, SECRETS } from "../../client/api.js";
import type { NamedObject } from "../../client/explanations/phrase.js";
import type { Informers } from "../../client/index.js";
import type { ConfigObject } from "../../kubelet/pod/start-inputs.js";
import type { CheckSubject } from "./workloads.js";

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
}

interface ReleaseManifest {
  readonly apiVersion?: string;
  readonly kind?: string;
  readonly metadata?: Pick<ApiObject["metadata"], "name" | "namespace" | "labels" | "annotations">;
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
  readonly hooks?: readonly StoredHook[];
}

export const revisionOf = ({ metadata }: ApiObject): number => Number(metadata.labels?.version);

const namespaceKeys = ({ metadata: { namespace = "", labels } }: ApiObject): string[] =>
  labels?.owner === "helm" && labels.name ? ["", namespace] : [];

/** Lists the records of all releases in a namespace, or in all if it is "". `kind` is Secret or ConfigMap. */
export function listRecords(informers: Informers, kind: string, namespace: string): readonly ConfigObject[] {
  const informer = informers.informer<ConfigObject>(kind === "Secret" ? SECRETS : CONFIG_MAPS);
  informer.addIndex("helm-records", namespaceKeys);
  return informer.byIndex("helm-records", namespace);
}

export function latestRecords(records: readonly ConfigObject[]): ConfigObject[] {
  const oldestFirst = records.toSorted((a, b) => revisionOf(a) - revisionOf(b));
  const releaseKey = ({ metadata }: ConfigObject): string => `${metadata.namespace}/${metadata.labels?.name}`;
  return [...new Map(oldestFirst.map((record) => [releaseKey(record), record])).values()];
}

const parseManifest = (text: string): ReleaseManifest | undefined =>
  unlessThrows(() => parse(text, { logLevel: "silent", uniqueKeys: false }));

const RESOURCE_POLICY = "helm.sh/resource-policy";

/** An upgrade reads the live object, and honours only this exact value. Source: Helm's pkg/kube/client.go. */
export const isKeptByUpgrade = ({ metadata }: ApiObject): boolean => metadata.annotations?.[RESOURCE_POLICY] === "keep";

/** An uninstall reads only the head of each stored document, so a list decides for its items. Source: resource_policy.go. */
const isKeptByUninstall = (document: ReleaseManifest | undefined): boolean =>
  String(document?.metadata?.annotations?.[RESOURCE_POLICY]).trim().toLowerCase() === "keep";

/** Helm unpacks lists. */
function listObjects(manifest: ReleaseManifest | undefined, isKept = isKeptByUninstall(manifest)): ReleaseObject[] {
  if (Array.isArray(manifest?.items)) return manifest.items.flatMap((item) => listObjects(item, isKept));
  const { apiVersion, kind, metadata } = manifest ?? {};
  return kind ? [{ apiVersion, kind, name: metadata?.name, namespace: metadata?.namespace, isKept }] : [];
}

/** Charts have megabytes of dashboards and schemas, so this first tries the fields that identify an object. */
function identify(document: string): ReleaseObject[] {
  const fields = document.split(/^(?=[a-z])/m).filter((field) => /^(apiVersion|kind|metadata|items):/.test(field));
  const objects = listObjects(parseManifest(fields.join("\n")));
  const isComplete = objects.length > 0 && objects.every(({ kind, name }) => name && !kind?.endsWith("List"));
  return isComplete ? objects : listObjects(parseManifest(document));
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
function decode(kind: string, { data }: ConfigObject): HelmRelease {
  try {
    const stored = kind === "Secret" ? atob(data?.release ?? "") : (data?.release ?? "");
    const json = gunzipSync(Buffer.from(stored, "base64"), { maxOutputLength: MAX_RELEASE_BYTES });
    const { info, manifest = "", hooks = [] }: StoredRelease = JSON.parse(json.toString());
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
export function readRelease(kind: string, record: ConfigObject): HelmRelease {
  const release = decoded.get(record) ?? decode(kind, record);
  decoded.set(record, release);
  return release;
}

export interface HelmRevision {
  readonly number: number;
  /** The UID of the revision's record. */
  readonly uid: string | undefined;
  readonly status: string | undefined;
  /** The namespace of the release, and so of each object whose manifest names none. */
  readonly namespace: string;
  read(): HelmRelease;
}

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

/** Lists the revisions of a release, the latest first. */
export function listRevisions(informers: Informers, { name, namespace }: HelmInstallation): HelmRevision[] {
  return ["Secret", "ConfigMap"]
    .flatMap((kind) =>
      listRecords(informers, kind, namespace)
        .filter(({ metadata }) => metadata.labels?.name === name)
        .map((record) => ({
          number: revisionOf(record),
          uid: record.metadata.uid,
          status: record.metadata.labels?.status,
          namespace,
          read: () => readRelease(kind, record),
        })),
    )
    .sort((a, b) => b.number - a.number);
}

/** Lists the revisions of the release that has installed an object. */
export function listRevisionsOf(informers: Informers, object: ApiObject): HelmRevision[] {
  const release = releaseOf(object);
  return release ? listRevisions(informers, release) : [];
}

export function installationOf(informers: Informers, object: ApiObject): HelmInstallation | undefined {
  const release = releaseOf(object);
  const latest = listRevisionsOf(informers, object).at(0);
  return release && { ...release, revision: latest && { number: latest.number, uid: latest.uid } };
}

/** Helm does not annotate a hook with its release, so this looks for the hook in the releases of its namespace. */
export function findReleaseOfHook(informers: Informers, hook: NamedObject): HelmInstallation | undefined {
  const { namespace = "" } = hook;
  for (const driver of ["Secret", "ConfigMap"]) {
    for (const record of latestRecords(listRecords(informers, driver, namespace))) {
      const object = readRelease(driver, record).objects.find(
        ({ kind, name, events }) => events && kind === hook.kind && name === hook.name,
      );
      const { labels, uid } = record.metadata;
      const revision = { number: revisionOf(record), uid };
      if (object) return { name: labels?.name ?? "", namespace, revision };
    }
  }
  return undefined;
}

/** After `uninstall --keep-history`, the next installation replaces the status, and writes this description. */
const wasUninstalled = ({ status, read }: HelmRevision): boolean =>
  status?.startsWith("uninstall") || (status === "superseded" && read().description === "superseded by new release");

/** Whether the release has not been uninstalled since. `--history-max` removes the oldest records. */
export function isSameInstallation(informers: Informers, installation: HelmInstallation): boolean {
  const { revision } = installation;
  if (!revision) return true;
  const since = listRevisions(informers, installation).filter(({ number }) => number >= revision.number);
  const isReplaced = since.some(({ number, uid }) => number === revision.number && uid !== revision.uid);
  return since.length > 0 && !isReplaced && !since.some(wasUninstalled);
}

const findObject = (revision: HelmRevision, object: NamedObject): ReleaseObject | undefined =>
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

/** An uninstall deletes the objects of the latest revision, even if that revision has failed. */
export function isDeletedByUninstall(informers: Informers, { ref, object }: CheckSubject): boolean {
  const latest = listRevisionsOf(informers, object).at(0);
  const stored = latest && !wasUninstalled(latest) && findObject(latest, ref);
  return stored ? !stored.isKept && !stored.events : false;
}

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
