/**
 * Volume mounts and block devices of one container. Source: pkg/apis/core/validation ValidateVolumeMounts,
 * ValidateVolumeDevices.
 */
import { type FieldError, forbidden, invalid, notFound, notSupported, required } from "../../../machinery/field.js";
import type { Container, VolumeMount } from "../../schema/api/core.v1.js";
import { validateLocalDescendingPath, validatePathNoBacksteps } from "./paths.js";
import type { VolumesByName } from "./volumes.js";

const PROPAGATIONS = ["Bidirectional", "HostToContainer", "None"];
const RECURSIVE_READ_ONLY = ["Disabled", "Enabled", "IfPossible"];

/**
 * Validates a mount's propagation and recursive read-only mode. As upstream, errors use the list's path
 * rather than the item's.
 */
function validateMountModes(mount: VolumeMount, privileged: boolean, path: string): FieldError[] {
  const errors: FieldError[] = [];
  const propagation = mount.mountPropagation;
  if (propagation !== undefined) {
    const fieldPath = `${path}.mountPropagation`;
    if (!PROPAGATIONS.includes(propagation)) errors.push(notSupported(fieldPath, propagation, PROPAGATIONS));
    if (propagation === "Bidirectional" && !privileged)
      errors.push(forbidden(fieldPath, "Bidirectional mount propagation is available only to privileged containers"));
  }
  const recursive = mount.recursiveReadOnly;
  const fieldPath = `${path}.recursiveReadOnly`;
  if (recursive === "Enabled" || recursive === "IfPossible") {
    if (!mount.readOnly) errors.push(forbidden(fieldPath, "may only be specified when readOnly is true"));
    if (propagation !== undefined && propagation !== "None")
      errors.push(forbidden(fieldPath, "may only be specified when mountPropagation is None or not specified"));
  } else if (recursive !== undefined && recursive !== "Disabled")
    errors.push(notSupported(fieldPath, recursive, RECURSIVE_READ_ONLY));
  return errors;
}

export function validateVolumeMounts(container: Container, volumes: VolumesByName, path: string): FieldError[] {
  const seen = new Set<string>();
  const devices =
    container.volumeDevices &&
    new Map(container.volumeDevices.map((device) => [device.name ?? "", device.devicePath ?? ""]));
  const devicePaths = devices && new Set(devices.values());
  const errors: FieldError[] = [];
  for (const [i, mount] of (container.volumeMounts ?? []).entries()) {
    const itemPath = `${path}[${i}]`;
    const name = mount.name ?? "";
    const mountPath = mount.mountPath ?? "";
    if (name === "") errors.push(required(`${itemPath}.name`));
    if (!volumes.has(name)) errors.push(notFound(`${itemPath}.name`, name));
    if (mountPath === "") errors.push(required(`${itemPath}.mountPath`));
    if (seen.has(mountPath)) errors.push(invalid(`${itemPath}.mountPath`, mountPath, "must be unique"));
    seen.add(mountPath);
    if (devices?.has(name)) errors.push(invalid(`${itemPath}.name`, name, "must not already exist in volumeDevices"));
    if (devicePaths?.has(mountPath))
      errors.push(invalid(`${itemPath}.mountPath`, mountPath, "must not already exist as a path in volumeDevices"));
    if (mount.subPath) errors.push(...validateLocalDescendingPath(mount.subPath, `${path}.subPath`));
    if (mount.subPathExpr) {
      if (mount.subPath)
        errors.push(
          invalid(`${itemPath}.subPathExpr`, mount.subPathExpr, "subPathExpr and subPath are mutually exclusive"),
        );
      errors.push(...validateLocalDescendingPath(mount.subPathExpr, `${path}.subPathExpr`));
    }
    if (mount.mountPropagation !== undefined || mount.recursiveReadOnly !== undefined)
      errors.push(...validateMountModes(mount, container.securityContext?.privileged === true, path));
  }
  return errors;
}

export function validateVolumeDevices(container: Container, volumes: VolumesByName, path: string): FieldError[] {
  const paths = new Set<string>();
  const names = new Set<string>();
  const mounts = new Map((container.volumeMounts ?? []).map((mount) => [mount.name ?? "", mount.mountPath ?? ""]));
  const mountPaths = new Set(mounts.values());
  return (container.volumeDevices ?? []).flatMap((device, i) => {
    const itemPath = `${path}[${i}]`;
    const errors: FieldError[] = [];
    const name = device.name ?? "";
    const devicePath = device.devicePath ?? "";
    const volume = volumes.get(name);
    if (name === "") errors.push(required(`${itemPath}.name`));
    if (names.has(name)) errors.push(invalid(`${itemPath}.name`, name, "must be unique"));
    if (volume && !volume.persistentVolumeClaim && !volume.ephemeral)
      errors.push(
        invalid(
          `${itemPath}.name`,
          name,
          "can only use volume source type of PersistentVolumeClaim or Ephemeral for block mode",
        ),
      );
    if (!volume) errors.push(notFound(`${itemPath}.name`, name));
    if (devicePath === "") errors.push(required(`${itemPath}.devicePath`));
    if (paths.has(devicePath)) errors.push(invalid(`${itemPath}.devicePath`, devicePath, "must be unique"));
    if (validatePathNoBacksteps(devicePath, "").length > 0)
      errors.push(invalid(`${itemPath}.devicePath`, devicePath, "can not contain backsteps ('..')"));
    else paths.add(devicePath);
    if (mounts.has(name)) errors.push(invalid(`${itemPath}.name`, name, "must not already exist in volumeMounts"));
    if (mountPaths.has(devicePath))
      errors.push(invalid(`${itemPath}.devicePath`, devicePath, "must not already exist as a path in volumeMounts"));
    if (name !== "") names.add(name);
    return errors;
  });
}
