import { apiService, localCondition } from "../../api/kinds/apiregistration/apiservice/index.js";
import { builtInPriority, CUSTOM_PRIORITY, type Priority } from "../../api/kinds/apiregistration/priorities.js";
import { storageKey, storagePrefix } from "../../api/kinds/kind.js";
import type { APIService, APIServiceSpec } from "../../api/kinds/schema/api/apiregistration.v1.js";
import { semanticEqual } from "../../api/kinds/validation/equality.js";
import { decodeEntry } from "../objects/entries.js";
import type { Services } from "../pipeline/contracts/types.js";
import { remove } from "../pipeline/verbs/delete.js";
import { put } from "../pipeline/verbs/update.js";
import { seedManagedFieldsEntry, seedMetadata, seedObject } from "../pipeline/write/seed.js";
import { bootstrapRequestContext } from "./context.js";

/**
 * The label of APIServices that the server maintains. Its value is "onstart" for a built-in API, which is synced at
 * each start, and "true" for an API of custom kinds, which is synced continuously.
 */
const AUTOMANAGED = "kube-aggregator.kubernetes.io/automanaged";
const API_VERSION = "apiregistration.k8s.io/v1";

/**
 * Ensures that each built-in group version has an APIService. This runs once at each start. An APIService is left
 * unchanged if a user has removed its `automanaged` label. Source: pkg/controlplane/apiserver/aggregator.go
 * apiServicesToRegister, kube-aggregator pkg/controllers/autoregister.
 */
export async function ensureAPIServices(services: Services): Promise<void> {
  await Promise.all(
    services.kinds.groups.flatMap(({ name: group, versions }) =>
      versions.map((version) => {
        const priority = builtInPriority(group, version, services.kinds.release);
        return priority && ensureAPIService(services, group, version, priority, "onstart");
      }),
    ),
  );
}

/**
 * Maintains an APIService for each group version that has custom kinds. It is created when the first kind appears, and
 * deleted when the last kind is gone. If a user deletes it in between, it is recreated. Source:
 * pkg/controlplane/controller/crdregistration.
 */
export function registerCustomKinds(
  services: Services,
  onError: (error: unknown) => void,
): { settled(): Promise<void>; stop(): void } {
  const { kinds, store } = services;
  let work: Promise<void> = Promise.resolve();
  // Run the syncs one after the other, so that each sees the current kind catalogue.
  const enqueueSync = (group: string, version: string): void => {
    if (group === apiService.group || builtInPriority(group, version, kinds.release)) return;
    work = work.then(() => syncAPIService(services, group, version)).catch(onError);
  };

  const unsubscribe = kinds.subscribe(({ added, removed }) => {
    const groupVersions = new Set([...added, ...removed].map((kind) => `${kind.group}/${kind.version}`));
    for (const groupVersion of groupVersions) {
      const [group, version] = splitOnce(groupVersion, "/");
      enqueueSync(group, version);
    }
  });

  // Restore an APIService when a user changes or deletes it. Its name is `<version>.<group>`.
  const prefix = storagePrefix(apiService);
  const watcher = store.watch({
    prefix,
    afterRevision: store.revision,
    onEvents: (events) => {
      for (const { key } of events) {
        const [version, group] = splitOnce(key.slice(prefix.length), ".");
        if (kinds.hasVersion(group, version)) enqueueSync(group, version);
      }
    },
  });

  // Catch up with the current state: first the served versions, then the APIServices of versions that are gone.
  for (const { name, versions } of kinds.groups) {
    for (const version of versions) enqueueSync(name, version);
  }
  for (const { key } of store.list(prefix).entries) {
    const [version, group] = splitOnce(key.slice(prefix.length), ".");
    if (!kinds.hasVersion(group, version)) enqueueSync(group, version);
  }
  return {
    settled: () => work,
    stop() {
      unsubscribe();
      watcher.stop();
    },
  };
}

/** Splits at the first separator. */
function splitOnce(text: string, separator: string): [string, string] {
  const index = text.indexOf(separator);
  return [text.slice(0, index), text.slice(index + 1)];
}

async function syncAPIService(services: Services, group: string, version: string): Promise<void> {
  if (services.kinds.hasVersion(group, version))
    return ensureAPIService(services, group, version, CUSTOM_PRIORITY, "true");

  const name = `${version}.${group}`;
  const entry = services.store.get(storageKey(apiService, "", name));
  const metadata = entry ? decodeEntry(entry, apiService).metadata : undefined;
  if (metadata?.labels?.[AUTOMANAGED] !== "true") return;
  await remove(
    services,
    bootstrapRequestContext("kube-apiserver"),
    { kind: apiService, namespace: "", name, subresource: "" },
    { preconditions: { uid: metadata.uid } },
  );
}

/** Ensures that an APIService exists. `managed` is the value of its automanaged label. */
async function ensureAPIService(
  services: Services,
  group: string,
  version: string,
  priority: Priority,
  managed: "onstart" | "true",
): Promise<void> {
  const name = `${version}.${group}`;
  const spec = {
    ...(group ? { group } : {}),
    version,
    groupPriorityMinimum: priority.group,
    versionPriority: priority.version,
  };
  const key = storageKey(apiService, "", name);
  const entry = services.store.get(key);
  if (entry) await updateAPIService(services, decodeEntry(entry, apiService), spec);
  else await seedObject(services, key, buildApiService(services, name, spec, managed));
}

function buildApiService(services: Services, name: string, spec: APIServiceSpec, managed: string): APIService {
  // The paths of the fields that the server owns, with spaces between their segments.
  const fields = [
    `f:metadata f:labels .`,
    `f:metadata f:labels f:${AUTOMANAGED}`,
    ...Object.keys(spec).map((field) => `f:spec f:${field}`),
  ];
  return {
    metadata: seedMetadata(services, name, {
      labels: { [AUTOMANAGED]: managed },
      managedFields: [seedManagedFieldsEntry(services, "kube-apiserver", API_VERSION, fields)],
    }),
    spec,
    status: { conditions: [localCondition(services.now())] },
  };
}

async function updateAPIService(services: Services, existing: APIService, spec: APIServiceSpec): Promise<void> {
  const isAutomanaged = ["true", "onstart"].includes(existing.metadata.labels?.[AUTOMANAGED] ?? "");
  if (!isAutomanaged || semanticEqual(existing.spec, spec)) return;
  const target = { kind: apiService, namespace: "", name: existing.metadata.name as string, subresource: "" };
  await put(services, bootstrapRequestContext("kube-apiserver"), target, { ...existing, spec });
}
