import type { ServerUnknowns, StalePassword } from "../../../containers/contract/index.js";

/**
 * Collects what the built-in servers of a container did not apply, and decides from that whether a closed port or an
 * error response is unknown. No other file knows which settings or paths matter to a server.
 */
export interface ServerReport {
  /** The names of the flags, settings, variables, files and inputs that the server did not apply. Never their values. */
  readonly ignored?: readonly string[];
  /** Matches the ignored names that can make the real server listen on any port. */
  readonly opensPorts?: RegExp | undefined;
  /** Matches the ignored names that can answer a request which the simulated server fails. */
  readonly responds?: RegExp;
  /** Whether the real server may accept HTTP/2 without TLS. The simulated web servers speak only HTTP/1. */
  readonly maySpeakH2c?: boolean;
  /** The ports that the real server opens in this configuration, but the simulated one does not. */
  readonly unservedPorts?: readonly number[];
  /** The files and folders that can hold its configuration, whether or not they exist. */
  readonly reads?: readonly string[];
}

const matchesIgnored = ({ ignored = [] }: ServerReport, pattern: RegExp | undefined): boolean =>
  ignored.some((name) => pattern?.test(name));

export class ServerReports implements ServerUnknowns {
  /** Set when the container's command has failed to read a file that a skipped step could have written. */
  lacksInput = false;
  hasRunInitScripts = false;
  isInFirstStart = false;
  unfinishedFolder: string | undefined;
  isReplicaWithoutSource: boolean | undefined;
  /** Whether clients have stored data in a database whose data directory is on no volume. */
  hasDataOutsideVolumes: (() => boolean) | undefined;
  isLinkedToPrimary: (() => boolean | undefined) | undefined;
  stalePasswords: readonly StalePassword[] | undefined;
  /** The latest report of each program, so that a reload replaces the one before. */
  private byProgram: Map<string, ServerReport> | undefined;

  constructor(
    /** Whether a skipped step could have written the path, or something below it. */
    private readonly mayBeIncomplete: (path: string) => boolean,
    private readonly onIgnored: ((names: string) => void) | undefined,
  ) {}

  add(program: string, report: ServerReport): void {
    this.byProgram ??= new Map();
    this.byProgram.set(program, report);
    if (report.ignored?.length) this.onIgnored?.([...new Set(report.ignored)].join(", "));
  }

  private some(test: (report: ServerReport) => boolean | undefined): boolean {
    return [...(this.byProgram?.values() ?? [])].some(test);
  }

  /** Computed on demand, because another container may reach its skipped step after the server has started. */
  private get isConfigurationUnknown(): boolean {
    return this.lacksInput || this.some((report) => this.isIncomplete(report));
  }

  isIncomplete(report: ServerReport): boolean {
    return matchesIgnored(report, report.opensPorts) || (report.reads ?? []).some(this.mayBeIncomplete);
  }

  mayListenOn(port: number): boolean {
    return this.isConfigurationUnknown || this.some(({ unservedPorts }) => unservedPorts?.includes(port));
  }

  get maySpeakH2c(): boolean {
    return this.isConfigurationUnknown || this.some((report) => report.maySpeakH2c);
  }

  get mayRespondDifferently(): boolean {
    return this.isConfigurationUnknown || this.some((report) => matchesIgnored(report, report.responds));
  }
}
