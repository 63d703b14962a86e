/** Reports pods and claims that differ from their StatefulSet in a way that its controller never corrects. */
import { isKind } from "../../api/kinds/conventions.js";
import { storageClassOf } from "../../api/kinds/core/storage.js";
import { groupBy } from "../../api/machinery/lists.js";
import { compareQuantity } from "../../api/machinery/quantity.js";
import {
  type ApiObject,
  PERSISTENT_VOLUME_CLAIMS,
  type PersistentVolumeClaim,
  type Pod,
  STORAGE_CLASSES,
  type StatefulSet,
} from "../../client/api.js";
import { command, formatPatch, kubectl } from "../../client/component/commands.js";
import { podRef, refOf } from "../../client/component/journal.js";
import { advise, deleting, type Fix, type Phrase, say } from "../../client/component/phrase.js";
import { isPodActive, isPodReady } from "../../client/helpers/pod-util.js";
import type { Informers } from "../../client/index.js";
import { parentAndOrdinal, revisionOf } from "../../controllers/statefulset/identity.js";
import type { CheckRule } from "../context.js";
import { formatList, type RawFinding } from "../finding.js";
import { podsOf, subjectOf } from "../workloads.js";

interface TemplateClaim {
  readonly template: PersistentVolumeClaim;
  readonly claim: PersistentVolumeClaim;
  readonly ordinal: number;
}

interface SmallClaims {
  readonly message: Phrase;
  readonly facts: readonly Phrase[];
  /** Absent if the claims cannot be expanded. */
  readonly fix?: Fix;
}

const nameOf = ({ metadata }: ApiObject): string => metadata.name ?? "";
const requestOf = ({ spec }: PersistentVolumeClaim): string => spec?.resources?.requests?.storage ?? "0";
const sizeOf = (claim: PersistentVolumeClaim): string => claim.status?.capacity?.storage ?? requestOf(claim);

/** Lists the bound claims that are named after the set's templates, including those that a scale-down has retained. */
export function listTemplateClaims(informers: Informers, set: StatefulSet): TemplateClaim[] {
  const claims = informers.informer(PERSISTENT_VOLUME_CLAIMS);
  claims.addIndex("name-prefix", (claim) => [`${claim.metadata.namespace}/${parentAndOrdinal(nameOf(claim)).parent}`]);
  // Of templates with the same name, the last counts.
  const templates = new Map(set.spec.volumeClaimTemplates?.map((template) => [nameOf(template), template]));
  return [...templates].flatMap(([name, template]) =>
    claims
      .byIndex("name-prefix", `${set.metadata.namespace}/${name}-${nameOf(set)}`)
      .filter(({ metadata, status }) => status?.phase === "Bound" && !metadata.deletionTimestamp)
      .map((claim) => ({ template, claim, ordinal: parentAndOrdinal(nameOf(claim)).ordinal }))
      .sort((a, b) => a.ordinal - b.ordinal),
  );
}

export function adviseOnSmallClaims(informers: Informers, set: StatefulSet): SmallClaims[] {
  const small = listTemplateClaims(informers, set).filter(({ template, claim }) =>
    [requestOf(claim), sizeOf(claim)].every((size) => compareQuantity(size, requestOf(template)) < 0),
  );
  const groups = groupBy(small, ({ template, claim }) =>
    [nameOf(template), storageClassOf(claim), sizeOf(claim)].join(),
  );
  return [...groups.values()].map((group) => {
    const [{ template, claim }] = group;
    const names = group.map((member) => nameOf(member.claim));
    const message = say`claim ${formatList(names)} has ${sizeOf(claim)}, but its template has ${requestOf(template)}`;
    const className = storageClassOf(claim) ?? "";
    if (!informers.informer(STORAGE_CLASSES).get("", className)?.allowVolumeExpansion)
      return {
        message,
        facts: [
          say`claim ${formatList(names)} cannot grow, because its StorageClass (${className || "<none>"}) does not allow expansion`,
        ],
      };
    const patch = formatPatch({ spec: { resources: { requests: { storage: requestOf(template) } } } });
    const expand = command(
      "kubectl",
      "patch",
      "pvc",
      ...names,
      "-n",
      set.metadata.namespace ?? "",
      "--type=merge",
      "-p",
      patch,
    );
    return { message, facts: [], fix: advise`expand the claims: ${expand}` };
  });
}

/** The settings of a claim that cannot change. A template that leaves a setting out accepts any value. */
const FIXED_SETTINGS: Readonly<Record<string, (claim: PersistentVolumeClaim) => string | undefined>> = {
  storageClassName: storageClassOf,
  accessModes: ({ spec }) => spec?.accessModes?.toSorted().join(),
  volumeMode: ({ spec }) => spec?.volumeMode,
};

function describeOtherSettings(claims: readonly TemplateClaim[]): Phrase[] {
  return Object.entries(FIXED_SETTINGS).flatMap(([setting, read]) => {
    const different = claims.filter(({ template, claim }) => read(template) && read(template) !== read(claim));
    return [...groupBy(different, ({ template, claim }) => `${nameOf(template)}/${read(claim)}`).values()].map(
      (group) => {
        const [{ template, claim }] = group;
        const names = formatList(group.map((member) => nameOf(member.claim)));
        return say`claim ${names} has ${`${setting} ${read(claim) || "<none>"}`}, but its template has ${read(template)}`;
      },
    );
  });
}

/** Whether a change of the pod template replaces every pod. */
export const replacesAllPods = ({ spec: { updateStrategy } }: StatefulSet): boolean =>
  updateStrategy?.type !== "OnDelete" && !updateStrategy?.rollingUpdate?.partition;

/** A rolling restart would wait for a pod that is not ready. */
export const adviseReplacingPods = (set: StatefulSet, pods: readonly Pod[]): Fix =>
  replacesAllPods(set) && pods.every(isPodReady)
    ? advise`restart the pods: ${kubectl("rollout restart", refOf("StatefulSet", set))}`
    : advise`replace the pods, one at a time: ${pods.map((pod) => kubectl("delete", podRef(pod))).join(", ")}`;

/** The controller sets a pod's subdomain only when it creates the pod. Source: initIdentity in stateful_set_utils.go. */
function checkSubdomains(informers: Informers, set: StatefulSet): RawFinding[] {
  const { serviceName } = set.spec;
  const subject = subjectOf("StatefulSet", set);
  const isBeingReplaced = (pod: Pod): boolean => replacesAllPods(set) && revisionOf(pod) !== set.status?.updateRevision;
  const outdated = podsOf(informers, subject).filter(
    (pod) => isPodActive(pod) && pod.spec.subdomain !== serviceName && !isBeingReplaced(pod),
  );
  if (!serviceName || outdated.length === 0) return [];
  return [
    {
      severity: "warning",
      code: "OutdatedPod",
      object: subject.ref,
      field: "",
      message: say`pod ${formatList(outdated.map(nameOf))} has the subdomain ${outdated[0].spec.subdomain || "<none>"}, and so has no DNS name below its serviceName ${serviceName}`,
      fix: deleting([subject.ref], adviseReplacingPods(set, outdated)),
    },
  ];
}

export const checkStatefulSetDrift: CheckRule = ({ informers }, { ref, object }) => {
  if (!isKind(object, "StatefulSet", ref.kind)) return [];
  const common = { code: "OutdatedClaim", object: ref, field: "" } as const;
  return [
    ...checkSubdomains(informers, object),
    ...adviseOnSmallClaims(informers, object).map(
      (small): RawFinding => ({ ...common, severity: "warning", ...small }),
    ),
    ...describeOtherSettings(listTemplateClaims(informers, object)).map(
      (message): RawFinding => ({ ...common, severity: "note", message }),
    ),
  ];
};
