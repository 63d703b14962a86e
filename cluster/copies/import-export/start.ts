import { MultilineError } from "../../../api/kinds/text.js";
import type { ServerAccess } from "../../../client/kubeconfig/server-access.js";
import type { CallOrder } from "../../lifecycle/call-order.js";
import { type ManifestObject, readManifestsAtPath } from "../../manifests/read.js";
import { createJsonApiClient, type JsonApiClient } from "./api-client.js";
import { importInto } from "./import.js";

/** The imported objects that a cluster starts with. */
export interface StartObjects {
  readonly manifests: readonly ManifestObject[];
  /**
   * Whether the files replace one of a new cluster's default nodes, classes or drivers. An export replaces all defaults
   * of each kind that it contains.
   */
  readonly isOverridden: (kind: string, name: string) => boolean;
}

/** Reads the files before the cluster starts. Throws the errors of `readManifestsAtPath`. */
export async function readStartObjects(inputPath: string | undefined): Promise<StartObjects> {
  if (inputPath === undefined) return { manifests: [], isOverridden: () => false };
  const found = await readManifestsAtPath(inputPath);
  // `Kind/` without a name stands for every object of the kind.
  const names = new Set(
    found.flatMap(({ object, exported }) => [
      `${object.kind}/${object.metadata.name}`,
      ...(exported ? [`${object.kind}/`] : []),
    ]),
  );
  return { manifests: found, isOverridden: (kind, name) => names.has(`${kind}/${name}`) || names.has(`${kind}/`) };
}

/** Imports the objects. Throws one error that lists all rejected objects. */
export async function importStartObjects(
  { manifests }: StartObjects,
  access: ServerAccess,
  callOrder: CallOrder,
): Promise<void> {
  if (manifests.length === 0) return;
  const client = createJsonApiClient(access);
  const orderedClient: JsonApiClient = {
    ...client,
    get: async (...request) => {
      await callOrder.catchUp();
      return client.get(...request);
    },
    send: async (...request) => {
      await callOrder.catchUp();
      return client.send(...request);
    },
  };
  try {
    const { errors } = await importInto(orderedClient, manifests);
    if (errors.length > 0) throw new MultilineError(errors);
  } finally {
    client.close();
  }
}
