import { badRequest } from "../../server/errors.js";
import { type ControlRoutes, requiredParameter } from "../../server/http/control.js";
import type { ManualTime } from "../time/settle.js";
import { isSkipping } from "../time/skipping/clock.js";
import type { ControlPlane } from "../types.js";
import { durationParameter, parseDurationMs } from "./parameters.js";

function clockKind({ clock, manualTime }: Pick<ControlPlane, "clock" | "manualTime">): "skipping" | "manual" | "real" {
  if (isSkipping(clock)) return "skipping";
  return manualTime ? "manual" : "real";
}

/** Reads and moves the cluster's clock. */
export function clockRoutes({ clock, manualTime }: Pick<ControlPlane, "clock" | "manualTime">): ControlRoutes {
  const kind = clockKind({ clock, manualTime });
  const requireManualTime = (): ManualTime => {
    if (!manualTime) throw badRequest("this cluster uses the real clock: start it with --clock manual to advance time");
    return manualTime;
  };
  const clockState = (extra: object = {}): object => ({
    now: new Date(clock.now()).toISOString(),
    clock: kind,
    ...extra,
  });
  return {
    "GET clock": () => clockState(),
    "POST clock/advance": async (query) => {
      await requireManualTime().advance(parseDurationMs(requiredParameter(query, "by")));
      return clockState();
    },
    "POST clock/settle": async (query) =>
      clockState(await requireManualTime().settle(durationParameter(query, "within"))),
  };
}
