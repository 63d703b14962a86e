import type { ProgramActivity } from "../../containers/contract/index.js";

/** A `ProgramActivity` without the details of an idle program, which is "waits". */
export type StartTime = "none" | "acts" | "waits";

export const startTimeOf = (activity: ProgramActivity): StartTime =>
  typeof activity === "string" ? activity : "waits";
