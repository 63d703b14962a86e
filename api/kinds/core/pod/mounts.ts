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

/** Validates `subPath` and `subPathExpr`. Errors in the values themselves use `path`, the path of the list. */
function validateSubPaths(mount: VolumeMount, path: string, itemPath: string): FieldError[] {
  const errors: FieldError[] = [];
  if (mount.subPath) errors.push(...validateLocalDescendingPath(mount.subPath, `${path}.subPath`));
  if (mount.subPathExpr) {
    if (mount.subPath)
      errors.push(
        invalid(`${itemPath}.subPathExpr`, mount.subPathExpr, "subPathExpr and subPath are mutually exclusive"),
      );
    errors.push(...validateLocalDescendingPath(mount.subPathExpr, `${path}.subPathExpr`));
  }
  return errors;
}

/** The names and paths of a container's mounts, or of its block devices. */
interface VolumeUsage {
  readonly names: Set<string>;
  readonly paths: Set<string>;
}

/** If a name occurs more than once, only its last path counts. */
function usageOf(entries: readonly (readonly [name: string, path: string])[]): VolumeUsage {
  const pathsByName = new Map(entries);
  return { names: new Set(pathsByName.keys()), paths: new Set(pathsByName.values()) };
}

function validateMountAgainstDevices(
  name: string,
  mountPath: string,
  devices: VolumeUsage,
  itemPath: string,
): FieldError[] {
  const errors: FieldError[] = [];
  if (devices.names.has(name))
    errors.push(invalid(`${itemPath}.name`, name, "must not already exist in volumeDevices"));
  if (devices.paths.has(mountPath))
    errors.push(invalid(`${itemPath}.mountPath`, mountPath, "must not already exist as a path in volumeDevices"));
  return errors;
}

export function validateVolumeMounts(container: Container, volumes: VolumesByName, path: string): FieldError[] {
  const seen = new Set<string>();
  const devices =
    container.volumeDevices &&
    usageOf(container.volumeDevices.map((device) => [device.name ?? "", device.devicePath ?? ""]));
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

    if (devices) errors.push(...validateMountAgainstDevices(name, mountPath, devices, itemPath));
    errors.push(...validateSubPaths(mount, path, itemPath));
    if (mount.mountPropagation !== undefined || mount.recursiveReadOnly !== undefined)
      errors.push(...validateMountModes(mount, container.securityContext?.privileged === true, path));
  }
  return errors;
}

/** Validates the name of a block device, and adds it to the `names` used so far. */
function validateDeviceName(name: string, volumes: VolumesByName, names: Set<string>, itemPath: string): FieldError[] {
  const errors: FieldError[] = [];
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
  if (name !== "") names.add(name);
  return errors;
}

/** Validates the path of a block device. Unless it contains `..`, adds it to the `paths` used so far. */
function validateDevicePath(devicePath: string, paths: Set<string>, itemPath: string): FieldError[] {
  const errors: FieldError[] = [];
  if (devicePath === "") errors.push(required(`${itemPath}.devicePath`));
  if (paths.has(devicePath)) errors.push(invalid(`${itemPath}.devicePath`, devicePath, "must be unique"));
  const hasBacksteps = validatePathNoBacksteps(devicePath, "").length > 0;
  if (hasBacksteps) errors.push(invalid(`${itemPath}.devicePath`, devicePath, "can not contain backsteps ('..')"));
  else paths.add(devicePath);
  return errors;
}

export function validateVolumeDevices(container: Container, volumes: VolumesByName, path: string): FieldError[] {
  const paths = new Set<string>();
  const names = new Set<string>();
  const mounts = usageOf((container.volumeMounts ?? []).map((mount) => [mount.name ?? "", mount.mountPath ?? ""]));
  return (container.volumeDevices ?? []).flatMap((device, i) => {
    const itemPath = `${path}[${i}]`;
    const name = device.name ?? "";
    const devicePath = device.devicePath ?? "";
    const errors = [
      ...validateDeviceName(name, volumes, names, itemPath),
      ...validateDevicePath(devicePath, paths, itemPath),
    ];
    if (mounts.names.has(name))
      errors.push(invalid(`${itemPath}.name`, name, "must not already exist in volumeMounts"));
    if (mounts.paths.has(devicePath))
      errors.push(invalid(`${itemPath}.devicePath`, devicePath, "must not already exist as a path in volumeMounts"));
    return errors;
  });
}
