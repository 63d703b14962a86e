import type { ProcessUser } from "../../files/files.js";
import type { TlsIdentity } from "../../kernel/secure.js";
import type { Process } from "../../program.js";
import { readOptions } from "../../shell/options.js";
import { reportServer } from "../../supervision/servers.js";
import { checkDirectives } from "./check.js";
import { NginxConfigError, type NginxDirective, readConfig } from "./config.js";
import { IGNORED_EFFECTS, ignoredDirectives, ignoredGlobalDirectives, mentionsHttp2 } from "./ignored.js";
import { type NginxSite, parseSites } from "./sites.js";
import { logStartupError, workerUser } from "./start.js";
import { loadPortIdentities } from "./tls.js";
import { resolveUpstreams, type Upstreams } from "./upstream.js";

export const OPTIONS = "c:e:g:p:s:qtvV";

/** The parsed configuration that the server needs to start. */
export interface NginxSetup {
  readonly config: readonly NginxDirective[];
  readonly sites: readonly NginxSite[];
  /** The certificates of the TLS ports, by port. */
  readonly identities: ReadonlyMap<number, TlsIdentity>;
  readonly upstreams: Upstreams;
  readonly worker: ProcessUser;
}

/** Loads and validates the configuration. Throws NginxConfigError. */
export async function readSetup(process: Process, path: string): Promise<NginxSetup> {
  const { files } = process;
  const reads = new Set<string>();
  const config = readConfig(files, path, reads);
  checkDirectives(config);
  const { has, value } = readOptions(process.args, OPTIONS);
  const flags = ["e", "p"].filter(has).map((letter) => `-${letter}`);
  const ignored = [...flags, ...ignoredGlobalDirectives(value("g")), ...ignoredDirectives(config)];
  await reportServer(process, { ignored, ...IGNORED_EFFECTS, reads: [...reads], maySpeakH2c: mentionsHttp2(config) });
  const user = config.find(({ name }) => name === "user");
  if (user && files.user.uid !== 0)
    await logStartupError(
      process,
      `the "user" directive makes sense only if the master process runs with super-user privileges, ignored in ${user.sourceLocation}`,
      "warn",
    );
  if (!config.some(({ name }) => name === "events")) throw new NginxConfigError('no "events" section in configuration');
  const sites = parseSites(config);
  const http = config.filter(({ name }) => name === "http");
  return {
    config,
    sites,
    identities: loadPortIdentities(files, sites),
    upstreams: await resolveUpstreams(process, http),
    // A `user` in `-g` is not applied, so no file must be refused because of it.
    worker: ignored.includes("user") ? files.user : workerUser(process, config),
  };
}
