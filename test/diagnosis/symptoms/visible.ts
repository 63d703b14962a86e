/**
 * Lists the symptoms as a user of kubectl would, with the API alone, and finds those that a report leaves out.
 * Of the diagnosis, it uses only the table of harmless symptoms.
 */
import type { Cluster, Finding } from "../../../cluster/index.js";
import { HARMLESS_SYMPTOMS } from "../../../diagnosis/symptoms/harmless.js";
import { HttpClient, type Json } from "../../support/http.js";

interface VisibleSymptom {
  readonly about: { readonly kind: string; readonly namespace?: string; readonly name: string };
  /** Undefined if it is gone. */
  readonly object: Json;
  readonly reason: string;
  readonly message: string;
  readonly count?: number;
}

const WORKLOAD_KINDS = ["Deployment", "StatefulSet", "DaemonSet", "Job", "CronJob"];
const DELETION_PATIENCE_MS = 30_000;
/** These say that a step is tried again, so they end when the object works, or is gone. */
const RETRY = /^(Failed(?!PreStop)|BackOff$|Unhealthy|NodeNotReady|ProvisioningFailed|VolumeFailedDelete)/;

async function listEverything(api: HttpClient): Promise<Json[]> {
  const { groups } = (await api.get("/apis")).body;
  const versions = groups.map(({ preferredVersion }: Json) => `/apis/${preferredVersion.groupVersion}`);
  const objects: Json[] = [];
  for (const path of ["/api/v1", ...versions].filter((path) => !/\/(events|metrics)\.k8s\.io/.test(path)))
    for (const { name, kind, verbs } of (await api.get(path)).body.resources)
      if (verbs.includes("list"))
        objects.push(...(await api.get(`${path}/${name}`)).body.items.map((item: Json) => ({ ...item, kind })));
  return objects;
}

const secondsOf = (time: string | undefined): number => Math.floor(Date.parse(time ?? "") / 1000);
const conditionOf = (object: Json, type: string): Json =>
  object.status?.conditions?.find((condition: Json) => condition.type === type && condition.status === "True");
const refOf = ({ kind, metadata: { namespace, name } }: Json) => ({ kind, namespace, name });

/** Whether the columns of `kubectl get` look right. Undefined for kinds whose columns do not tell. */
function looksFine(object: Json): boolean | undefined {
  const { kind, metadata, spec, status = {} } = object;
  if (metadata.deletionTimestamp) return true;
  if (kind === "Pod") return status.phase === "Succeeded" || Boolean(conditionOf(object, "Ready"));
  if (kind === "PersistentVolumeClaim" || kind === "PersistentVolume") return status.phase === "Bound";
  if (kind === "Job") return Boolean(conditionOf(object, "Complete"));
  if (kind === "DaemonSet") return status.numberReady === status.desiredNumberScheduled;
  return spec?.template ? (status.readyReplicas ?? 0) >= spec.replicas : undefined;
}

/** The workloads that own the object, or use it. Names tell those of a pod that is gone. */
function workloadsOf({ about, object }: Pick<VisibleSymptom, "about" | "object">, objects: readonly Json[]): Json[] {
  const neighbours = objects.filter(({ metadata }) => metadata.namespace === about.namespace);
  if (!object)
    return neighbours.filter(
      ({ kind, metadata }) =>
        about.kind === "Pod" && WORKLOAD_KINDS.includes(kind) && about.name.startsWith(`${metadata.name}-`),
    );
  const claim = object.spec?.claimRef ?? (about.kind === "PersistentVolumeClaim" ? about : {});
  const above = objects.filter(
    ({ kind, metadata, spec }) =>
      object.metadata.ownerReferences?.some(({ uid }: Json) => uid === metadata.uid) ||
      (kind === "Pod" &&
        metadata.namespace === claim.namespace &&
        spec.volumes?.some((volume: Json) => volume.persistentVolumeClaim?.claimName === claim.name)),
  );
  return above.flatMap((other) => [other, ...workloadsOf({ about: refOf(other), object: other }, objects)]);
}

function readEvent(event: Json, objects: readonly Json[]): VisibleSymptom[] {
  const { involvedObject: about, reason, message, series, count = series?.count } = event;
  const seenAt = secondsOf(series?.lastObservedTime ?? event.lastTimestamp ?? event.eventTime);
  const object = objects.find(({ metadata }) => metadata.uid === about.uid);
  const symptom = { about, object, reason, message, count };
  const workloads = workloadsOf(symptom, objects);
  if (workloads.some((workload) => conditionOf(workload, "Complete"))) return [];
  if (!object) {
    const isNewer = ({ metadata }: Json): boolean =>
      secondsOf(metadata.creationTimestamp) > seenAt &&
      workloads.some((own) => [metadata.uid, metadata.ownerReferences?.[0].uid].includes(own.metadata.uid));
    const hasNewTemplate = objects.some((other) => other.kind !== "Pod" && isNewer(other));
    return workloads.length === 0 || RETRY.test(reason) || hasNewTemplate ? [] : [symptom];
  }
  const goodSince = secondsOf((conditionOf(object, "Ready") ?? conditionOf(object, "Available"))?.lastTransitionTime);
  if (goodSince > seenAt || (reason === "FailedScheduling" && object.spec.nodeName)) return [];
  // The API does not show whether the probe of a ready pod has passed since.
  const isRetryOver = looksFine(object) && (reason === "Unhealthy" || !(object.kind === "Pod" && goodSince < seenAt));
  return RETRY.test(reason) && (isRetryOver || object.metadata.deletionTimestamp) ? [] : [symptom];
}

function readObject(object: Json, objects: readonly Json[], now: number): VisibleSymptom[] {
  const { metadata, status = {} } = object;
  const symptom = (reason: string, message: string) => ({ about: refOf(object), object, reason, message });
  const bad = (status.conditions ?? []).filter(({ type, status }: Json) =>
    status === "True" ? /Fail|Error|Pressure|Degraded/.test(type) : /^(Ready|Available|ScalingActive)$/.test(type),
  );
  const errors = Object.entries<Json>(status).filter(([field]) => /error$/i.test(field));
  const symptoms = [
    ...bad.map(({ type, reason, message }: Json) => symptom(type, `${reason} ${message}`)),
    ...errors.map(([field, error]) => symptom(field, error.message ?? error)),
    ...(/^(Failed|Lost)$/.test(status.phase) ? [symptom("phase", status.phase)] : []),
  ];
  const isOver = (candidate: Json): boolean => conditionOf(candidate, "Complete");
  if (symptoms.length > 0 && workloadsOf(symptoms[0], objects).some(isOver)) return [];
  if (!metadata.deletionTimestamp) return symptoms;
  // A deletion may wait for the grace period of a pod.
  const deadlines = objects
    .filter((other) => other === object || (other.kind === "Pod" && other.metadata.deletionTimestamp))
    .map((other) => Date.parse(other.metadata.deletionTimestamp));
  return now - Math.max(...deadlines) >= DELETION_PATIENCE_MS ? [symptom("Terminating", "deletion")] : [];
}

const isHarmless = ({ about, reason, message, count = 1 }: VisibleSymptom): boolean =>
  HARMLESS_SYMPTOMS.some(
    (row) =>
      (row.kind ?? about.kind) === about.kind &&
      (row.reasons?.includes(reason) ?? true) &&
      count <= (row.maxCount ?? count) &&
      (row.message?.test(message) ?? true),
  );

/** A finding of the object or its workload must quote the symptom, or say why an object that looks wrong does not work. */
function isReported(symptom: VisibleSymptom, objects: readonly Json[], findings: readonly Finding[]): boolean {
  const places = [symptom.about, ...workloadsOf(symptom, objects).map(refOf)];
  const own = findings.filter(({ object }) =>
    places.some(
      ({ kind, namespace, name }) => object.kind === kind && object.name === name && object.namespace === namespace,
    ),
  );
  if (symptom.reason === "Terminating") return own.some(({ code }) => code === "DeletionHeldUp");
  const isQuoted = ({ message }: Finding) => message.includes(symptom.reason) || message.includes(symptom.message);
  const isSymptom =
    RETRY.test(symptom.reason) || /^(Available|ReplicaFailure|phase|.*(Exceeded|Target))$/.test(symptom.reason);
  const isOfNode = /^(NodeNotReady|Ready)$/.test(symptom.reason);
  return own.some(
    (finding) =>
      isQuoted(finding) ||
      (isSymptom && finding.severity === "error") ||
      (symptom.reason === "Unhealthy" && finding.code === "LivenessProbeFails") ||
      (isOfNode && finding.code === "InjectedFault"),
  );
}

/** Returns the symptoms that are `visible`, and those that are `missing` from the report. The cluster must be idle. */
export async function compareWithApi(cluster: Cluster, findings: readonly Finding[]) {
  const api = new HttpClient(cluster.url, cluster);
  try {
    const objects = await listEverything(api);
    const events = objects.filter(({ kind, type }) => kind === "Event" && type === "Warning");
    const symptoms = [
      ...events.flatMap((event) => readEvent(event, objects)),
      ...objects.flatMap((object) => readObject(object, objects, cluster.clock.now())),
    ].filter((symptom) => !isHarmless(symptom));
    const describe = ({ about, reason, message }: VisibleSymptom) =>
      `${about.kind}/${about.name}: ${reason}: ${message}`;
    const faults: string[] = (await api.get("/mockube/faults")).body.faults.map(({ id }: Json) => id);
    return {
      visible: [...symptoms.map(describe), ...faults],
      missing: [
        ...symptoms.filter((symptom) => !isReported(symptom, objects, findings)).map(describe),
        ...faults.filter((id) => !findings.some(({ message }) => message.includes(`(${id})`))),
      ],
    };
  } finally {
    api.close();
  }
}
