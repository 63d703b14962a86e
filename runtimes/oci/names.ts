import { canonicalImage } from "../../kubelet/identity.js";

/** The names under which a cluster looks for an image. Podman puts builds without a registry under `localhost/`. */
export function storeNames(image: string): string[] {
  // With a digest, the tag has no effect.
  const fullName = canonicalImage(image).replace(/:[^/:@]*@/, "@");
  return [...new Set([fullName, fullName.replace(/^docker\.io\/(library\/)?/, "localhost/")])];
}
