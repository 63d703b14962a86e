import { badRequest } from "../../../server/errors.js";
import { validateContainerLogStatus } from "../../../server/streams/containers.js";
import type { LogStream } from "../../../server/transport/streaming-runtime.js";
import { BOOLEAN_RULE, CONTAINER_RULE, LINE_COUNT_RULE, NAMESPACE_RULES } from "../../arguments/common-options.js";
import type { NamespacedOptions, ObjectLike } from "../../arguments/object-types.js";
import { type OptionRule, validateCallOptions } from "../../arguments/rules.js";
import { assertRunning, type Callable, guardCall } from "../../lifecycle/stopped.js";
import type { CallContext } from "../context/call-context.js";
import { findContainer } from "./find.js";

/** The options of `cluster.logs`. */
export interface LogOptions extends NamespacedOptions {
  /** The container to read from. Default: the one kubectl would choose, usually the first. */
  readonly container?: string;
  /** Returns only this many lines from the end of the log. */
  readonly tail?: number;
  /** Returns the log from before the container's last restart. */
  readonly previous?: boolean;
  /** Prefixes each line with a timestamp. */
  readonly timestamps?: boolean;
  /** Streams lines until the container exits. */
  readonly follow?: boolean;
}

/** The type of `cluster.logs`. */
export interface LogsCall {
  (object: string | ObjectLike, options: LogOptions & { readonly follow: true }): AsyncIterableIterator<string>;
  (object: string | ObjectLike, options?: LogOptions & { readonly follow?: false }): Promise<string>;
}

const LOG_OPTION_RULES: Readonly<Record<keyof LogOptions, OptionRule>> = {
  ...NAMESPACE_RULES,
  container: CONTAINER_RULE,
  tail: LINE_COUNT_RULE,
  previous: BOOLEAN_RULE,
  timestamps: BOOLEAN_RULE,
  follow: BOOLEAN_RULE,
};

async function openLog(
  context: CallContext,
  reference: string | ObjectLike,
  { namespace, container, tail, previous = false, timestamps, follow }: LogOptions,
): Promise<LogStream> {
  if (!context.streamingRuntime) throw badRequest("logs: no kubelet runs in this cluster");
  const { pod, target } = await findContainer(context, reference, namespace, container);
  const errorMessage = validateContainerLogStatus(pod, target.container, previous);
  if (errorMessage) throw badRequest(errorMessage);
  return context.streamingRuntime.logs(target, {
    container: target.container,
    tailLines: tail,
    previous,
    timestamps,
    follow,
  });
}

async function readLogText(log: LogStream): Promise<string> {
  const decoder = new TextDecoder();
  let text = "";
  for await (const chunk of log) text += decoder.decode(chunk, { stream: true });
  return text + decoder.decode();
}

async function* readLogLines(cluster: Callable, open: () => Promise<LogStream>): AsyncGenerator<string, undefined> {
  const log = await guardCall(cluster, open);
  const unsubscribe = cluster.lifecycle.onStop(() => log.end());
  const decoder = new TextDecoder();
  let partialLine = "";
  try {
    assertRunning(cluster);
    for await (const chunk of log) {
      const lines = (partialLine + decoder.decode(chunk, { stream: true })).split("\n");
      partialLine = lines.pop() ?? "";
      yield* lines;
    }
    // Throw if the log ended because the cluster stopped. A normal end would suggest that the container has exited.
    assertRunning(cluster);
    if (partialLine) yield partialLine;
  } catch (error) {
    // If the cluster is stopping, report that instead of the error that the shutdown caused.
    assertRunning(cluster);
    throw error;
  } finally {
    unsubscribe();
    log.end();
  }
}

export const createLogsCall = (context: CallContext): LogsCall =>
  ((reference: string | ObjectLike, options: LogOptions = {}) => {
    const start = async (): Promise<LogStream> => {
      validateCallOptions("logs", options, LOG_OPTION_RULES);
      // The files are read in the background, so nothing may write to them meanwhile.
      await context.callOrder.catchUp();
      const log = await openLog(context, reference, options);
      await context.callOrder.catchUp();
      return log;
    };
    return options?.follow ? readLogLines(context, start) : guardCall(context, () => start().then(readLogText));
  }) as LogsCall;
