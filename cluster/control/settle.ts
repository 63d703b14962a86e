import type { ControlEndpoints } from "../../server/http/control.js";
import type { PlaneWith } from "../plane/types.js";
import { durationParameter } from "./parameters.js";

const MAX_WAIT_MS = 60_000;

/** Waits until no controller has queued or running work. */
export const settleRoutes = (plane: PlaneWith<"storage" | "time">): ControlEndpoints => ({
  "POST settle": {
    namesCauses: "inErrors",
    async handle(query, _body, { signal }) {
      const withinMs = Math.min(durationParameter(query, "within") ?? 0, MAX_WAIT_MS);
      // The client has chosen this limit in real time, and the response says whether it was reached.
      const deadline = performance.now() + withinMs;
      const until = (): boolean => signal.aborted || performance.now() >= deadline;
      const idle = await plane.time.activity.whenIdleWithin({
        maxTasks: Number.POSITIVE_INFINITY,
        outsideMs: withinMs,
        until,
      });
      return { idle, revision: plane.storage.store.revision };
    },
  },
});
