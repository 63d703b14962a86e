/**
 * The parameters of a StorageClass that are meant for the csi-provisioner sidecar, not for the driver. Pure. Source:
 * external-provisioner pkg/controller/controller.go (getSecretReference, removePrefixedParameters).
 */
import type { CSIPersistentVolumeSource } from "../../../api/kinds/schema/api/core.v1.js";
import { quote } from "../../../api/machinery/field.js";
import { isDNS1123Label, isDNS1123Subdomain } from "../../../api/machinery/names.js";
import type { PersistentVolumeClaim } from "../api.js";
import type { DriverParameters } from "../driver/driver.js";

const PREFIX = "csi.storage.k8s.io/";
const FS_TYPE = `${PREFIX}fstype`;

/** The parameter name prefix for each use of a Secret. `Default` is the fallback for the other uses. */
const SECRET_USES = {
  Default: "",
  Provisioner: "provisioner-",
  ControllerPublish: "controller-publish-",
  NodeStage: "node-stage-",
  NodePublish: "node-publish-",
  ControllerExpand: "controller-expand-",
  NodeExpand: "node-expand-",
  ControllerModify: "controller-modify-",
} as const;
type SecretUse = keyof typeof SECRET_USES;
/** The Secret uses that also have deprecated parameter names, such as `csiNodeStageSecretName`. */
const USES_WITH_DEPRECATED_NAMES: readonly SecretUse[] = [
  "Provisioner",
  "ControllerPublish",
  "NodeStage",
  "NodePublish",
];

const KNOWN_PARAMETERS: ReadonlySet<string> = new Set([
  FS_TYPE,
  ...Object.values(SECRET_USES).flatMap((use) => [`${PREFIX}${use}secret-name`, `${PREFIX}${use}secret-namespace`]),
]);

interface SecretName {
  readonly name: string;
  readonly namespace: string;
}

export interface SidecarParameters {
  /** The parameters that are left for the driver. */
  readonly forDriver: DriverParameters;
  readonly fsType: string | undefined;
  /** The Secret that must exist before the driver is called. */
  readonly provisionerSecret: SecretName | undefined;
  /** The references to Secrets in the volume's `spec.csi`. */
  readonly secretRefs: Partial<CSIPersistentVolumeSource>;
  /** Annotations for the volume. They name the Secrets for which `spec.csi` has no field. */
  readonly annotations: Readonly<Record<string, string>>;
}

/**
 * Reads the templates for a Secret's name and namespace, under their current or deprecated parameter names. Source:
 * verifyAndGetSecretNameAndNamespaceTemplate.
 */
function findTemplates(use: SecretUse, parameters: DriverParameters): SecretName | undefined {
  const valuesOf = (part: "Name" | "Namespace"): string[] => {
    const keys = [`${PREFIX}${SECRET_USES[use]}secret-${part.toLowerCase()}`];
    if (USES_WITH_DEPRECATED_NAMES.includes(use)) keys.push(`csi${use}Secret${part}`);
    return keys.flatMap((key) => parameters[key] ?? []);
  };
  const names = valuesOf("Name");
  const namespaces = valuesOf("Namespace");

  const invalid = (reason: string): Error =>
    new Error(`failed to get ${use === "Default" ? "default " : ""}name and namespace template from params: ${reason}`);
  if (names.length > 1 || namespaces.length > 1)
    throw invalid(`${use} secrets specified in parameters with both "csi" and "${PREFIX}" keys`);
  if (names.length !== namespaces.length)
    throw invalid(`either name and namespace for ${use} secrets specified, Both must be specified`);
  if (names.length === 0) return undefined;
  if (!names[0] || !namespaces[0])
    throw invalid(`${use} secrets specified in parameters but value of either namespace or name is empty`);
  return { name: names[0], namespace: namespaces[0] };
}

/**
 * Substituted values are truncated to this length, which is longer than any valid name. Without a limit, a template
 * that repeats a large annotation could produce a huge string.
 */
const MAX_TOKEN_LENGTH = 256;

/** Replaces tokens such as `${pvc.name}`, and validates the result. Source: resolveTemplate. */
function resolveTemplate(template: string, tokens: ReadonlyMap<string, string>, kind: "secret" | "namespace"): string {
  const missing = new Set<string>();
  // Matches `${token}` and `$token`.
  const resolved = template.replace(/\$(?:\{([^${}]+)\}|(\w+))/g, (_, braced?: string, bare?: string) => {
    const token = braced ?? bare ?? "";
    if (!tokens.has(token)) missing.add(token);
    return tokens.get(token)?.slice(0, MAX_TOKEN_LENGTH) ?? "";
  });
  if (missing.size > 0)
    throw new Error(
      `error resolving value ${quote(template)}: invalid tokens: [${[...missing].sort().map(quote).join(" ")}]`,
    );

  const nameErrors = kind === "secret" ? isDNS1123Subdomain(resolved) : isDNS1123Label(resolved);
  if (nameErrors.length === 0) return resolved;
  const subject = resolved === template ? quote(template) : `${quote(template)} resolved to ${quote(resolved)} which`;
  throw new Error(`${subject} is not a valid ${kind} name`);
}

function findSecret(
  use: SecretUse,
  parameters: DriverParameters,
  volumeName: string,
  { metadata: { name = "", namespace = "", annotations = {} } }: PersistentVolumeClaim,
): SecretName | undefined {
  const templates = findTemplates(use, parameters) ?? findTemplates("Default", parameters);
  if (!templates) return undefined;

  // The namespace template cannot use the claim's name or annotations. Otherwise, the claim's author could choose the
  // Secret's namespace.
  const trustedTokens = new Map(Object.entries({ "pv.name": volumeName, "pvc.namespace": namespace }));
  const allTokens = new Map(trustedTokens).set("pvc.name", name);
  for (const [key, value] of Object.entries(annotations)) allTokens.set(`pvc.annotations['${key}']`, value);
  return {
    namespace: resolveTemplate(templates.namespace, trustedTokens, "namespace"),
    name: resolveTemplate(templates.name, allTokens, "secret"),
  };
}

/** Parses the sidecar's StorageClass parameters. Throws the provisioner's error if they are invalid. */
export function readSidecarParameters(
  parameters: DriverParameters,
  volumeName: string,
  claim: PersistentVolumeClaim,
): SidecarParameters {
  const entries = Object.entries(parameters);
  const fsTypes = entries
    .filter(([key]) => key.toLowerCase() === "fstype" || key === FS_TYPE)
    .map(([, value]) => value);
  if (fsTypes.length > 1) throw new Error(`fstype specified in parameters with both "fstype" and "${FS_TYPE}" keys`);

  const secretFor = (use: SecretUse): SecretName | undefined => findSecret(use, parameters, volumeName, claim);
  const provisionerSecret = secretFor("Provisioner");
  const secretRefs = {
    controllerPublishSecretRef: secretFor("ControllerPublish"),
    nodeStageSecretRef: secretFor("NodeStage"),
    nodePublishSecretRef: secretFor("NodePublish"),
    controllerExpandSecretRef: secretFor("ControllerExpand"),
    nodeExpandSecretRef: secretFor("NodeExpand"),
  };
  const modifySecret = secretFor("ControllerModify");

  const unknownKey = Object.keys(parameters).find((key) => key.startsWith(PREFIX) && !KNOWN_PARAMETERS.has(key));
  if (unknownKey)
    throw new Error(
      `failed to strip CSI Parameters of prefixed keys: found unknown parameter key "${unknownKey}" with reserved namespace ${PREFIX}`,
    );

  return {
    forDriver: Object.fromEntries(entries.filter(([key]) => !key.startsWith(PREFIX))),
    fsType: fsTypes[0] || undefined,
    provisionerSecret,
    secretRefs: Object.fromEntries(Object.entries(secretRefs).filter(([, ref]) => ref)),
    annotations: {
      "volume.kubernetes.io/provisioner-deletion-secret-name": provisionerSecret?.name ?? "",
      "volume.kubernetes.io/provisioner-deletion-secret-namespace": provisionerSecret?.namespace ?? "",
      ...(modifySecret && {
        "volume.kubernetes.io/controller-modify-secret-name": modifySecret.name,
        "volume.kubernetes.io/controller-modify-secret-namespace": modifySecret.namespace,
      }),
    },
  };
}
