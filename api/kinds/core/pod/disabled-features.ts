/**
 * The fields of a pod that are rejected instead of dropped while their feature gates are off. Source:
 * pkg/apis/core/validation validatePodNetwork, and the validation tags of SeccompProfile.
 */
import {
  type FieldError,
  forbidden,
  invalid,
  notSupported,
  required,
  tooManyCharacters,
} from "../../../machinery/field.js";
import { parseCanonicalReference } from "../../../machinery/image-reference.js";
import type { Container, PodSpec, SeccompProfile } from "../../schema/api/core.v1.js";
import { validateLocalDescendingPath } from "./paths.js";
import { listContainersWithPaths } from "./visit.js";

/** Returns the paths of a container's settings that need a network. */
function listNetworkSettings({ livenessProbe, readinessProbe, startupProbe, lifecycle, ports }: Container): string[] {
  const hooks = { "lifecycle.postStart": lifecycle?.postStart, "lifecycle.preStop": lifecycle?.preStop };
  return [
    ...Object.entries({ livenessProbe, readinessProbe, startupProbe, ...hooks }).flatMap(([name, handler = {}]) =>
      ["httpGet", "tcpSocket", "grpc"].filter((type) => type in handler).map((type) => `${name}.${type}`),
    ),
    ...(ports ?? []).flatMap(({ hostPort = 0 }, i) => (hostPort > 0 ? [`ports[${i}].hostPort`] : [])),
  ];
}

/** The value "Default" never gets here, because it is dropped. */
export function validatePodNetwork(spec: PodSpec, specPath: string): FieldError[] {
  if (spec.podNetwork === undefined) return [];
  const path = `${specPath}.podNetwork`;
  const errors = [forbidden(path, "the NetworkIsolatedPods feature gate is disabled")];
  if (spec.hostNetwork) errors.push(forbidden(path, "may not be set when hostNetwork is true"));
  if (spec.podNetwork !== "Isolated") return [...errors, notSupported(path, spec.podNetwork, ["Default", "Isolated"])];
  return errors.concat(
    listContainersWithPaths(spec, specPath).flatMap(([container, containerPath]) =>
      listNetworkSettings(container).map((setting) =>
        forbidden(`${containerPath}.${setting}`, 'may not be set when podNetwork is "Isolated"'),
      ),
    ),
  );
}

/** Checks that the member of a union is set if and only if `type` selects it. */
function validateMember(value: unknown, type: string | undefined, memberType: string, path: string): FieldError[] {
  if ((value !== undefined) === (type === memberType)) return [];
  const rule = value === undefined ? "must be specified" : "may only be specified";
  return [invalid(path, "", `${rule} when \`type\` is "${memberType}"`)];
}

const MAX_REFERENCE_LENGTH = 1024;
const MAX_FILE_LENGTH = 4096;
const BASE_PROFILE_TYPES = ["Localhost", "RuntimeDefault"];

function validateBaseProfile(
  { type, localhostProfile: file }: Pick<Partial<SeccompProfile>, "type" | "localhostProfile">,
  path: string,
): FieldError[] {
  const filePath = `${path}.localhostProfile`;
  const errors = validateMember(file, type, "Localhost", filePath);
  if (!type) errors.push(required(`${path}.type`));
  else if (!BASE_PROFILE_TYPES.includes(type)) errors.push(notSupported(`${path}.type`, type, BASE_PROFILE_TYPES));
  if ([...(file ?? "")].length > MAX_FILE_LENGTH) return [...errors, tooManyCharacters(filePath, MAX_FILE_LENGTH)];
  if (file === "") errors.push(required(filePath, "must not be empty"));
  return [...errors, ...validateLocalDescendingPath(file ?? "", filePath)];
}

function validateProfileReference(ref: string | undefined, path: string): FieldError[] {
  if (!ref) return [required(path)];
  if ([...ref].length > MAX_REFERENCE_LENGTH) return [tooManyCharacters(path, MAX_REFERENCE_LENGTH)];
  const form = "(<registry>/<repository>@<algorithm>:<digest>)";
  const parsed = parseCanonicalReference(ref);
  if (typeof parsed === "string")
    return [invalid(path, ref, `must be a digest-pinned reference in canonical form ${form}: ${parsed}`)];
  if (parsed.tag) return [invalid(path, ref, "must not contain a tag")];
  return parsed.digest ? [] : [invalid(path, ref, `must be pinned by digest ${form}`)];
}

export function validateSeccompOCI({ type, oci }: SeccompProfile, profilePath: string): FieldError[] {
  const path = `${profilePath}.oci`;
  return [
    ...validateMember(oci, type, "OCI", path),
    ...(oci ? validateProfileReference(oci.ref, `${path}.ref`) : []),
    ...(oci?.baseProfile ? validateBaseProfile(oci.baseProfile, `${path}.baseProfile`) : []),
  ];
}
