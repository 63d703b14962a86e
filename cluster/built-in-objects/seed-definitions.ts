/** Installs the CRDs that come with an option, unless they exist. */
import { readFileSync } from "node:fs";
import { customResourceDefinition } from "../../api/kinds/apiextensions/customresourcedefinition/index.js";
import { storedVersions } from "../../api/kinds/apiextensions/customresourcedefinition/rules.js";
import { planStatus } from "../../api/kinds/apiextensions/definition/status.js";
import { storageKey } from "../../api/kinds/kind.js";
import type { CustomResourceDefinition } from "../../api/kinds/schema/api/apiextensions.v1.js";
import { canonicalize } from "../../server/objects/normalize.js";
import type { Services } from "../../server/pipeline/contracts/types.js";
import { seedManagedFieldsEntry, seedMetadata, seedObject } from "../../server/pipeline/write/seed.js";

function toEstablished(services: Services, source: CustomResourceDefinition): CustomResourceDefinition {
  const { name = "", ...metadata } = source.metadata;
  // mockube owns only a field that never changes, so a server-side apply of another version has no conflicts.
  const owner = seedManagedFieldsEntry(services, "mockube", "apiextensions.k8s.io/v1", ["f:spec f:group"]);
  const created: CustomResourceDefinition = {
    ...source,
    metadata: seedMetadata(services, name, { ...metadata, generation: 1, managedFields: [owner] }),
    spec: { ...source.spec, conversion: { strategy: "None" } },
    status: { conditions: null, acceptedNames: { plural: "", kind: "" }, storedVersions: storedVersions(source, []) },
  };
  return { ...created, status: planStatus(created, () => [], services.now()) };
}

/** Stores the CRDs without validating them, which would take a second. `isProvided` names those to leave out. */
export async function seedDefinitions(
  services: Services,
  source: URL,
  isProvided: (name: string) => boolean,
): Promise<void> {
  const file: { definitions: CustomResourceDefinition[] } = JSON.parse(readFileSync(source, "utf8"));
  const writes = file.definitions.flatMap((definition) => {
    const { name = "" } = definition.metadata;
    const key = storageKey(customResourceDefinition, "", name);
    if (isProvided(name) || services.store.get(key)) return [];
    return seedObject(services, key, canonicalize(customResourceDefinition, toEstablished(services, definition)));
  });
  await Promise.all(writes);
}
