import type { OnSkipped } from "../container.js";
import { SystemError } from "../errors.js";
import { findExecutable } from "../kernel/find.js";
import type { Kernel, RootProcessState } from "../kernel/kernel.js";
import type { Task } from "../kernel/task.js";
import { unknownCommandStub } from "../kernel/unsimulated.js";
import { Supervisor } from "../supervision/supervisor.js";
import type { MainProcess } from "./main-process.js";

/** Starts a probe or hook command, which succeeds if its result is unknown. Throws like `Kernel.start`. */
export function startSupervised(
  kernel: Kernel,
  main: MainProcess,
  args: readonly string[],
  boot: RootProcessState,
  skipped: OnSkipped,
): Task {
  const skip = (name?: string): boolean => {
    skipped(name);
    return !main.isStrict;
  };
  if (main.isStrict) return kernel.start({ args }, { ...boot, skip });
  const { knowledge } = main.supervisor.options;
  const supervisor: Supervisor = new Supervisor({
    knowledge,
    streams: boot.descriptors,
    main: main.supervisor,
    onGap: ({ name }) => skipped(name),
    onAbandon() {
      if (supervisor.counts.gaps === 0) skipped(undefined);
      kernel.endSupervised(supervisor);
    },
  });
  const supervised = { ...boot, skip, supervisor };
  try {
    findExecutable(boot.files, boot.env, args);
  } catch (error) {
    const isMissing = error instanceof SystemError && error.code === "ENOENT";
    if (!isMissing || !knowledge.mayHaveProgram(boot.files, boot.env, args[0] ?? "", supervisor.hasGap("program")))
      throw error;
    return kernel.start({ args, program: unknownCommandStub }, supervised);
  }
  return kernel.start({ args }, supervised);
}
