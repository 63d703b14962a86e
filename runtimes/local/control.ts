/** The cluster's end of the commands and faults of a local process that serves one container. */
import { Writable } from "node:stream";
import type { ContainerCommand, ProcessControl } from "../../containers/contract/index.js";
import type { Process } from "../../simulation/kernel/program.js";
import { listPrograms } from "./container.js";
import type { LauncherLink } from "./link.js";
import type { ExecEvent } from "./messages.js";

/** The exit code of a command that has not started, as with real images. */
const NOT_STARTED = 128;

interface ControlledProcess {
  readonly link: LauncherLink;
  /** The ID that messages about it carry. */
  readonly start: number;
  /** The simulated process that stands for it. */
  readonly process: Process;
}

function exec(
  { link, start, process }: ControlledProcess,
  ...[argv, streams, { terminal, isClient }, simulate]: Parameters<ProcessControl["exec"]>
): ContainerCommand {
  const started = Promise.withResolvers<string | undefined>();
  const exited = Promise.withResolvers<number>();
  let simulated: ContainerCommand | undefined;
  let isAbandoned = false;
  let size = terminal;
  let onInputTaken: (() => void) | undefined;

  const input = new Writable({
    write(bytes: Buffer, _, done) {
      onInputTaken = done;
      send({ kind: "input", bytes: bytes.toString("base64") });
    },
    final: () => send({ kind: "input" }),
  });
  const end = (code: number, startError?: string): void => {
    streams.stdin?.unpipe(input);
    started.resolve(startError);
    exited.resolve(code);
  };
  const fallBack = (reason: string | undefined): void => {
    const note = `mockube: ${reason}, so this command is simulated, and shares only the container's volumes and ports`;
    if (reason && isClient) (terminal ? streams.stdout : streams.stderr)?.write(note + (terminal ? "\r\n" : "\n"));
    try {
      simulated = simulate();
    } catch (error) {
      // The callers expect a simulated command's own error.
      started.reject(error);
      exited.resolve(NOT_STARTED);
      return;
    }
    if (size && size !== terminal) simulated.resize(size);
    started.resolve(undefined);
    exited.resolve(simulated.exited);
  };
  const onEvent = (event: ExecEvent): void => {
    switch (event.kind) {
      case "started":
        if (streams.stdin) streams.stdin.pipe(input);
        else if (!terminal) input.end();
        started.resolve(undefined);
        break;
      case "declined":
        if (isAbandoned) end(NOT_STARTED);
        else fallBack(event.reason);
        break;
      case "failed":
        end(NOT_STARTED, event.error);
        break;
      case "inputTaken":
        onInputTaken?.();
        break;
      case "output": {
        const client = streams[event.stream];
        const confirm = (): void => send({ kind: "outputTaken", stream: event.stream });
        if (client?.writable) client.write(Buffer.from(event.bytes, "base64"), confirm);
        else confirm();
        break;
      }
      case "exit":
        end(event.code | 0);
    }
  };
  const send = link.exec(
    start,
    { argv, terminal, simulatedPrograms: isClient ? listPrograms(process) : undefined },
    onEvent,
  );
  const abandon = (): void => {
    isAbandoned = true;
    send({ kind: "kill" });
  };

  return {
    startError: started.promise,
    exited: exited.promise,
    resize(newSize) {
      size = newSize;
      if (simulated) simulated.resize(size);
      else send({ kind: "resize", size });
    },
    kill: () => (simulated ? simulated.kill() : abandon()),
    // Unlike in a real container, the command ends with its client, because nothing limits what it uses of this machine.
    disconnect: () => (simulated ? simulated.disconnect() : abandon()),
  };
}

export function controlProcess(target: ControlledProcess): ProcessControl {
  const { link, start } = target;
  return {
    exec: (...args) => exec(target, ...args),
    setFrozen: (isFrozen) => link.setFrozen(start, isFrozen),
    crash: () => link.send({ type: "crash", start }),
  };
}
