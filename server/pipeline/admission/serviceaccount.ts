/** The ServiceAccount admission plugin. */
import { listContainersWithPaths } from "../../../api/kinds/core/pod/visit.js";
import { PODS, SERVICE_ACCOUNTS } from "../../../api/kinds/resources.js";
import type { Container, PodSpec, ServiceAccount, Volume } from "../../../api/kinds/schema/api/core.v1.js";
import { quote } from "../../../api/machinery/field.js";
import type { AdmissionAttributes, AdmissionPlugin } from "../contracts/admission.js";
import type { DecisionServices } from "../contracts/types.js";
import { generateName } from "../write/names.js";
import { admissionForbidden } from "./errors.js";
import { lookupNameError, lookupObject } from "./lookup.js";
import { isWriteOf } from "./request.js";

const TOKEN_PATH = "/var/run/secrets/kubernetes.io/serviceaccount";
const TOKEN_SECONDS = 60 * 60 + 7;
const VOLUME_PREFIX = "kube-api-access-";
const MIRROR_POD_ANNOTATION = "kubernetes.io/config.mirror";

/**
 * Gives a new pod its ServiceAccount, token volume and pull secrets. If the account enforces mountable secrets, rejects
 * references to any others. Source: plugin/pkg/admission/serviceaccount.
 */
export const serviceAccount: AdmissionPlugin = {
  name: "ServiceAccount",
  operations: ["CREATE", "UPDATE"],
  admit(attributes, _ctx, services) {
    if (attributes.operation !== "CREATE" || !isWriteOf(attributes, PODS)) return;
    const { object } = attributes;
    const spec = object.spec;
    if (object.metadata.annotations?.[MIRROR_POD_ANNOTATION] !== undefined) return validateMirrorPod(attributes, spec);

    spec.serviceAccountName ||= "default";
    spec.serviceAccount = spec.serviceAccountName;
    const account = getServiceAccount(attributes, services, spec.serviceAccountName);
    if (spec.automountServiceAccountToken ?? account.automountServiceAccountToken ?? true) mountToken(spec, services);
    if (!spec.imagePullSecrets?.length && account.imagePullSecrets?.length)
      spec.imagePullSecrets = account.imagePullSecrets.map((reference) => ({ name: reference.name }));
  },
  validate(attributes, _ctx, services) {
    const isEphemeralUpdate = attributes.subresource === "ephemeralcontainers";
    if (!isWriteOf(attributes, PODS, isEphemeralUpdate ? attributes.subresource : "")) return;
    // Only new pods and updates of ephemeral containers are checked.
    if (!isEphemeralUpdate && attributes.operation !== "CREATE") return;
    const { object } = attributes;
    const spec = object.spec;
    if (!isEphemeralUpdate && object.metadata.annotations?.[MIRROR_POD_ANNOTATION] !== undefined)
      return validateMirrorPod(attributes, spec);

    if (!spec.serviceAccountName)
      throw admissionForbidden(
        attributes,
        `no service account specified for pod ${attributes.namespace}/${object.metadata.name}`,
      );
    const account = getServiceAccount(attributes, services, spec.serviceAccountName);
    if (account.metadata.annotations?.["kubernetes.io/enforce-mountable-secrets"] !== "true") return;
    if (isEphemeralUpdate)
      validateContainerSecrets(attributes, "ephemeral container", spec.ephemeralContainers, account);
    else validatePodSecrets(attributes, spec, account);
  },
};

/**
 * Returns the names of the Secrets that a volume refers to. If several sources are set, only the first in this order
 * counts. Source: podutil.VisitPodSecretNames.
 */
function volumeSecrets(volume: Volume): (string | undefined)[] {
  if (volume.azureFile) return [volume.azureFile.secretName];
  const secretRefSource = volume.cephfs ?? volume.cinder ?? volume.flexVolume;
  if (secretRefSource) return [secretRefSource.secretRef?.name];
  if (volume.projected) return (volume.projected.sources ?? []).map(({ secret }) => secret?.name);
  if (volume.rbd) return [volume.rbd.secretRef?.name];
  if (volume.secret) return [volume.secret.secretName];
  const otherSecretRefSource = volume.scaleIO ?? volume.iscsi ?? volume.storageos;
  return [otherSecretRefSource ? otherSecretRefSource.secretRef?.name : volume.csi?.nodePublishSecretRef?.name];
}

const referencesSecrets = (spec: PodSpec): boolean =>
  [
    ...(spec.imagePullSecrets ?? []).map(({ name }) => name),
    ...listContainersWithPaths(spec, "").flatMap(([{ env = [], envFrom = [] }]) => [
      ...envFrom.map(({ secretRef }) => secretRef?.name),
      ...env.map(({ valueFrom }) => valueFrom?.secretKeyRef?.name),
    ]),
    ...(spec.volumes ?? []).flatMap(volumeSecrets),
  ].some(Boolean);

function validateMirrorPod(attributes: AdmissionAttributes, spec: PodSpec): void {
  if (spec.serviceAccountName) throw admissionForbidden(attributes, "a mirror pod may not reference service accounts");
  if (referencesSecrets(spec)) throw admissionForbidden(attributes, "a mirror pod may not reference secrets");
  if (spec.volumes?.some((volume) => volume.projected?.sources?.some((projection) => projection.serviceAccountToken)))
    throw admissionForbidden(attributes, "a mirror pod may not use ServiceAccountToken volume projections");
}

function getServiceAccount(attributes: AdmissionAttributes, services: DecisionServices, name: string): ServiceAccount {
  const account = lookupObject(services, SERVICE_ACCOUNTS, name, attributes.namespace);
  if (account) return account;
  const reason = lookupNameError(name) ?? `serviceaccount ${quote(name)} not found`;
  throw admissionForbidden(attributes, `error looking up service account ${attributes.namespace}/${name}: ${reason}`);
}

/** Mounts the projected token volume in each container that has no mount at the token path. */
function mountToken(spec: PodSpec, services: DecisionServices): void {
  const existingName = spec.volumes?.find((volume) => volume.name?.startsWith(VOLUME_PREFIX))?.name;
  // The name is drawn even if no container needs it, because seeded runs depend on the sequence of random numbers.
  const name = existingName ?? generateName(VOLUME_PREFIX, () => services.random());
  const containers = (spec.initContainers ?? []).concat(spec.containers ?? []).filter(lacksTokenMount);
  for (const container of containers)
    container.volumeMounts = [...(container.volumeMounts ?? []), { name, readOnly: true, mountPath: TOKEN_PATH }];
  if (!existingName && containers.length > 0) spec.volumes = [...(spec.volumes ?? []), tokenVolume(name)];
  if (!spec.volumes?.length) spec.volumes = undefined;
}

const lacksTokenMount = ({ volumeMounts }: Container): boolean =>
  !volumeMounts?.some(({ mountPath }) => mountPath === TOKEN_PATH);

const tokenVolume = (name: string): Volume => ({
  name,
  projected: {
    sources: [
      { serviceAccountToken: { expirationSeconds: TOKEN_SECONDS, path: "token" } },
      { configMap: { name: "kube-root-ca.crt", items: [{ key: "ca.crt", path: "ca.crt" }] } },
      {
        downwardAPI: {
          items: [{ path: "namespace", fieldRef: { apiVersion: "v1", fieldPath: "metadata.namespace" } }],
        },
      },
    ],
    defaultMode: 0o644,
  },
});

const mountableSecrets = (account: ServiceAccount): ReadonlySet<string | undefined> =>
  new Set((account.secrets ?? []).map((reference) => reference.name));

const notMountableMessage = (account: ServiceAccount): string =>
  `is not allowed because service account ${account.metadata.name} does not reference that secret`;

/** Lists the Secrets in a container's environment. `usedBy` describes each reference for error messages. */
function* environmentSecrets({
  env,
  envFrom,
}: Pick<Container, "env" | "envFrom">): Generator<{ secret: string | undefined; usedBy: string }> {
  for (const { name, valueFrom } of env ?? []) {
    const secret = valueFrom?.secretKeyRef?.name;
    if (secret !== undefined) yield { secret, usedBy: `envVar ${name}` };
  }
  for (const { secretRef } of envFrom ?? []) {
    if (secretRef) yield { secret: secretRef.name, usedBy: "envFrom" };
  }
}

/** Throws if a container's environment uses a Secret that the ServiceAccount does not list. */
function validateContainerSecrets(
  attributes: AdmissionAttributes,
  label: string,
  containers: readonly Pick<Container, "name" | "env" | "envFrom">[] | undefined,
  account: ServiceAccount,
): void {
  const mountable = mountableSecrets(account);
  const messageSuffix = notMountableMessage(account);
  for (const container of containers ?? []) {
    for (const { secret, usedBy } of environmentSecrets(container)) {
      if (!mountable.has(secret))
        throw admissionForbidden(
          attributes,
          `${label} ${container.name} with ${usedBy} referencing secret.secretName="${secret}" ${messageSuffix}`,
        );
    }
  }
}

/**
 * Throws if the pod's volumes, environment or image pull secrets use a Secret that the ServiceAccount does not list.
 */
function validatePodSecrets(attributes: AdmissionAttributes, spec: PodSpec, account: ServiceAccount): void {
  const mountable = mountableSecrets(account);
  for (const { secret } of spec.volumes ?? []) {
    if (secret && !mountable.has(secret.secretName))
      throw admissionForbidden(
        attributes,
        `volume with secret.secretName="${secret.secretName}" ${notMountableMessage(account)}`,
      );
  }

  validateContainerSecrets(attributes, "init container", spec.initContainers, account);
  validateContainerSecrets(attributes, "container", spec.containers, account);

  const pullable = new Set((account.imagePullSecrets ?? []).map((reference) => reference.name));
  for (const [i, ref] of (spec.imagePullSecrets ?? []).entries()) {
    if (!pullable.has(ref.name))
      throw admissionForbidden(
        attributes,
        `imagePullSecrets[${i}].name="${ref.name}" is not allowed because service account ${account.metadata.name} does not reference that imagePullSecret`,
      );
  }
}
