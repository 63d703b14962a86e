/** The entries of Helm's `.Capabilities.APIVersions`, which are `group/version` or `group/version/Kind`. Pure. */
import { isCrd } from "../../cluster/manifests/order.js";
import { fieldOf } from "./references.js";
import type { DefinedObject } from "./types.js";

/** Helm splits its flag at commas, and the API server refuses a CRD with any other name. */
const API_VERSION = /^[a-z\d][a-z\d.-]*\/[a-z][a-z\d-]*(\/[A-Za-z][A-Za-z\d-]*)?$/;

export const isApiVersion = (entry: string): boolean => API_VERSION.test(entry);

/** Returns an object for which a stand-in CRD would serve the entry. Helm sees no version that has no kind. */
export function exampleOf(entry: string, file: string): DefinedObject {
  const [group, version, kind = `StandIn${version}`.replaceAll("-", "")] = entry.split("/");
  return { object: { apiVersion: `${group}/${version}`, kind, metadata: {} }, file };
}

/** Lists what the CRDs among the objects serve. */
export function listCrdVersions(objects: readonly DefinedObject["object"][]): string[] {
  const entries: string[] = [];
  for (const { spec } of objects.filter(isCrd)) {
    const versions = fieldOf(spec, "versions");
    for (const version of Array.isArray(versions) ? versions : []) {
      const apiVersion = `${fieldOf(spec, "group")}/${fieldOf(version, "name")}`;
      if (fieldOf(version, "served")) entries.push(apiVersion, `${apiVersion}/${fieldOf(spec, "names", "kind")}`);
    }
  }
  return entries.filter(isApiVersion);
}
