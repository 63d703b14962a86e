import { isIPv4 } from "node:net";
import { canonicalImage } from "../../api/machinery/image-reference.js";

export const WORK_FOLDER_PREFIX = ".mockube-runtime-";
export const isWorkFolder = (name: string): boolean => name.replace(/\w{6}$/, "") === WORK_FOLDER_PREFIX;

/** The names under which a cluster looks for an image. Podman puts builds without a registry under `localhost/`. */
export function storeNames(image: string): string[] {
  const fullName = canonicalImage(image);
  return [...new Set([fullName, fullName.replace(/^docker\.io\/(library\/)?/, "localhost/")])];
}

export interface ImageBuild {
  readonly storeId: string;
  readonly createdAt: number;
}

/**
 * Chooses the newer of the images that are stored under `storeNames`, given in that order. Reproducible builds share a
 * date, so the local build wins a tie.
 */
export function chooseNewest<T extends ImageBuild>([first, local]: readonly T[]): T | undefined {
  return local && local.storeId !== first.storeId && local.createdAt >= first.createdAt ? local : first;
}

/** Whether the registry in a full name is on this machine. No name is resolved, because its address could change. */
export function isOnLoopback(fullName: string): boolean {
  const host = fullName.split("/")[0].replace(/:\d+$/, "");
  return host === "localhost" || host === "[::1]" || (isIPv4(host) && host.startsWith("127."));
}
