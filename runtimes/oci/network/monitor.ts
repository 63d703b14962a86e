/** Keeps `nft monitor trace` running in the router. */

import type { ChildProcess } from "node:child_process";
import { readFile } from "node:fs/promises";
import type { Socket } from "node:net";
import { createInterface } from "node:readline";
import { setTimeout as sleep } from "node:timers/promises";
import { startCommand } from "../../common/commands.js";
import { IGNORE_STOP_SIGNALS } from "../../common/holder.js";
import { toEnterArguments } from "../../common/namespace-files.js";
import type { RouterNamespace } from "./namespace.js";
import { createReportParser, type PacketReport } from "./reports.js";

/**
 * $0 is nft, and $1 is mockube's PID. The script checks its parent, because mockube may have been killed before setpriv
 * asked for a signal at its death.
 */
const SCRIPT = '[ "$PPID" = "$1" ] && echo entered && exec "$0" --numeric monitor trace';
/** A row of /proc/net/netlink for a netfilter socket, protocol 12, that has joined a multicast group. */
const SUBSCRIBED = /^\S+ +12 +\S+ +0*[1-9a-f]/m;
const START_TIMEOUT_MS = 60_000;
const POLL_MS = 5;
const RESTART_DELAY_MS = 500;

export class TraceMonitor {
  private child: ChildProcess | undefined;
  private restartTimer: NodeJS.Timeout | undefined;
  private hasEntered = false;
  private failure: string | undefined;

  constructor(
    private readonly namespace: RouterNamespace,
    private readonly onReport: (report: PacketReport) => void,
    private readonly warn: (notice: string) => void,
  ) {}

  /** Resolves once packets are reported. */
  async start(): Promise<void> {
    const { pid } = this.spawn();
    for (let waited = 0; waited < START_TIMEOUT_MS && this.failure === undefined; waited += POLL_MS) {
      // The file is missing if the monitor has ended, which sets `failure`.
      if (this.hasEntered && SUBSCRIBED.test(await readFile(`/proc/${pid}/net/netlink`, "utf8").catch(() => "")))
        return;
      await sleep(POLL_MS);
    }
    throw new Error(`nft monitor did not start: ${this.failure ?? "timed out"}`);
  }

  private spawn(): ChildProcess {
    const { host, files } = this.namespace;
    const { nsenter, setpriv, nft } = host.tools;
    const command = [
      setpriv,
      "--pdeathsig",
      "KILL",
      ...IGNORE_STOP_SIGNALS,
      "/bin/sh",
      "-c",
      SCRIPT,
      nft,
      String(process.pid),
    ];
    const { child, readErrors } = startCommand([nsenter, ...toEnterArguments(files), ...command], { log: host.log });
    this.child = child;
    child.on("close", (code, signal) => this.onEnd(child, readErrors() || (signal ?? `exit code ${code}`)));
    const parse = createReportParser();
    createInterface({ input: child.stdout }).on("line", (line) => {
      this.hasEntered = true;
      const report = parse(line);
      if (report && this.child === child) this.onReport(report);
    });
    for (const handle of [child, child.stdin as Socket, child.stdout as Socket, child.stderr as Socket]) handle.unref();
    return child;
  }

  /** Handles the monitor's exit. No connection is lost until it restarts, because clients repeat their SYNs. */
  private onEnd(child: ChildProcess, reason: string): void {
    if (this.child !== child) return;
    this.child = undefined;
    this.warn(`nft monitor has ended in the network of real pods (${reason}), and is restarted`);
    this.failure = reason;
    this.restartTimer = setTimeout(() => this.spawn(), RESTART_DELAY_MS).unref();
  }

  close(): void {
    clearTimeout(this.restartTimer);
    this.failure = "the network was closed";
    this.child?.kill("SIGKILL");
    this.child = undefined;
  }
}
