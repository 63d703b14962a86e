/**
 * Security contexts of pods and containers, and the fields that an operating system does not support. Source:
 * pkg/apis/core/validation.
 */
import {
  duplicate,
  type FieldError,
  forbidden,
  invalid,
  notSupported,
  required,
  tooLong,
  typed,
} from "../../../machinery/field.js";
import { byteLength, isDNS1123Subdomain, isValidGroupID, isValidUserID } from "../../../machinery/names.js";
import type { Features } from "../../releases/types.js";
import type {
  AppArmorProfile,
  PodSpec,
  SeccompProfile,
  SecurityContext,
  WindowsSecurityContextOptions,
} from "../../schema/api/core.v1.js";
import { showInternal } from "./internal.js";
import { hostSysctlConflict, type PodValidationOptions } from "./options.js";
import { validateLocalDescendingPath } from "./paths.js";
import { visitContainers } from "./visit.js";

const PROFILE_TYPES = ["Localhost", "RuntimeDefault", "Unconfined"];
const SYSCTL = /^([a-z0-9]([-_a-z0-9]*[a-z0-9])?[./])*[a-z0-9]([-_a-z0-9]*[a-z0-9])?$/;
const INVALID_SYSCTL_MESSAGE =
  "must have at most 253 characters and match regex ^([a-z0-9]([-_a-z0-9]*[a-z0-9])?[\\./])*[a-z0-9]([-_a-z0-9]*[a-z0-9])?$";

const validateId = (path: string, value: number | undefined, rule: (n: number) => string[]): FieldError[] =>
  value === undefined ? [] : rule(value).map((message) => invalid(path, value, message));

function validateSeccompProfile(profile: SeccompProfile | undefined, path: string): FieldError[] {
  if (!profile) return [];
  const errors: FieldError[] = [];
  const type = profile.type ?? "";
  if (type === "") errors.push(required(`${path}.type`, "type is required when seccompProfile is set"));
  else if (!PROFILE_TYPES.includes(type)) errors.push(notSupported(`${path}.type`, type, PROFILE_TYPES));
  const fieldPath = `${path}.localhostProfile`;
  if (type === "Localhost") {
    if (profile.localhostProfile === undefined)
      errors.push(required(fieldPath, "must be set when seccomp type is Localhost"));
    else errors.push(...validateLocalDescendingPath(profile.localhostProfile, fieldPath));
  } else if (profile.localhostProfile !== undefined)
    errors.push(
      invalid(fieldPath, showInternal("SeccompProfile", profile), "can only be set when seccomp type is Localhost"),
    );
  return errors;
}

/** Validates an AppArmor profile, from a field or an annotation. Source: ValidateAppArmorProfileField. */
export function validateAppArmorProfile(profile: AppArmorProfile | undefined, path: string): FieldError[] {
  if (!profile) return [];
  const errors: FieldError[] = [];
  const fieldPath = `${path}.localhostProfile`;
  const localhostProfile = profile.localhostProfile;
  switch (profile.type ?? "") {
    case "Localhost":
      if (localhostProfile === undefined)
        errors.push(required(fieldPath, "must be set when AppArmor type is Localhost"));
      else {
        if (localhostProfile.trim() !== localhostProfile)
          errors.push(invalid(fieldPath, localhostProfile, "must not be padded with whitespace"));
        else if (localhostProfile === "")
          errors.push(required(fieldPath, "must be set when AppArmor type is Localhost"));
        if (byteLength(localhostProfile) > 4095) errors.push(tooLong(fieldPath, 4095));
      }
      break;
    case "RuntimeDefault":
    case "Unconfined":
      if (localhostProfile !== undefined)
        errors.push(invalid(fieldPath, typed(localhostProfile), "can only be set when AppArmor type is Localhost"));
      break;
    case "":
      errors.push(required(`${path}.type`, "type is required when appArmorProfile is set"));
      break;
    default:
      errors.push(notSupported(`${path}.type`, profile.type, PROFILE_TYPES));
  }
  return errors;
}

const NETBIOS = /^[^\\/:*?"<>|.][^\\/:*?"<>|]{0,14}$/;
const WINDOWS_DNS =
  /^[a-zA-Z0-9](?:[a-zA-Z0-9-]{0,61}[a-zA-Z0-9])?(?:\.[a-zA-Z0-9](?:[a-zA-Z0-9-]{0,61}[a-zA-Z0-9])?)*$/;

function validateWindowsUserName(name: string): string[] {
  if (name === "") return ["runAsUserName cannot be an empty string"];
  // biome-ignore lint/suspicious/noControlCharactersInRegex: the rule is about control characters
  if (/[\x00-\x1f\x7f]/.test(name)) return ["runAsUserName cannot contain control characters"];
  const parts = name.split("\\");
  if (parts.length > 2) return ["runAsUserName cannot contain more than one backslash"];
  const [domain, user] = parts.length === 2 ? (parts as [string, string]) : [undefined, parts[0]];
  const result: string[] = [];
  if (byteLength(domain ?? "") >= 256) result.push("runAsUserName's Domain length must be under 256 characters");
  if (domain !== undefined && !NETBIOS.test(domain) && !WINDOWS_DNS.test(domain))
    result.push("runAsUserName's Domain doesn't match the NetBios nor the DNS format");
  if (user === "") result.push("runAsUserName's User cannot be empty");
  else if (byteLength(user) > 104) result.push("runAsUserName's User length must not be longer than 104 characters");
  if (/^[. ]+$/.test(user)) result.push("runAsUserName's User cannot contain only periods or spaces");
  if (/["/\\:;|=,+*?<>@[\]]/.test(user))
    result.push("runAsUserName's User cannot contain the following characters: \"/\\:;|=,+*?<>@[]");
  return result;
}

function validateWindowsOptions(options: WindowsSecurityContextOptions | undefined, path: string): FieldError[] {
  if (!options) return [];
  const errors: FieldError[] = [];
  const { gmsaCredentialSpecName: specName, gmsaCredentialSpec: spec, runAsUserName: user } = options;
  if (specName !== undefined)
    for (const message of isDNS1123Subdomain(specName))
      errors.push(invalid(`${path}.gmsaCredentialSpecName`, typed(specName), message));
  if (spec === "")
    errors.push(invalid(`${path}.gmsaCredentialSpec`, typed(spec), "gmsaCredentialSpec cannot be an empty string"));
  else if (spec !== undefined && byteLength(spec) > 65536)
    errors.push(invalid(`${path}.gmsaCredentialSpec`, typed(spec), "gmsaCredentialSpec size must be under 64 KiB"));
  if (user !== undefined)
    for (const message of validateWindowsUserName(user))
      errors.push(invalid(`${path}.runAsUserName`, typed(user), message));
  return errors;
}

/**
 * Validates a container's security context. `hostUsers` is false when the pod has its own user namespace. Privileged
 * containers are allowed.
 */
export function validateSecurityContext(
  context: SecurityContext | undefined,
  path: string,
  hostUsers: boolean,
  options: PodValidationOptions,
): FieldError[] {
  if (!context) return [];
  const errors = [
    ...validateId(`${path}.runAsUser`, context.runAsUser, isValidUserID),
    ...validateId(`${path}.runAsGroup`, context.runAsGroup, isValidGroupID),
  ];
  if (context.procMount !== undefined) {
    if (!["Default", "Unmasked"].includes(context.procMount))
      errors.push(notSupported(`${path}.procMount`, context.procMount, ["Default", "Unmasked"]));
    if (hostUsers && context.procMount === "Unmasked")
      errors.push(invalid(`${path}.procMount`, context.procMount, "`hostUsers` must be false to use `Unmasked`"));
  }
  errors.push(...validateSeccompProfile(context.seccompProfile, `${path}.seccompProfile`));
  if (context.allowPrivilegeEscalation === false) {
    const badValue = showInternal("SecurityContext", context);
    if (context.privileged)
      errors.push(invalid(path, badValue, "cannot set `allowPrivilegeEscalation` to false and `privileged` to true"));
    for (const capability of context.capabilities?.add ?? [])
      if (capability === "CAP_SYS_ADMIN" && !options.allowSysAdminWhenPrivilegeEscalationFalse)
        errors.push(
          invalid(
            path,
            badValue,
            "cannot set `allowPrivilegeEscalation` to false and `capabilities.Add` CAP_SYS_ADMIN",
          ),
        );
  }
  errors.push(...validateWindowsOptions(context.windowsOptions, `${path}.windowsOptions`));
  return [...errors, ...validateAppArmorProfile(context.appArmorProfile, `${path}.appArmorProfile`)];
}

function validateSysctls(spec: PodSpec, path: string, options: PodValidationOptions): FieldError[] {
  const errors: FieldError[] = [];
  const seen = new Set<string>();
  for (const [i, sysctl] of (spec.securityContext?.sysctls ?? []).entries()) {
    const fieldPath = `${path}[${i}].name`;
    const name = sysctl.name ?? "";
    if (name === "") errors.push(required(fieldPath));
    else if (name.length > 253 || !SYSCTL.test(name)) errors.push(invalid(fieldPath, name, INVALID_SYSCTL_MESSAGE));
    else if (seen.has(name)) errors.push(duplicate(fieldPath, name));
    const conflict = options.allowNamespacedSysctlsForHostNetAndHostIPC ? undefined : hostSysctlConflict(name, spec);
    if (conflict) errors.push(invalid(fieldPath, name, `may not be specified when '${conflict}' is true`));
    seen.add(name);
  }
  return errors;
}

export const validateShareProcessNamespace = (spec: PodSpec, path: string): FieldError[] =>
  spec.hostPID && spec.shareProcessNamespace
    ? [invalid(`${path}.shareProcessNamespace`, true, "ShareProcessNamespace and HostPID cannot both be enabled")]
    : [];

/**
 * Validates the pod's security context. Takes the whole spec, because some checks depend on `hostPID`, `hostIPC` and
 * `hostNetwork`.
 */
export function validatePodSecurityContext(spec: PodSpec, path: string, options: PodValidationOptions): FieldError[] {
  const context = spec.securityContext ?? {};
  const errors = [
    ...validateId(`${path}.fsGroup`, context.fsGroup, isValidGroupID),
    ...validateId(`${path}.runAsUser`, context.runAsUser, isValidUserID),
    ...validateId(`${path}.runAsGroup`, context.runAsGroup, isValidGroupID),
    ...(context.supplementalGroups ?? []).flatMap((gid, i) =>
      validateId(`${path}.supplementalGroups[${i}]`, gid, isValidGroupID),
    ),
  ];
  if (!options.features.InternalTypesMatchV1) errors.push(...validateShareProcessNamespace(spec, path));
  errors.push(...validateSysctls(spec, `${path}.sysctls`, options));
  const validateEnumField = (
    field: "fsGroupChangePolicy" | "supplementalGroupsPolicy" | "seLinuxChangePolicy",
    supported: readonly string[],
  ): FieldError[] =>
    context[field] === undefined || supported.includes(context[field])
      ? []
      : [notSupported(`${path}.${field}`, context[field], supported)];
  errors.push(...validateEnumField("fsGroupChangePolicy", ["Always", "OnRootMismatch"]));
  errors.push(...validateSeccompProfile(context.seccompProfile, `${path}.seccompProfile`));
  errors.push(...validateWindowsOptions(context.windowsOptions, `${path}.windowsOptions`));
  errors.push(...validateAppArmorProfile(context.appArmorProfile, `${path}.appArmorProfile`));
  errors.push(...validateEnumField("supplementalGroupsPolicy", ["Merge", "Strict"]));
  return [
    ...errors,
    ...validateEnumField(
      "seLinuxChangePolicy",
      options.allowOnlyRecursiveSELinuxChangePolicy ? ["Recursive"] : ["MountOption", "Recursive"],
    ),
  ];
}

/** Checks that a Windows HostProcess pod has only HostProcess containers and uses the host network. */
export function validateWindowsHostProcess(spec: PodSpec, path: string): FieldError[] {
  const errors: FieldError[] = [];
  const podHostProcess = spec.securityContext?.windowsOptions?.hostProcess;
  const containers = visitContainers(
    spec,
    path,
    (container) => podHostProcess !== undefined || container.securityContext?.windowsOptions,
  );
  let hostProcessCount = 0;
  for (const [container, containerPath] of containers) {
    const containerHostProcess = container.securityContext?.windowsOptions?.hostProcess;
    if (podHostProcess !== undefined && containerHostProcess !== undefined && podHostProcess !== containerHostProcess)
      errors.push(
        invalid(
          `${containerPath}.securityContext.windowsOptions.hostProcess`,
          containerHostProcess,
          `pod hostProcess value must be identical if both are specified, was ${podHostProcess}`,
        ),
      );
    if (containerHostProcess ?? podHostProcess) hostProcessCount++;
  }
  if (hostProcessCount === 0) return errors;
  if (hostProcessCount !== visitContainers(spec, path).length)
    errors.push(
      invalid(
        path,
        "",
        "If pod contains any hostProcess containers then all containers must be HostProcess containers",
      ),
    );
  if (!spec.hostNetwork)
    errors.push(
      invalid(`${path}.hostNetwork`, false, "hostNetwork must be true if pod contains any hostProcess containers"),
    );
  return errors;
}

/**
 * Checks that a pod with its own user namespace (`hostUsers: false`) uses neither the host's namespaces nor volume
 * devices, unless the options allow that.
 */
export function validateHostUsers(spec: PodSpec, path: string, options: PodValidationOptions): FieldError[] {
  if (spec.hostUsers !== false) return [];
  const message = "when `hostUsers` is false";
  const errors: FieldError[] = [];
  if (spec.hostNetwork && !options.allowUserNamespacesHostNetworkSupport)
    errors.push(forbidden(`${path}.hostNetwork`, message));
  if (spec.hostPID) errors.push(forbidden(`${path}.HostPID`, message));
  if (spec.hostIPC) errors.push(forbidden(`${path}.HostIPC`, message));
  if (!options.allowUserNamespacesWithVolumeDevices)
    for (const [container, containerPath] of visitContainers(spec, path))
      if (container.volumeDevices?.length) errors.push(forbidden(`${containerPath}.volumeDevices`, message));
  return errors;
}

const NOT_ON_WINDOWS = "cannot be set for a windows pod";
const POD_FIELDS_NOT_ON_WINDOWS = [
  "securityContext.appArmorProfile",
  "securityContext.seLinuxOptions",
  "hostUsers",
  "hostPID",
  "hostIPC",
  "securityContext.seccompProfile",
  "securityContext.fsGroup",
  "securityContext.fsGroupChangePolicy",
  "securityContext.sysctls",
  "shareProcessNamespace",
  "securityContext.runAsUser",
  "securityContext.runAsGroup",
  "securityContext.supplementalGroups",
  "securityContext.supplementalGroupsPolicy",
  "securityContext.seLinuxChangePolicy",
];
const CONTAINER_FIELDS_NOT_ON_WINDOWS = [
  "appArmorProfile",
  "seLinuxOptions",
  "seccompProfile",
  "capabilities",
  "readOnlyRootFilesystem",
  "privileged",
  "allowPrivilegeEscalation",
  "procMount",
  "runAsUser",
  "runAsGroup",
] as const;

/** Validates `spec.os`: its name, and the fields that this operating system does not support. */
export function validateOS(spec: PodSpec, path: string, features: Features): FieldError[] {
  if (!spec.os) return [];
  const name = spec.os.name ?? "";
  if (name === "") return [required(`${path}.os.name`)];
  if (name === "linux") {
    const message = "windows options cannot be set for a linux pod";
    const errors = spec.securityContext?.windowsOptions
      ? [forbidden(`${path}.securityContext.windowsOptions`, message)]
      : [];
    for (const [container, containerPath] of visitContainers(spec, path))
      if (container.securityContext?.windowsOptions)
        errors.push(forbidden(`${containerPath}.securityContext.windowsOptions`, message));
    return errors;
  }
  if (name !== "windows") return [notSupported(`${path}.os`, name, ["linux", "windows"])];
  const errors: FieldError[] = [];
  // With InternalTypesMatchV1, the errors for `securityContext` fields come first.
  const rank = (field: string): number => Number(!field.startsWith("securityContext."));
  const fields = features.InternalTypesMatchV1
    ? POD_FIELDS_NOT_ON_WINDOWS.toSorted((a, b) => rank(a) - rank(b))
    : POD_FIELDS_NOT_ON_WINDOWS;
  for (const field of fields) {
    const parent = (field.startsWith("securityContext.") ? (spec.securityContext ?? {}) : spec) as Record<
      string,
      unknown
    >;
    const key = field.slice(field.lastIndexOf(".") + 1);
    const value = parent[key];
    // Decide what counts as set: true for hostPID and hostIPC (plain booleans upstream), non-empty for sysctls, and
    // present for other fields.
    let isSet: boolean;
    if (key === "hostPID" || key === "hostIPC") isSet = value === true;
    else if (key === "sysctls") isSet = Array.isArray(value) && value.length > 0;
    else isSet = value !== undefined && value !== null;
    if (isSet) errors.push(forbidden(`${path}.${field}`, NOT_ON_WINDOWS));
  }
  for (const [container, containerPath] of visitContainers(spec, path))
    for (const field of CONTAINER_FIELDS_NOT_ON_WINDOWS)
      if (container.securityContext?.[field] !== undefined)
        errors.push(forbidden(`${containerPath}.securityContext.${field}`, NOT_ON_WINDOWS));
  return errors;
}
