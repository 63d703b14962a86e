import type { OnSkipped } from "../../containers/contract/index.js";
import { SystemError } from "../errors.js";
import { findExecutable } from "../kernel/find.js";
import type { Kernel } from "../kernel/kernel.js";
import type { RootProcessState } from "../kernel/options.js";
import { unknownCommandStub } from "../kernel/stubs.js";
import { Supervisor } from "../kernel/supervision/supervisor.js";
import type { Task } from "../kernel/task.js";
import type { MainProcess } from "./main-process.js";

/**
 * Starts the command of a probe or hook. Except in strict mode, the command counts as successful if its result cannot
 * be simulated. `continueHook` starts a hook that was running in the origin of a copy. Throws if the command cannot be
 * started.
 */
export function startSupervised(
  kernel: Kernel,
  main: MainProcess,
  args: readonly string[],
  initialState: RootProcessState,
  { onSkipped, continueHook }: { onSkipped: OnSkipped; continueHook: ((state: RootProcessState) => Task) | undefined },
): Task {
  const skip = (name?: string): boolean => {
    onSkipped(name);
    return !main.isStrict;
  };
  const ownState: RootProcessState = { ...initialState, owner: "kubelet", skip };
  const start = continueHook ?? ((state: RootProcessState) => kernel.start({ args }, state));
  if (main.isStrict) return start(ownState);

  const { knowledge } = main.supervisor.options;
  const supervisor: Supervisor = new Supervisor({
    knowledge,
    streams: initialState.descriptors,
    main: main.supervisor,
    onGap: ({ name }) => onSkipped(name),
    onAbandon(failure) {
      // If no specific program or feature was reported, report the whole command as skipped.
      if (supervisor.counts.gaps === 0 || failure) onSkipped(undefined, failure);
      kernel.endSupervised(supervisor);
    },
  });
  const supervisedState = { ...ownState, supervisor };

  if (continueHook) return continueHook(supervisedState);
  const { files, env } = initialState;
  try {
    findExecutable(files, env, args);
  } catch (error) {
    const isMissing = error instanceof SystemError && error.code === "ENOENT";
    if (!isMissing) throw error;
    const mayExistInRealImage = knowledge.mayHaveProgram(files, env, args[0] ?? "", supervisor.hasGap("program"));
    if (!mayExistInRealImage) throw error;
    // The real image may have the missing program, so run a stub instead of failing.
    return kernel.start({ args, program: unknownCommandStub }, supervisedState);
  }
  return start(supervisedState);
}
