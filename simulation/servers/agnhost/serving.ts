/** The server loop shared by agnhost's commands. */
import { SystemError } from "../../errors.js";
import type { TlsIdentity } from "../../kernel/network/secure.js";
import type { Process } from "../../kernel/program.js";
import { serveHttp, type WebHandler } from "../../lib/net/http-server.js";
import { trapStopSignals } from "../../lib/process/signals.js";
import { writeKlog } from "../go/log.js";

/** The exit code of Go's runtime after a signal that the program does not handle. */
export const UNHANDLED_SIGNAL_CODE = 2;

/** Serves HTTP on the ports until `waitForExit` returns an exit code. By default, it waits for a stop signal. */
export async function serve(
  process: Process,
  ports: Iterable<readonly [port: number, handler: WebHandler, identity?: TlsIdentity]>,
  waitForExit = async (): Promise<number> => {
    const nextStopSignal = trapStopSignals(process);
    await nextStopSignal();
    return UNHANDLED_SIGNAL_CODE;
  },
): Promise<number> {
  const closeFunctions: (() => void)[] = [];
  try {
    for (const [port, handler, identity] of ports) closeFunctions.push(serveHttp(process, port, handler, { identity }));
    return await waitForExit();
  } catch (error) {
    if (!(error instanceof SystemError)) throw error;
    await writeKlog(process, `listen tcp: bind: ${error.message.toLowerCase()}`, "F");
    return 1;
  } finally {
    for (const close of closeFunctions) close();
  }
}
