import type { ProcessUser } from "../../files/files.js";
import type { TlsIdentity } from "../../kernel/secure.js";
import type { Process } from "../../program.js";
import { readOptions } from "../../shell/options.js";
import { isConfigurationKnown, reportServer } from "../../supervision/servers.js";
import type { NginxBuild } from "./builds.js";
import { ConfigChecker } from "./check.js";
import { type NginxBlock, ParsedConfig } from "./config.js";
import { skippedEntrypointFiles } from "./entrypoint.js";
import { IGNORED_EFFECTS, ignoredAddresses, ignoredDirectives } from "./ignored.js";
import { ownVariables } from "./references.js";
import { type NginxSite, parseSites } from "./sites.js";
import { checkAccounts, logStartupError, workerUser } from "./start.js";
import { loadPortIdentities } from "./tls.js";
import { resolveUpstreams, type Upstreams } from "./upstream.js";

export const OPTIONS = "c:e:g:p:s:qtvV";

/** The parsed configuration that the server needs to start. */
export interface NginxSetup {
  readonly version: string;
  readonly config: NginxBlock;
  /** False if something that mockube left out could have changed the configuration or prepared its files. */
  readonly isComplete: boolean;
  /** The variables of `set`, which are empty until they are assigned. */
  readonly ownVariables: readonly string[];
  readonly sites: readonly NginxSite[];
  /** The certificates of the TLS ports, by port. */
  readonly identities: ReadonlyMap<number, TlsIdentity>;
  readonly upstreams: Upstreams;
  readonly worker: ProcessUser;
}

/** Loads and validates the configuration. Throws NginxConfigError. */
export async function readSetup(process: Process, path: string, build: NginxBuild): Promise<NginxSetup> {
  const { files } = process;
  const { has, value } = readOptions(process.args, OPTIONS);
  const parsed = new ParsedConfig(files, path, value("g"));
  const reads = [...parsed.reads];
  const isComplete =
    !parsed.hasUnreadIncludes &&
    !has("p") &&
    skippedEntrypointFiles(process).length === 0 &&
    isConfigurationKnown(process, { reads });
  const checker = new ConfigChecker(build, isComplete);
  const config = checker.check(parsed);

  const flags = ["e", "p"].filter(has).map((letter) => `-${letter}`);
  const ignored = [
    ...flags,
    ...ignoredDirectives(config),
    ...ignoredAddresses(config, process.machine.network.address),
    ...checker.undecided,
  ];
  const maySpeakH2c = ignored.includes("http2") || ignored.includes("listen (http2)");
  if (!has("s")) await reportServer(process, { ignored, ...IGNORED_EFFECTS, reads, maySpeakH2c });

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
  return {
    version: build.version,
    config,
    isComplete,
    ownVariables: ownVariables(config),
    sites,
    identities: loadPortIdentities(files, sites, path),
    upstreams: await resolveUpstreams(process, config),
    worker: workerUser(process, config),
  };
}
