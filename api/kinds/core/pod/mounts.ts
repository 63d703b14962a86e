/**
 * Volume mounts and block devices of one container. Source: pkg/apis/core/validation ValidateVolumeMounts,
 * ValidateVolumeDevices.
 */

import { notFound } from "../../../machinery/field.js";
import { flagDuplicates } from "../../../machinery/lists.js";
import type { Container, VolumeMount } from "../../schema/api/core.v1.js";
import type { FieldReport } from "../../validation/field-report.js";
import { PARENT_SEGMENT, subPathFormat } from "./paths.js";
import type { VolumesByName } from "./volumes.js";

const PROPAGATION_MODES = ["Bidirectional", "HostToContainer", "None"];
const RECURSIVE_MODES = ["Disabled", "Enabled", "IfPossible"];

/** A container's mounts or devices, reduced to the volume names and container paths that they take. */
class ContainerVolumeList {
  readonly isPathRepeated: readonly boolean[];
  private taken?: { names: ReadonlyMap<string, string>; paths: ReadonlySet<string> };

  constructor(
    readonly list: string,
    readonly pathField: string,
    readonly entries: readonly (readonly [name: string, path: string])[],
  ) {
    this.isPathRepeated = flagDuplicates(entries.map(([, path]) => path));
  }

  /** Rejects an entry of the other list if this list has taken its name or path. */
  rejectOverlap(other: ContainerVolumeList, index: number, report: FieldReport): void {
    if (this.entries.length === 0) return;
    if (!this.taken) {
      // As upstream, only the last path of each volume counts.
      const names = new Map(this.entries);
      this.taken = { names, paths: new Set(names.values()) };
    }
    const [name, path] = other.entries[index];
    if (this.taken.names.has(name)) report.invalid("name", name, `must not already exist in ${this.list}`);
    if (this.taken.paths.has(path))
      report.invalid(other.pathField, path, `must not already exist as a path in ${this.list}`);
  }
}

const NO_DEVICES = new ContainerVolumeList("volumeDevices", "devicePath", []);

/** Checks how a volume is mounted. Upstream reports most of these errors at the list, without an index. */
function checkMountOptions(mount: VolumeMount, container: Container, list: FieldReport, item: FieldReport): void {
  const { subPath, subPathExpr, mountPropagation = "None", recursiveReadOnly } = mount;
  list.checkFormat("subPath", subPath, subPathFormat);
  if (subPath && subPathExpr)
    item.invalid("subPathExpr", subPathExpr, "subPathExpr and subPath are mutually exclusive");
  list.checkFormat("subPathExpr", subPathExpr, subPathFormat);

  list.checkEnum("mountPropagation", mountPropagation, PROPAGATION_MODES);
  if (mountPropagation === "Bidirectional" && !container.securityContext?.privileged)
    list.forbidden("mountPropagation", "Bidirectional mount propagation is available only to privileged containers");

  list.checkEnum("recursiveReadOnly", recursiveReadOnly, RECURSIVE_MODES);
  if (recursiveReadOnly !== "Enabled" && recursiveReadOnly !== "IfPossible") return;
  if (!mount.readOnly) list.forbidden("recursiveReadOnly", "may only be specified when readOnly is true");
  if (mountPropagation !== "None")
    list.forbidden("recursiveReadOnly", "may only be specified when mountPropagation is None or not specified");
}

function checkDevices(
  devices: ContainerVolumeList,
  mounts: ContainerVolumeList,
  volumes: VolumesByName,
  report: FieldReport,
): void {
  const isNameRepeated = flagDuplicates(devices.entries.map(([name]) => name));
  report.each("volumeDevices", devices.entries, ([name, path], item, i) => {
    if (!name) item.required("name");
    else if (isNameRepeated[i]) item.invalid("name", name, "must be unique");
    const volume = volumes.get(name);
    if (!volume) item.add(notFound(item.path("name"), name));
    else if (!volume.persistentVolumeClaim && !volume.ephemeral)
      item.invalid(
        "name",
        name,
        "can only use volume source type of PersistentVolumeClaim or Ephemeral for block mode",
      );

    item.checkRequired("devicePath", path);
    if (PARENT_SEGMENT.test(path)) item.invalid("devicePath", path, "can not contain backsteps ('..')");
    else if (devices.isPathRepeated[i]) item.invalid("devicePath", path, "must be unique");
    mounts.rejectOverlap(devices, i, item);
  });
}

/** Checks a container's mounts, and then its devices. */
export function checkVolumeUses(container: Container, volumes: VolumesByName, report: FieldReport): void {
  const { volumeMounts, volumeDevices } = container;
  if (!volumeMounts && !volumeDevices) return;
  const mountEntries = volumeMounts?.map(({ name = "", mountPath = "" }) => [name, mountPath] as const);
  const deviceEntries = volumeDevices?.map(({ name = "", devicePath = "" }) => [name, devicePath] as const);
  const mounts = new ContainerVolumeList("volumeMounts", "mountPath", mountEntries ?? []);
  const devices = deviceEntries ? new ContainerVolumeList("volumeDevices", "devicePath", deviceEntries) : NO_DEVICES;

  const list = report.at("volumeMounts");
  list.each("", volumeMounts, (mount, item, i) => {
    const [name, path] = mounts.entries[i];
    item.checkRequired("name", name);
    if (!volumes.has(name)) item.add(notFound(item.path("name"), name));
    item.checkRequired("mountPath", path);
    if (mounts.isPathRepeated[i]) item.invalid("mountPath", path, "must be unique");
    devices.rejectOverlap(mounts, i, item);
    checkMountOptions(mount, container, list, item);
  });
  if (volumeDevices) checkDevices(devices, mounts, volumes, report);
}
