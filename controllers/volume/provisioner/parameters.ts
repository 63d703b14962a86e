/**
 * The parameters of a StorageClass that are meant for the csi-provisioner sidecar, not for the driver. Pure. Source:
 * external-provisioner pkg/controller/controller.go (getSecretReference, removePrefixedParameters).
 */
import type { CSIPersistentVolumeSource } from "../../../api/kinds/schema/api/core.v1.js";
import { quote } from "../../../api/machinery/field.js";
import { isDNS1123Label, isDNS1123Subdomain } from "../../../api/machinery/names.js";
import type { PersistentVolumeClaim } from "../../../client/api.js";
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
 * Substituted values are truncated to this length, which is longer than any valid name. Without a limit, a template
 * that repeats a large annotation could produce a huge string.
 */
const MAX_TOKEN_LENGTH = 256;

const TOKEN = /\$\{([^${}]+)\}|\$(\w+)/g;
const NAME_VALIDATORS = { namespace: isDNS1123Label, secret: isDNS1123Subdomain };

/** The templates that the parameters give for this very use, if any. */
function readTemplates(use: SecretUse, parameters: DriverParameters): SecretName | undefined {
  const parts = ["Name", "Namespace"].map((part) => {
    const current = parameters[`${PREFIX}${SECRET_USES[use]}secret-${part.toLowerCase()}`];
    const deprecated = USES_WITH_DEPRECATED_NAMES.includes(use) ? parameters[`csi${use}Secret${part}`] : undefined;
    return [current, deprecated].filter((value) => value !== undefined);
  });
  if (parts.every((values) => values.length === 0)) return undefined;

  const templateError = (problem: string): Error =>
    new Error(
      `failed to get ${use === "Default" ? "default " : ""}name and namespace template from params: ${problem}`,
    );
  if (parts.some((values) => values.length > 1))
    throw templateError(`${use} secrets specified in parameters with both "csi" and "${PREFIX}" keys`);
  const [[name], [namespace]] = parts;
  if (name === undefined || namespace === undefined)
    throw templateError(`either name and namespace for ${use} secrets specified, Both must be specified`);
  if (name === "" || namespace === "")
    throw templateError(`${use} secrets specified in parameters but value of either namespace or name is empty`);
  return { name, namespace };
}

/** Fills in a template. Throws unless that gives a valid name. */
function renderName(kind: keyof typeof NAME_VALIDATORS, template: string, values: ReadonlyMap<string, string>): string {
  const tokens = new Set(Array.from(template.matchAll(TOKEN), ([, braced, bare]) => braced ?? bare));
  const unknown = [...tokens].filter((token) => !values.has(token)).sort();
  if (unknown.length > 0)
    throw new Error(
      `error resolving value ${quote(template)}: invalid tokens: [${unknown.map((token) => quote(token)).join(" ")}]`,
    );

  const name = template.replace(TOKEN, (_, braced: string | undefined, bare: string) =>
    (values.get(braced ?? bare) ?? "").slice(0, MAX_TOKEN_LENGTH),
  );
  if (NAME_VALIDATORS[kind](name).length === 0) return name;
  const resolution = name === template ? "" : ` resolved to ${quote(name)} which`;
  throw new Error(`${quote(template)}${resolution} is not a valid ${kind} name`);
}

function findSecret(
  use: SecretUse,
  parameters: DriverParameters,
  volumeName: string,
  { metadata: { name = "", namespace = "", annotations = {} } }: PersistentVolumeClaim,
): SecretName | undefined {
  const templates = readTemplates(use, parameters) ?? readTemplates("Default", parameters);
  if (!templates) return undefined;
  // The author of a claim must not be able to choose the Secret's namespace.
  const trusted = new Map([
    ["pv.name", volumeName],
    ["pvc.namespace", namespace],
  ]);
  const fromAnnotations = Object.entries(annotations).map(
    ([key, value]) => [`pvc.annotations['${key}']`, value] as const,
  );
  const secretNamespace = renderName("namespace", templates.namespace, trusted);
  const secretName = renderName(
    "secret",
    templates.name,
    new Map([...trusted, ["pvc.name", name], ...fromAnnotations]),
  );
  return { name: secretName, namespace: secretNamespace };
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
