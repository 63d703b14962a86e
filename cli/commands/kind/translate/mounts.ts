/** Resolves the API server's paths. They lead to this machine only through `extraVolumes` and `extraMounts`. */
import { existsSync, realpathSync } from "node:fs";
import path from "node:path";
import { isRecord } from "../../../../api/machinery/exact.js";
import { UserError } from "../../../../host/user-error.js";
import type { KindMount } from "../config.js";
import type { TranslationReport } from "./report.js";

/** The places on a node for registries' settings and certificates, and for the storage of containerd and etcd. */
const UNOBSERVABLE_PATHS = [
  "/dev/mapper",
  "/etc/containerd",
  "/etc/docker/certs.d",
  "/etc/ssl/certs",
  "/usr/local/share/ca-certificates",
  "/var/lib/containerd",
  "/var/lib/etcd",
  "/var/lib/kubelet/config.json",
];

const absolute = (file: string): string => path.resolve("/", file);
const isWithin = (folder: string, file: string): boolean =>
  path.relative(absolute(folder), absolute(file)).split("/")[0] !== "..";

/** Finds the innermost mount that has a file, and the file's path at the mount's source. */
function followMount(mounts: readonly KindMount[], file: string): { mount: KindMount; source: string } | undefined {
  const [mount] = mounts
    .filter(({ containerPath }) => isWithin(containerPath, file))
    .sort((a, b) => b.containerPath.length - a.containerPath.length);
  if (!mount) return undefined;
  return { mount, source: path.join(mount.hostPath, path.relative(absolute(mount.containerPath), absolute(file))) };
}

export class ApiServerFiles {
  private readonly volumes: readonly KindMount[];
  private readonly usedPaths = new Set<string>();

  constructor(
    private readonly mounts: readonly KindMount[],
    extraVolumes: readonly unknown[],
  ) {
    this.volumes = extraVolumes
      .filter(isRecord)
      .map(({ hostPath, mountPath }) => ({ hostPath: String(hostPath), containerPath: String(mountPath) }));
  }

  /** Finds the mount of one of the API server's paths, which then counts as translated. */
  useMount(file: string): ReturnType<typeof followMount> {
    const found = followMount(this.mounts, followMount(this.volumes, file)?.source ?? file);
    if (found) this.usedPaths.add(found.mount.containerPath);
    return found;
  }

  /** Returns an input's path on this machine. Throws a UserError if no mount provides it. */
  locate(file: string): string {
    const found = this.useMount(file);
    if (!found) throw new UserError(`no entry of the node's extraMounts provides ${file}`);
    // As in kind, a relative hostPath starts at the working directory.
    const source = path.resolve(found.source);
    if (!existsSync(source)) throw new UserError(`${file} is mounted from ${source}, which does not exist`);
    const target = realpathSync(source);
    if (!isWithin(realpathSync(found.mount.hostPath), target))
      throw new UserError(`${source} is a link that leaves its mount`);
    return target;
  }

  /** Reports a node's mounts that the API server does not use. */
  reportOtherMounts(mounts: readonly KindMount[], prefix: string, report: TranslationReport): void {
    for (const [i, { containerPath }] of mounts.entries()) {
      if (this.usedPaths.has(containerPath)) continue;
      if (UNOBSERVABLE_PATHS.some((folder) => isWithin(folder, containerPath)))
        report.skip(`the mount at ${containerPath}`);
      else report.refuse(`${prefix}extraMounts[${i}]`, `pods would not find your files at ${containerPath}`);
    }
  }
}
