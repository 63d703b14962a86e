/** Selects what an upgrade would meet in a recorded cluster, besides its own objects. Other workloads stay out. */
import { type ConventionalObject, isKind } from "../../../api/kinds/conventions.js";
import { groupOf } from "../../../api/kinds/kind.js";
import type { ApiObject } from "../../../api/kinds/object.js";
import type { PersistentVolume, PersistentVolumeClaim } from "../../../api/kinds/schema/api/core.v1.js";
import { stringifyLossless } from "../../../api/machinery/exact.js";
import { isWebhook } from "../../../cluster/manifests/dependencies.js";
import type { ManifestObject } from "../../../cluster/manifests/read.js";
import type { RecordedEntry } from "../../../cluster/manifests/recording-file.js";
import { keyOfObject } from "../../../diagnosis/findings/finding.js";
import { WORKLOADS } from "../../../diagnosis/objects/workloads.js";
import { readChartTexts } from "../chart-files.js";
import { isCustom, listNamed, nameOf } from "../needs.js";
import { decodeBuiltIn, fieldOf } from "../references.js";
import { decodeSecret } from "../secret-values.js";
import type { RenderedChart, RenderedRevision } from "../types.js";
import { nameOfRecorded, type Recording } from "./folder.js";
import { isReleaseRecord } from "./release.js";

const ADMISSION_POLICIES = ["ValidatingAdmissionPolicy", "MutatingAdmissionPolicy"];
/** These act on objects that do not name them. */
export const AMBIENT_KINDS = [
  "ResourceQuota",
  "LimitRange",
  "NetworkPolicy",
  "StorageClass",
  "PriorityClass",
  ...ADMISSION_POLICIES.flatMap((kind) => [kind, `${kind}Binding`]),
];
/** These would have to reach their authority, so they get a stand-in. */
const UNLOADED_NEEDS = new Set(["Issuer", "ClusterIssuer"]);

/** Both revisions, and the namespaces of their objects. */
interface Footprint {
  readonly revisions: readonly RenderedRevision[];
  readonly namespaces: ReadonlySet<string>;
}

export const listNamespaces = (revisions: readonly RenderedRevision[]): Set<string> =>
  new Set(
    revisions.flatMap((revision) => [
      ...(revision.chart ? [revision.namespace] : []),
      ...revision.objects.flatMap((item) => nameOf(item, revision).namespace ?? []),
    ]),
  );

const specOf = ({ object }: ManifestObject): unknown => (object as ConventionalObject).spec;

/** Includes the claims that a scale-down has left, and those that a new StatefulSet would take over. */
function listTemplateClaims(recording: Recording, { revisions, namespaces }: Footprint): RecordedEntry[] {
  const stems = new Set<string>();
  for (const revision of revisions)
    for (const item of revision.objects) {
      const set = item.object.kind === "StatefulSet" ? decodeBuiltIn(item) : undefined;
      if (!set || !isKind(set, "StatefulSet")) continue;
      const { namespace, name } = nameOf(item, revision);
      for (const { metadata } of set.spec?.volumeClaimTemplates ?? [])
        stems.add(`${namespace}/${metadata?.name}-${name}`);
    }
  const claims = recording.list(["PersistentVolumeClaim"], namespaces);
  return claims.filter(({ namespace, name }) => stems.has(`${namespace}/${/^(.*)-\d+$/.exec(name)?.[1]}`));
}

async function readAutoscalers(recording: Recording, { revisions, namespaces }: Footprint): Promise<ManifestObject[]> {
  const keys = new Set(revisions.flatMap((each) => each.objects.map((item) => keyOfObject(nameOf(item, each)))));
  const autoscalers = await recording.read(recording.list(["HorizontalPodAutoscaler"], namespaces));
  return autoscalers.filter((item) => {
    const [kind, name] = ["kind", "name"].map((field) => String(fieldOf(specOf(item), "scaleTargetRef", field)));
    return keys.has(keyOfObject({ kind, namespace: item.object.metadata.namespace, name }));
  });
}

const nodePortsOf = (spec: unknown): unknown[] =>
  [fieldOf(spec, "ports")].flat().flatMap((port) => fieldOf(port, "nodePort") ?? []);

/** A node port can have only one Service in the whole cluster. */
async function readPortOwners(recording: Recording, { objects }: RenderedRevision): Promise<ManifestObject[]> {
  const services = objects.filter(({ object }) => object.kind === "Service");
  const wanted = new Set(services.flatMap(({ object }) => nodePortsOf(object.spec)));
  if (wanted.size === 0) return [];
  const recorded = await recording.read(recording.list(["Service"]));
  return recorded.filter((item) => nodePortsOf(specOf(item)).some((port) => wanted.has(port)));
}

/** Lists the Services whose names the objects have anywhere, as in a variable, a command or a configuration file. */
function listMentionedServices(recording: Recording, objects: readonly ApiObject[], { namespaces }: Footprint) {
  const texts = objects.map((object) =>
    object.kind === "Secret" ? [...decodeSecret(object).values()].join() : stringifyLossless(object),
  );
  const hosts = texts.flatMap((text) => text.replaceAll(/\\[nt]/g, " ").match(/[a-z\d][a-z\d.-]*/g) ?? []);
  const mentioned = new Set(hosts.map((host) => host.split(".", 2).join(".")));
  const isMentioned = ({ namespace = "", name }: RecordedEntry): boolean =>
    mentioned.has(`${name}.${namespace}`) || (namespaces.has(namespace) && mentioned.has(name));
  return recording.list(["Service"]).filter(isMentioned);
}

/** Matches the kind, the namespace and the name of a `lookup`, as far as they are literals. */
const LOOKUP = /\blookup\s+(?:"[^"]*"|\([^()]*\)|\S+)\s+(?:"(\w+)"|\S+)\s+(?:"([\w-]*)"|\S+)(?:\s+"([^"]+)")?/g;
/** Charts pass the kind of these to a helper. */
const USUAL_LOOKUPS = ["Secret", "ConfigMap"];

/** A template can compute a name, so this has all objects of the kind, in the namespaces that the call can mean. */
function listLookups(recording: Recording, text: string, { namespaces }: Footprint): RecordedEntry[] {
  const calls = new Map(text.matchAll(LOOKUP).map((call) => [call.slice(1).join(), call]));
  return [...calls.values()].flatMap(([, kind, namespace, name]) =>
    recording.entries.filter((entry) => {
      const hasKind = kind ? entry.kind === kind : USUAL_LOOKUPS.includes(entry.kind);
      const isInReach =
        !entry.namespace || (namespace ? entry.namespace === namespace : namespaces.has(entry.namespace));
      return hasKind && isInReach && (!name || entry.name === name);
    }),
  );
}

/** These would run pods, call a server, or need a kubelet. */
const isInert = (entry: RecordedEntry): boolean =>
  !WORKLOADS.has(entry.kind) &&
  entry.kind !== "Node" &&
  !isWebhook({ ...entry, metadata: {} }) &&
  !isReleaseRecord(entry);

/** Returns what the templates may look up, and the CRDs that they may ask `.Capabilities` for. */
async function listChartInputs(recording: Recording, chart: RenderedChart, footprint: Footprint) {
  const found: RecordedEntry[] = [];
  const crds = Map.groupBy(recording.list(["CustomResourceDefinition"]), ({ name }) => name.replace(/^[^.]*\./, ""));
  for await (const text of readChartTexts(chart.folder, "**/templates/**")) {
    found.push(...listLookups(recording, text ?? "", footprint).filter(isInert));
    for (const [group, entries] of crds) if (text?.includes(`"${group}/`)) found.push(...entries);
  }
  return found;
}

function listPolicyParameters(recording: Recording, policies: readonly ManifestObject[], { namespaces }: Footprint) {
  const places = new Set<unknown>([undefined, ...namespaces]);
  for (const binding of policies) places.add(fieldOf(specOf(binding), "paramRef", "namespace"));
  const kinds = new Set(policies.map((policy) => fieldOf(specOf(policy), "paramKind", "kind")));
  return recording.entries.filter((entry) => kinds.has(entry.kind) && places.has(entry.namespace) && isInert(entry));
}

/** Returns the volumes of the claims, and the free ones if a claim may be new. */
async function readVolumes(recording: Recording, items: readonly ManifestObject[], mayClaim: boolean) {
  const claims = items.filter(({ object }) => object.kind === "PersistentVolumeClaim");
  const names = claims.flatMap(({ object }) => (object as PersistentVolumeClaim).spec?.volumeName ?? []);
  const bound = await recording.read(names.map((name) => recording.find({ kind: "PersistentVolume", name })));
  // A provisioner names a volume after its claim, so only the others are worth reading.
  const handMade = recording.list(["PersistentVolume"]).filter(({ name }) => mayClaim && !name.startsWith("pvc-"));
  const isFree = ({ object }: ManifestObject): boolean => {
    const { namespace, name = "", uid } = (object as PersistentVolume).spec?.claimRef ?? {};
    return !uid && !recording.find({ kind: "PersistentVolumeClaim", namespace, name });
  };
  return [...bound, ...(await recording.read(handMade)).filter(isFree)];
}

export function findCrd(recording: Recording, type: { apiVersion?: string | undefined; kind?: string | undefined }) {
  const served = recording.findKind({ apiVersion: type.apiVersion, kind: type.kind ?? "" });
  const isPossible = served && groupOf(served.apiVersion) !== "";
  return isPossible ? recording.find({ kind: "CustomResourceDefinition", name: served.resource }) : undefined;
}

/** `own` is not repeated in the result. */
export async function selectSurroundings(
  recording: Recording,
  current: RenderedRevision,
  old: RenderedRevision,
  own: readonly ManifestObject[],
): Promise<ManifestObject[]> {
  const revisions = [current, old];
  const footprint = { revisions, namespaces: listNamespaces(revisions) };
  const needs = revisions.flatMap(listNamed).filter(({ kind }) => !UNLOADED_NEEDS.has(kind));
  const ambient = await recording.read(recording.list(AMBIENT_KINDS, footprint.namespaces));
  const needed = await recording.read(needs.map((need) => recording.find(need)));
  const named = await recording.read([
    // Its pull secrets are added to the pods.
    ...[...footprint.namespaces].map((namespace) =>
      recording.find({ kind: "ServiceAccount", namespace, name: "default" }),
    ),
    ...listTemplateClaims(recording, footprint),
    ...listPolicyParameters(recording, ambient, footprint),
    ...(current.chart ? await listChartInputs(recording, current.chart, footprint) : []),
  ]);
  const configuration = [...current.objects, ...old.objects, ...needed].map(({ object }) => object);
  const items = [
    ...own,
    ...ambient,
    ...needed,
    ...named,
    ...(await recording.read(listMentionedServices(recording, configuration, footprint))),
    ...(await readAutoscalers(recording, footprint)),
    ...(await readPortOwners(recording, current)),
  ];

  const mayClaim = current.objects.some(({ object }) => ["PersistentVolumeClaim", "StatefulSet"].includes(object.kind));
  const types = [...items, ...current.objects.filter(isCustom)].map(({ object }) => object);
  const foundations = await recording.read([
    ...types.map((object) => findCrd(recording, object)),
    ...items.map(({ object }) => recording.find({ kind: "Namespace", name: object.metadata.namespace ?? "" })),
  ]);
  const all = [...items, ...(await readVolumes(recording, items, mayClaim)), ...foundations];
  const unique = Map.groupBy(all, (item) => recording.find(nameOfRecorded(item)));
  return [...unique.values()].map(([first]) => first).filter((item) => !own.includes(item));
}
