import { Readable } from "node:stream";
import { HeldContainerError } from "../../../kubelet/pod/hold.js";
import { ContainerNotFoundError } from "../../../kubelet/server/streaming.js";
import { badRequest } from "../../../server/errors.js";
import { isRunning } from "../../../server/streams/containers.js";
import { collectOutput } from "../../../server/streams/output.js";
import { CONTAINER_RULE, NAMESPACE_RULES } from "../../arguments/common-options.js";
import type { NamespacedOptions, ObjectLike } from "../../arguments/object-types.js";
import { type OptionRule, validateCallOptions } from "../../arguments/rules.js";
import { assertClientWaits } from "../../lifecycle/lifecycle.js";
import { onClientLeft } from "../../lifecycle/stopped.js";
import type { CallContext } from "../context/call-context.js";
import { assertKubeletResponds, explainLostNode, findContainer } from "./find.js";

/** The options of `cluster.exec`. */
export interface ExecOptions extends NamespacedOptions {
  /** The container to run in. Default: the one kubectl would choose, usually the first. */
  readonly container?: string;
  /** The command's standard input. */
  readonly stdin?: string | Uint8Array;
}

/** The result of `cluster.exec`. */
export interface ExecResult {
  /** The command's standard output. */
  readonly stdout: string;
  /** The command's standard error. */
  readonly stderr: string;
  /** The exit code. */
  readonly code: number;
}

/** The type of `cluster.exec`. */
export type Exec = (
  object: string | ObjectLike,
  command: readonly string[],
  options?: ExecOptions,
) => Promise<ExecResult>;

const MAX_OUTPUT_BYTES = 256 * 1024 * 1024;
const STDIN_RULE: OptionRule = {
  expected: "a string or bytes",
  isValid: (value) => ["string", "object"].includes(typeof value),
};

export const createExecCall = (context: CallContext): Exec =>
  async function exec(reference, command, options = {}) {
    validateCallOptions("exec", options, { ...NAMESPACE_RULES, container: CONTAINER_RULE, stdin: STDIN_RULE });
    if (!Array.isArray(command) || command.length === 0)
      throw badRequest('exec: the command must be an array of strings: ["ls", "/"], or ["sh", "-c", "ls | wc -l"]');
    if (!context.streamingRuntime) throw badRequest("exec: no kubelet runs in this cluster");

    const { pod, target } = await findContainer(context, reference, options.namespace, options.container);
    assertKubeletResponds(context, pod);
    const notRunning = (): Error =>
      badRequest(
        `container ${target.container} of pod ${target.pod} is not running${explainLostNode(context, pod) ?? ""}`,
      );
    if (!isRunning(pod, target.container)) throw notRunning();

    const abandoned = Promise.withResolvers<void>();
    const stdout = collectOutput(MAX_OUTPUT_BYTES, abandoned.resolve);
    const stderr = collectOutput(MAX_OUTPUT_BYTES, abandoned.resolve);
    const stdin = options.stdin === undefined ? undefined : Readable.from([Buffer.from(options.stdin)]);
    const streams = { stdin, stdout: stdout.stream, stderr: stderr.stream };
    const terminalSize = undefined;
    const session = await context.streamingRuntime.exec(target, command, streams, terminalSize).catch((error) => {
      if (error instanceof HeldContainerError) throw badRequest(error.message);
      // The status is out of date if the container has just exited, or if its node is gone.
      throw error instanceof ContainerNotFoundError ? notRunning() : error;
    });

    // This call has no timeout, so it must not wait for a silent node.
    const poweredOff = session.poweredOff?.then(() => {
      throw badRequest(
        `exec: the command was lost, because node ${pod.spec?.nodeName} of pod ${target.pod} was powered off`,
      );
    });
    const forgetClient = onClientLeft(context.signal, abandoned.resolve);
    // If the output overflows or the client leaves before the command exits, there is no exit code.
    const outcomes = [abandoned.promise, ...(poweredOff ? [poweredOff] : []), session.exited];
    const code = await Promise.race(outcomes).finally(forgetClient);
    if (typeof code !== "number") {
      session.disconnect();
      assertClientWaits(context.signal);
      throw badRequest(`exec: the command wrote more than ${MAX_OUTPUT_BYTES / 1024 / 1024} MiB of output`);
    }
    return {
      stdout: stdout.bytes().toString(),
      stderr: session.refusal ? `${session.refusal}\n` : stderr.bytes().toString(),
      code,
    };
  };
