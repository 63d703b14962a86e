/** Finds the passwords that have changed since the data on a volume was initialized. */
import { type ApiObject, PODS, type Pod } from "../../client/api.js";
import { type NamedObject, say } from "../../client/explanations/phrase.js";
import { containersWithFields } from "../../client/helpers/config-references.js";
import { affectsCommand } from "../../kubelet/pod/skips.js";
import {
  type DataCredential,
  digestOf,
  isCorrection,
  isEncryptionKey,
  listCredentials,
} from "../containers/credentials.js";
import { findDatabaseImage } from "../containers/database-images.js";
import { currentConfig, environmentOf, readEntries } from "../containers/settings.js";
import type { CheckContext } from "../context.js";
import { causeIdOf } from "../findings/cause-id.js";
import { formatList, formatObject, keyOfObject, type RawFinding } from "../findings/finding.js";
import { adviseOnChangedPassword, adviseOnCorrectedPassword } from "../fixes/passwords.js";
import { timeOf } from "../objects/fields.js";
import { isSameInstallation, listRevisionsOf, releaseNameOf } from "../objects/helm-records.js";
import { claimRefOf, findClaim } from "../objects/volumes.js";
import { type CheckSubject, podsOf, topWorkloadOf } from "../objects/workloads.js";
import type { HookRecord, VolumeRecord } from "../records/volumes/records.js";
import { listStaleKeys } from "../rules/stale-secrets.js";
import { type DataScope, listVolumeUsers } from "./scope.js";
import { findLiveWorkload } from "./successors.js";

interface UsedVolume {
  readonly volume: VolumeRecord;
  readonly claim: string;
  readonly pod: Pod;
  /** What the pod would read if it started now. */
  readonly current: readonly DataCredential[];
}

interface ComparedCredential extends DataCredential {
  /** The digest of the value with which the data was initialized. */
  readonly firstDigest: string;
}

interface ChangedCredential extends ComparedCredential {
  readonly claim: string;
  readonly workload: CheckSubject;
  readonly hook?: NamedObject;
  /** Set if an earlier installation of the workload has left the claim. */
  readonly isLeftOver?: boolean;
  /** Set if the workload has no claim, and calls the server that has the volume. */
  readonly isOfClient?: boolean;
  /** Set if nothing suggests that the workload uses the value. */
  readonly isIncidental?: boolean;
}

const sourceOf = ({ secret, key }: Pick<DataCredential, "secret" | "key">): string => `${secret}/${key}`;

/** A simulated SQL server compares its accounts with its variables, and so also knows of an `ALTER USER`. */
function comparesPasswords(context: CheckContext, { metadata: { uid = "" }, spec }: Pod): boolean {
  return spec.containers.some(
    ({ name, image = "" }) =>
      findDatabaseImage(image)?.isSql &&
      !context.isMapped(image) &&
      !context.externalProgramOf(uid, name) &&
      !context.skippedCommands(uid, name).some(affectsCommand),
  );
}

/** An upgrade may rename the Secret or its key, or pass the value in a file instead of a variable. */
function listChanged(firstValues: readonly DataCredential[], current: readonly DataCredential[]): ComparedCredential[] {
  return firstValues.flatMap((first) => {
    const sameVariable = current.filter(({ variable }) => variable && variable === first.variable);
    const counterparts = sameVariable.length > 0 ? sameVariable : current.filter(({ key }) => key === first.key);
    if (counterparts.some(({ digest }) => digest === first.digest)) return [];
    const counterpart = counterparts.find(({ secret }) => secret === first.secret) ?? counterparts.at(0);
    return counterpart ? { ...counterpart, firstDigest: first.digest } : [];
  });
}

function listChangedForClients(
  { informers, namespace }: DataScope,
  { volume, claim }: UsedVolume,
): ChangedCredential[] {
  return (volume.clientKeys ?? []).flatMap((first) =>
    findLiveWorkload(informers, first.client.kind, namespace, first.client.name).flatMap((workload) =>
      podsOf(informers, workload)
        .filter(({ metadata, status }) => status?.phase === "Running" && !metadata.deletionTimestamp)
        .flatMap((pod) =>
          listChanged(
            [first],
            listCredentials(pod, () => currentConfig(informers, namespace)),
          ),
        )
        .map((credential) => ({ ...credential, claim, workload, isOfClient: true })),
    ),
  );
}

function listChangedForHooks({ informers, namespace }: DataScope, hooks: Iterable<HookRecord>): HookRecord[] {
  return [...hooks].filter(
    ({ secret, key, digest, installation }) =>
      readEntries(currentConfig(informers, namespace), "Secret", secret, key).some(
        ({ text }) => digestOf(text) !== digest,
      ) && isSameInstallation(informers, installation),
  );
}

/** An uninstall removes the release's records, or marks them, but leaves the claims of a StatefulSet. */
function isFromEarlierInstallation(scope: DataScope, use: UsedVolume, workload: CheckSubject, secret: string): boolean {
  const { informers, namespace } = scope;
  const { volume, claim } = use;
  const { ref, object } = workload;
  if (!releaseNameOf(object)) {
    const claimedAt = timeOf(findClaim(informers, namespace, claim)?.metadata.creationTimestamp);
    const isNewer = (other?: ApiObject): boolean => timeOf(other?.metadata.creationTimestamp) > claimedAt;
    const isOfTemplate = ref.kind === "StatefulSet" && volume.mounts.some(({ user }) => user.replica);
    return isOfTemplate && isNewer(object) && isNewer(currentConfig(informers, namespace)("Secret", secret));
  }
  const revisions = listRevisionsOf(informers, object);
  const first = revisions.find(({ uid }) => uid === volume.firstRevisionUid);
  if (first)
    return !isSameInstallation(informers, {
      name: releaseNameOf(object) ?? "",
      namespace: first.namespace,
      revision: first,
    });
  return volume.firstRevisionUid !== undefined && revisions.at(-1)?.number === 1;
}

/**
 * Whether the pod only gets the value with a whole Secret that other programs get too, as when a chart gives its Secrets
 * to every component. A variable that is named after the image, such as `RABBITMQ_PASSWORD`, is the program's own.
 */
function isIncidental({ informers }: CheckContext, pod: Pod, { secret, variable }: DataCredential): boolean {
  const { namespace } = pod.metadata;
  const find = currentConfig(informers, namespace);
  const imagesOf = ({ spec }: Pod): string[] => spec.containers.map(({ image = "" }) => image);
  const [prefix] = variable?.toLowerCase().split("_") ?? [];
  if (!variable || imagesOf(pod).some((image) => findDatabaseImage(image) || image.includes(prefix))) return false;
  const fields = containersWithFields(pod.spec).flatMap(
    ([container]) => environmentOf(container, "", find).get(variable)?.field ?? [],
  );
  const isOtherReader = (other: Pod): boolean =>
    !imagesOf(other).some((image) => imagesOf(pod).includes(image)) &&
    other.spec.containers.some(({ envFrom }) => envFrom?.some(({ secretRef }) => secretRef?.name === secret));
  const isFromWholeSecret = fields.length > 0 && fields.every((field) => field.startsWith("envFrom"));
  return isFromWholeSecret && informers.informer(PODS).list(namespace).some(isOtherReader);
}

function report(context: CheckContext, changes: readonly ChangedCredential[]): RawFinding[] {
  const [{ secret, workload, hook, isOfClient, isLeftOver }] = changes;
  // A pod that still has the old value gets a finding of its own.
  if (listStaleKeys(context, workload).some((stale) => stale.secret === secret)) return [];
  const claims = changes.map(({ claim }) => claim).sort();
  const concerns = claims.map((claim) => claimRefOf(workload.ref.namespace, claim));
  const current = currentConfig(context.informers, workload.ref.namespace);
  const isCorrected = changes.every((change) =>
    isCorrection(change, change.firstDigest, readEntries(current, "Secret", secret, change.key).at(0)?.text),
  );
  const mayBeUnused = isOfClient || changes.every((change) => change.isIncidental);
  const keys = formatList(changes.map(({ key }) => key).sort());
  const release = releaseNameOf(workload.object);
  const leftOver = release
    ? say`an earlier installation of Helm release ${release} has left that data`
    : say`that data is older than the workload and the Secret, so an earlier installation has left it`;
  return [
    {
      severity: mayBeUnused && !changes.some(isEncryptionKey) ? "note" : "warning",
      code: "StaleSecret",
      // A report prints one changed Secret once, however many workloads read it.
      causeId: causeIdOf(["stored", workload.ref.namespace ?? "", secret, keys]),
      object: workload.ref,
      subject: { kind: "Secret", namespace: workload.ref.namespace, name: secret },
      concerns,
      message: say`Secret ${secret} (keys: ${keys}) no longer has the value with which the data on claim ${formatList(claims)} was initialized`,
      facts: [
        ...(isLeftOver ? [leftOver] : []),
        ...(hook
          ? [say`the installation hook ${formatObject(hook)} read the old value, and upgrades do not run that hook`]
          : []),
        isOfClient
          ? say`the workload names the Service of the server that has this claim, and cannot read what it has encrypted there with the old key, if anything`
          : say`a program that stores its password at its first start still expects the old value; mockube cannot see whether this program does`,
      ],
      fix: isCorrected
        ? adviseOnCorrectedPassword(workload.ref)
        : adviseOnChangedPassword(workload.ref, secret, isLeftOver ? concerns : []),
    },
  ];
}

export function findChangedPasswords(scope: DataScope, hooks: Iterable<HookRecord>): RawFinding[] {
  const { context, informers, namespace } = scope;
  const used = [...scope.volumes].flatMap(([id, volume]): UsedVolume[] => {
    const [claim] = scope.claimsOn(id);
    const running = listVolumeUsers(scope, id).filter(({ status }) => status?.phase === "Running");
    return running.map((pod) => ({
      volume,
      claim,
      pod,
      current: listCredentials(pod, () => currentConfig(informers, namespace)),
    }));
  });
  const compared = new Set(
    used.filter(({ pod }) => comparesPasswords(context, pod)).flatMap(({ current }) => current.map(sourceOf)),
  );
  const readByPods = new Set(used.flatMap(({ volume }) => volume.credentials?.map(sourceOf) ?? []));
  const forHooks = listChangedForHooks(scope, hooks).filter((hook) => !readByPods.has(sourceOf(hook)));

  const changes = used.flatMap((use): ChangedCredential[] => {
    const { volume, claim, pod } = use;
    const ofInstallation = forHooks
      .filter(({ installation }) => installation.revision?.uid === volume.firstRevisionUid)
      .map((hook) => ({ ...hook, firstDigest: hook.digest }));
    return [...listChanged(volume.credentials ?? [], use.current), ...ofInstallation]
      .filter((credential) => !compared.has(sourceOf(credential)))
      .map((credential) => {
        const workload = topWorkloadOf(informers, pod);
        const isLeftOver = isFromEarlierInstallation(scope, use, workload, credential.secret);
        return { ...credential, claim, workload, isLeftOver, isIncidental: isIncidental(context, pod, credential) };
      });
  });
  const groups = Map.groupBy(
    [...changes, ...used.flatMap((use) => listChangedForClients(scope, use))],
    ({ workload, secret }) => `${keyOfObject(workload.ref)}/${secret}`,
  );
  return [...groups.values()].flatMap((group) => report(context, group));
}
