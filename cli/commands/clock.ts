import { Command } from "commander";
import { connect, requireSuccess } from "../../client/remote/cluster-api.js";
import { print } from "../output/print.js";
import { addTargetCommands, resolveKubeconfig, type TargetFlags } from "../selection/target.js";

interface ClockStatus {
  /** The cluster's current time, in RFC 3339 format. */
  readonly now: string;
  readonly clock: "manual" | "real" | "skipping";
  /** How far the clock was advanced. */
  readonly movedMs?: number;
  /** Whether more work is scheduled for later. */
  readonly pending?: boolean;
}

export function clockCommand(): Command {
  const command = new Command("clock").description("show the cluster's time, or advance a manual clock");
  const now = new Command("now")
    .description("print the cluster's current time")
    .action((flags: TargetFlags, self: Command) => callClockRoute(self, flags, "GET", "clock"));
  const advance = new Command("advance")
    .description("advance the clock, running the probes, back-offs, leases and schedules that fall due on the way")
    .argument("<duration>", "how far to advance, such as 90s, 5m or 1h30m")
    .action((by: string, flags: TargetFlags, self: Command) =>
      callClockRoute(self, flags, "POST", `clock/advance?by=${encodeURIComponent(by)}`),
    );
  const settle = new Command("settle")
    .description("advance the clock until the cluster has no work left")
    .option("--within <duration>", "advance by at most this much, because a crashing container restarts forever", "1h")
    .action((flags: TargetFlags & { within: string }, self: Command) =>
      callClockRoute(self, flags, "POST", `clock/settle?within=${encodeURIComponent(flags.within)}`),
    );
  return addTargetCommands(command, [now, advance, settle], EXAMPLES);
}

const EXAMPLES = `
Examples:
  $ mockube up --clock manual
  $ mockube clock advance 1h
  $ mockube clock settle --within 24h
  $ mockube clock now
`;

async function callClockRoute(command: Command, flags: TargetFlags, method: string, route: string): Promise<void> {
  const api = await connect(resolveKubeconfig(command, flags));
  const { now, clock, movedMs, pending } = (await requireSuccess(
    api.request(method, `/mockube/${route}`),
  )) as ClockStatus;
  const detail =
    movedMs === undefined
      ? `the clock is ${clock}`
      : `${movedMs / 1000} s passed, ${pending ? "more work is scheduled for later" : "nothing is left to do"}`;
  print(`${now} (${detail})`);
}
