import { type ControlRoutes, requiredParameter } from "../../server/http/control.js";
import type { Snapshots } from "../copies/snapshots/index.js";

export const snapshotRoutes = (snapshots: Snapshots): ControlRoutes => ({
  "GET snapshots": async () => ({ snapshots: await snapshots.list() }),
  "POST snapshots": (query) => snapshots.save(requiredParameter(query, "name")),
  "POST snapshots/restore": (query) => snapshots.restore(requiredParameter(query, "name")),
  "DELETE snapshots": async (query) => {
    const { name } = await snapshots.remove(requiredParameter(query, "name"));
    return { name };
  },
});
