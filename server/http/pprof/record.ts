import { Session } from "node:inspector/promises";
import { type CpuProfile, SAMPLE_INTERVAL_MICROS } from "./profile.js";

/** Records a profile of this process until `ended`. */
export async function recordCpu(ended: Promise<void>): Promise<CpuProfile> {
  const session = new Session();
  session.connect();
  try {
    await session.post("Profiler.enable");
    await session.post("Profiler.setSamplingInterval", { interval: SAMPLE_INTERVAL_MICROS });
    await session.post("Profiler.start");
    await ended;
    return (await session.post("Profiler.stop")).profile;
  } finally {
    session.disconnect();
  }
}
