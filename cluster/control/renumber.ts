import type { ControlEndpoints } from "../../server/http/control.js";
import type { PlaneWith } from "../plane/types.js";
import { diffObjects } from "../state/stored-objects.js";
import { booleanParameter, integerParameter } from "./parameters.js";

/** Gives each object a new resourceVersion, without changing it. */
async function rewriteObjects({ storage: { store }, api: { server } }: PlaneWith<"storage" | "api">): Promise<void> {
  const puts = diffObjects({ store, kinds: [] }, { store, kinds: server.services.kinds.stored });
  const { revision } = store;
  // An object that has changed meanwhile already has a new version.
  const writes = [...puts].map(([key, put]) =>
    store.write(key, (current) => (current && current.revision <= revision ? put : { action: "none" })),
  );
  await Promise.all(writes);
}

/**
 * Lets an in-memory cluster take another's place behind one address (`testing/redirect`). Its resourceVersions continue
 * at `from`, and all earlier ones expire. With `objects`, the existing objects get new ones too.
 */
export const renumberRoutes = (plane: PlaneWith<"storage" | "api">): ControlEndpoints => ({
  "POST renumber": {
    namesCauses: "never",
    async handle(query) {
      const includesObjects = booleanParameter(query, "objects");
      plane.storage.store.skipTo?.(integerParameter(query, "from") ?? 0);
      if (includesObjects) await rewriteObjects(plane);
      return { revision: plane.storage.store.revision };
    },
  },
});
