import { posix } from "node:path";
import type { ProcessUser } from "../../files/node.js";
import type { TlsIdentity } from "../../kernel/network/secure.js";
import type { Process } from "../../kernel/program.js";
import { isConfigurationKnown, reportServer } from "../../kernel/server-report.js";
import type { ServerReport } from "../../kernel/supervision/servers.js";
import { readOptions } from "../../lib/command-line/options.js";
import { withRefusalNote } from "../web/refusal.js";
import type { NginxBuild } from "./builds.js";
import { ConfigChecker } from "./check.js";
import { type NginxBlock, ParsedConfig } from "./config.js";
import { skippedEntrypointFiles } from "./entrypoint.js";
import { findMissingFiles, IGNORED_EFFECTS, ignoredDirectives, unsimulatedPorts } from "./ignored.js";
import { ownVariables } from "./references.js";
import { type NginxSite, parseSites } from "./sites.js";
import { checkAccounts, logStartupError, workerUser } from "./start.js";
import { loadPortIdentities, type ReadPem } from "./tls.js";
import { resolveUpstreams, type Upstreams } from "./upstream.js";

export const OPTIONS = "c:e:g:p:s:qtvV";

/** All that nginx has read from files and from DNS for one configuration, as plain data. */
export interface LoadedConfig {
  readonly config: NginxBlock;
  /** False if something that mockube left out could have changed the configuration or prepared its files. */
  readonly isComplete: boolean;
  readonly report: ServerReport;
  /** The certificates and keys, by path. */
  readonly pems: ReadonlyMap<string, Uint8Array>;
  readonly upstreams: Upstreams;
  readonly worker: ProcessUser;
}

/** The parsed configuration that the server needs to start. */
export interface NginxSetup extends LoadedConfig {
  readonly version: string;
  readonly configFolder: string;
  /** The variables of `set`, which are empty until they are assigned. */
  readonly ownVariables: readonly string[];
  readonly sites: readonly NginxSite[];
  /** The certificates of the TLS ports, by port. */
  readonly identities: ReadonlyMap<number, TlsIdentity>;
}

/** Requests move the position in each upstream group, so a copy needs groups of its own. */
export const describeLoaded = ({
  config,
  isComplete,
  report,
  pems,
  upstreams,
  worker,
}: LoadedConfig): LoadedConfig => ({
  config,
  isComplete,
  report,
  pems,
  upstreams: structuredClone(upstreams),
  worker,
});

function reportOf({ machine }: Process, config: NginxBlock, reads: readonly string[] = []): ServerReport {
  const portSettings = [...unsimulatedPorts(config, machine).values()];
  const ignored = [...ignoredDirectives(config), ...portSettings.map(withRefusalNote)];
  const maySpeakH2c = ignored.includes("http2") || ignored.includes("listen (http2)");
  return { ignored, ...IGNORED_EFFECTS, reads, maySpeakH2c };
}

/** Rebuilds the setup that a server had before a fork or a restore, whatever its files say by now. */
export async function resumeSetup(
  process: Process,
  path: string,
  { version }: NginxBuild,
  loaded: LoadedConfig,
): Promise<NginxSetup> {
  const { config, report, pems } = loaded;
  // The release that saved a snapshot may have ignored other directives.
  await reportServer(process, reportOf(process, config, report.reads));
  const sites = parseSites(config, process.files.user.uid === 0);
  const identities = loadPortIdentities((file) => pems.get(file) ?? new Uint8Array(), sites, path);
  return {
    ...describeLoaded(loaded),
    version,
    configFolder: posix.dirname(path),
    ownVariables: ownVariables(config),
    sites,
    identities,
  };
}

/** Loads and validates the configuration. Throws NginxConfigError. */
export async function readSetup(process: Process, path: string, build: NginxBuild): Promise<NginxSetup> {
  const { files } = process;
  const { has, value } = readOptions(process.args, OPTIONS);
  const parsed = new ParsedConfig(files, path, value("g"));
  const reads = [...parsed.reads];
  const skippedFiles = skippedEntrypointFiles(process);
  const isComplete =
    !parsed.hasUnreadIncludes && !has("p") && skippedFiles.length === 0 && isConfigurationKnown(process, { reads });
  const checked = new ConfigChecker(build, isComplete).check(parsed);
  // These stand in the main block like directives that are not simulated.
  const otherSettings = [
    ...["e", "p"].filter(has).map((letter) => `-${letter}`),
    ...skippedFiles.map((file) => `${file} (entry point)`),
    ...findMissingFiles(files, checked, posix.dirname(path)),
  ];
  const config = [...otherSettings.map((name) => ({ name, args: [], sourceLocation: path })), ...checked];

  const report = reportOf(process, config, reads);
  if (!has("s")) await reportServer(process, report);

  const isRoot = files.user.uid === 0;
  const user = config.find(({ name }) => name === "user");
  if (user && isRoot && isComplete) checkAccounts(files, user);
  if (user && !isRoot)
    await logStartupError(
      process,
      `the "user" directive makes sense only if the master process runs with super-user privileges, ignored in ${user.sourceLocation}`,
      "warn",
    );
  const sites = parseSites(config, isRoot);
  const pems = new Map<string, Uint8Array>();
  const readPem: ReadPem = (file) => {
    // Treat a directory as an empty file, because opening it succeeds but yields no data.
    const pem = files.kind(file) === "directory" ? new Uint8Array() : files.read(file);
    pems.set(file, pem);
    return pem;
  };
  return {
    version: build.version,
    configFolder: posix.dirname(path),
    config,
    isComplete,
    report,
    pems,
    ownVariables: ownVariables(config),
    sites,
    identities: loadPortIdentities(readPem, sites, path),
    upstreams: await resolveUpstreams(process, config),
    worker: workerUser(process, config),
  };
}
