/**
 * Pure helpers that identify the disk behind a volume. As in a real cluster, identity comes from the volume source (CSI
 * handle, NFS export or node path), not from the volume's name.
 */
import { createHash } from "node:crypto";
import { posix } from "node:path";
import type { PersistentVolume } from "../api.js";
import { translateToCsi } from "../helpers/attachable-volumes.js";

/** The PersistentVolume annotation that names its provisioner. */
export const PROVISIONED_BY = "pv.kubernetes.io/provisioned-by";

export const sha256Hex = (text: string): string => createHash("sha256").update(text).digest("hex");
/**
 * Derives a deterministic UID from a string: its hash, formatted as a UUID with the version digit 4 and variant digit
 * a.
 */
export const deriveUid = (text: string): string =>
  sha256Hex(text).replace(/^(.{8})(.{4}).(.{3}).(.{3})(.{12}).*$/, "$1-$2-4$3-a$4-$5");

/**
 * Derives a volume handle from the volume's name, for drivers whose handles do not contain the name. The result must
 * never change, because it is the only link from a retained disk to its folder.
 */
export function provisionedHandle(driver: string, name: string): string {
  if (driver === "ebs.csi.aws.com") return `vol-0${sha256Hex(name).slice(0, 16)}`;
  if (driver === "efs.csi.aws.com") return `fs-${sha256Hex("efs").slice(0, 17)}::fsap-${sha256Hex(name).slice(0, 17)}`;
  return deriveUid(`${driver}/${name}`);
}

/** Patterns that extract the provisioned volume's name from a handle, by driver. */
const NAME_IN_HANDLE: ReadonlyMap<string, RegExp> = new Map([
  ["pd.csi.storage.gke.io", /\/disks\/(pvc-[a-z0-9-]+)$/],
  ["disk.csi.azure.com", /\/disks\/(pvc-[a-z0-9-]+)$/],
  ["file.csi.azure.com", /#(pvc-[a-z0-9-]+)#/],
]);
/** Extracts the volume's name from a local-path folder, `<volume>_<namespace>_<claim>`. */
const NAME_IN_PATH = /\/(pvc-[a-z0-9-]+)_[a-z0-9-]+_[a-z0-9.-]+$/;

export interface DiskIdentity {
  /** Identical for all volumes on one disk. It contains unsanitized user input. */
  readonly key: string;
  /** Whether the disk was provisioned for the volume with this name. Absent if no provisioner makes such disks. */
  isProvisionedAs?(name: string): boolean;
  /** The ancestor exports of an NFS export, nearest first, each with the relative path to this export. */
  readonly parents?: readonly { readonly key: string; readonly path: string }[];
}

const segmentsOf = (path: string): string[] => posix.normalize(`/${path}`).split("/").filter(Boolean);

/** An NFS export with more path segments than this gets no `parents`, which bounds the size of that list. */
const MAX_EXPORT_DEPTH = 32;

function identifyExport(server: string, path: string): DiskIdentity {
  const segments = segmentsOf(path);
  const keyAt = (depth: number): string => JSON.stringify(["nfs", server.toLowerCase(), ...segments.slice(0, depth)]);
  // Windows would read a backslash as a separator, so `..\` could leave the parent's folder.
  const canNest = segments.length <= MAX_EXPORT_DEPTH && !segments.some((name) => /[\\:\0]/.test(name));
  const parents = canNest
    ? segments.map((_, depth) => ({ key: keyAt(depth), path: segments.slice(depth).join("/") })).reverse()
    : [];
  return { key: keyAt(segments.length), parents };
}

/**
 * Identifies a disk only by the name of the volume that it was provisioned for. The rest of the handle can differ for
 * the same disk: for example, in-tree GCE volumes omit the project.
 */
const identifyByName = (kind: string, provisioned: string): DiskIdentity => ({
  key: JSON.stringify([kind, provisioned]),
  isProvisionedAs: (name) => name === provisioned,
});

function identifyPath({ metadata, spec }: PersistentVolume, path: string): DiskIdentity {
  const normalizedPath = segmentsOf(path).join("/");
  const provisioned = NAME_IN_PATH.exec(`/${normalizedPath}`)?.[1];
  if (provisioned) return identifyByName("path", provisioned);
  const nodes = (spec.nodeAffinity?.required?.nodeSelectorTerms ?? [])
    .flatMap(({ matchExpressions = [], matchFields = [] }) => [...matchExpressions, ...matchFields])
    .flatMap(({ values = [] }) => values);
  // Other provisioners, such as minikube's, may reuse a path. Such a disk counts as provisioned only if the volume is
  // named `pvc-<claim UID>`.
  const key = JSON.stringify(["path", normalizedPath, ...nodes.sort()]);
  const provisionedName = `pvc-${spec.claimRef?.uid}`;
  return metadata.name === provisionedName ? { key, isProvisionedAs: (name) => name === provisionedName } : { key };
}

function identifyCsiHandle(driver: string, handle: string): DiskIdentity {
  const provisioned = NAME_IN_HANDLE.get(driver)?.exec(handle)?.[1];
  if (provisioned) return identifyByName(driver, provisioned);
  return {
    key: JSON.stringify([driver, handle]),
    isProvisionedAs: (name) => name.startsWith("pvc-") && provisionedHandle(driver, name) === handle,
  };
}

/**
 * Identifies a volume's disk. Returns undefined if the source has no identity, in which case the disk is never shared.
 */
export function identifyDisk(volume: PersistentVolume): DiskIdentity | undefined {
  const { nfs, csi, iscsi, fc, hostPath, local } = volume.spec;
  if (nfs) return identifyExport(nfs.server ?? "", nfs.path ?? "");
  // The NFS CSI driver takes the export from the volume attributes. Source: csi-driver-nfs NodePublishVolume.
  const { server, share, subDir = "", subdir = subDir } = csi?.volumeAttributes ?? {};
  if (csi?.driver === "nfs.csi.k8s.io" && server && share) return identifyExport(server, `${share}/${subdir}`);

  if (iscsi) return { key: JSON.stringify(["iscsi", iscsi.iqn, iscsi.lun ?? 0]) };
  if (fc) return { key: JSON.stringify(["fc", fc.targetWWNs ?? fc.wwids, fc.lun ?? 0]) };
  const nodeSource = hostPath ?? local;
  if (nodeSource) return identifyPath(volume, nodeSource.path ?? "");
  const csiVolume = translateToCsi(volume);
  return csiVolume && identifyCsiHandle(csiVolume.driver, csiVolume.handle);
}

/**
 * Whether a hostPath or local volume was defined by a user rather than a provisioner. Its path normally refers to the
 * node's disk.
 */
export const hasUserPath = ({ metadata, spec }: PersistentVolume): boolean =>
  !!(spec.hostPath ?? spec.local) && metadata.annotations?.[PROVISIONED_BY] === undefined;
