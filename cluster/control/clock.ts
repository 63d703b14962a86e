import { inEnglish } from "../../client/explanations/phrase.js";
import { addressedTo, USAGE } from "../../client/explanations/usage.js";
import { badRequest } from "../../server/errors.js";
import { type ControlEndpoints, requiredParameter } from "../../server/http/control.js";
import type { ClusterTime } from "../plane/types.js";
import type { TimeControls } from "../time/settle.js";
import { isSkipping } from "../time/skipping/clock.js";
import { readCallerSettings } from "./caller.js";
import { durationParameter, parseDurationMs } from "./parameters.js";

function clockKind({ clock, controls }: ClusterTime): "skipping" | "manual" | "real" {
  if (isSkipping(clock)) return "skipping";
  return controls ? "manual" : "real";
}

/** Reads and moves the cluster's clock. */
export function clockRoutes(time: ClusterTime): ControlEndpoints {
  const { clock, controls } = time;
  const kind = clockKind(time);
  const requireManualTime = (query: URLSearchParams): TimeControls => {
    if (controls) return controls;
    const option = addressedTo(readCallerSettings(query).caller, inEnglish)(USAGE.manualClock);
    throw badRequest(`this cluster uses the real clock: start it with ${option} to advance time`);
  };
  const clockState = (extra: object = {}): object => ({
    now: new Date(clock.now()).toISOString(),
    clock: kind,
    ...extra,
  });
  return {
    "GET clock": { namesCauses: "never", handle: () => clockState() },
    "POST clock/advance": {
      namesCauses: "inErrors",
      handle: async (query, _body, { signal }) => {
        await requireManualTime(query).advance(parseDurationMs(requiredParameter(query, "by")), signal);
        return clockState();
      },
    },
    "POST clock/settle": {
      namesCauses: "inErrors",
      handle: async (query, _body, { signal }) =>
        clockState(await requireManualTime(query).settle(durationParameter(query, "within"), signal)),
    },
  };
}
