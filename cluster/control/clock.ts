import { badRequest } from "../../server/errors.js";
import { type ControlRoutes, requiredParameter } from "../../server/http/control.js";
import type { ManualTime } from "../time/settle.js";
import { isSkipping } from "../time/skipping/clock.js";
import type { ControlPlane } from "../types.js";
import { durationParameter, parseDurationMs } from "./parameters.js";

function clockKind({ clock, time }: Pick<ControlPlane, "clock" | "time">): "skipping" | "manual" | "real" {
  if (isSkipping(clock)) return "skipping";
  return time ? "manual" : "real";
}

/** Reads and moves the cluster's clock. */
export function clockRoutes({ clock, time }: Pick<ControlPlane, "clock" | "time">): ControlRoutes {
  const kind = clockKind({ clock, time });
  const requireManualTime = (): ManualTime => {
    if (!time) throw badRequest("this cluster uses the real clock: start it with --clock manual to advance time");
    return time;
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
