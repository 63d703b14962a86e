import { canonicalImage } from "../../kubelet/identity.js";

export const WORK_FOLDER_PREFIX = ".mockube-runtime-";
export const isWorkFolder = (name: string): boolean => name.replace(/\w{6}$/, "") === WORK_FOLDER_PREFIX;

/** The names under which a cluster looks for an image. Podman puts builds without a registry under `localhost/`. */
export function storeNames(image: string): string[] {
  // With a digest, the tag has no effect.
  const fullName = canonicalImage(image).replace(/:[^/:@]*@/, "@");
  return [...new Set([fullName, fullName.replace(/^docker\.io\/(library\/)?/, "localhost/")])];
}
