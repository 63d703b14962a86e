/** Loads httpd's configuration, and reports what is not simulated. */
import { posix } from "node:path";
import type { ProcessFiles } from "../../files/files.js";
import type { ProcessUser } from "../../files/node.js";
import { findMemberGroups, lookUpId, readGroups, readUsers } from "../../files/users.js";
import type { Process } from "../../kernel/program.js";
import { isConfigurationKnown, reportServer } from "../../kernel/server-report.js";
import type { ServerReport } from "../../kernel/supervision/servers.js";
import { takeLoaded } from "../kept-settings.js";
import { patchOf } from "../versions.js";
import { withRefusalNote } from "../web/refusal.js";
import { checkDirectives, loadedModules } from "./check.js";
import { type HttpdListener, readDirectives, readListeners, toAbsolutePath } from "./config.js";
import { CONFIG_FILE } from "./defaults.js";
import { effectOf } from "./effects.js";
import { HttpdConfigError, type HttpdDirective } from "./parse.js";

const FIRST_CHECKED_PATCH = 38;
/** Matches the ignored flags and directives that can add a `Listen`. */
const OPENS_PORTS = /^(?:-[Ccdf]|include|listen\b)/;

export interface HttpdSetup {
  readonly listeners: readonly HttpdListener[];
  /** The directives that are applied, and those of `unsimulated`. */
  readonly directives: readonly HttpdDirective[];
  /** The directives whose requests are refused. */
  readonly unsimulated: ReadonlySet<HttpdDirective>;
  readonly modules: readonly string[];
  readonly worker: ProcessUser | undefined;
  readonly report: ServerReport;
}

/** The user that serves requests. Undefined if its account is unknown. */
function findWorker(files: ProcessFiles, directives: readonly HttpdDirective[]): ProcessUser | undefined {
  const [user, group] = ["user", "group"].map((wanted) => directives.findLast(({ name }) => name === wanted)?.args[0]);
  if (user === undefined || files.user.uid !== 0) return files.user;
  const uid = lookUpId(readUsers(files), user.replace(/^#/, ""));
  const gid = group === undefined ? uid : lookUpId(readGroups(files), group.replace(/^#/, ""));
  return uid === undefined || gid === undefined ? undefined : { uid, gid, groups: findMemberGroups(files, user) };
}

/** httpd does not start if it cannot create such a file, but a skipped step or the real image may have its folder. */
function lacksFolder(files: ProcessFiles, { name, args: [path = ""] }: HttpdDirective): boolean {
  const isFile =
    /^(?:(?:custom|error|transfer)log|pidfile)$/.test(name) && !/^(?:\||syslog|\/dev\/|\/proc\/)/.test(path);
  return isFile && files.kind(posix.dirname(toAbsolutePath(path))) !== "directory";
}

/** Makes a setting that is no directive govern all requests. */
const asDirective = (name: string): HttpdDirective => ({
  name,
  spelling: name,
  args: [],
  line: 0,
  section: undefined,
  virtualHost: undefined,
  isSkipped: false,
});

/** `flags` are those that change the configuration. Throws HttpdConfigError or SystemError. */
export async function configure(process: Process, version: string, flags: readonly string[]): Promise<HttpdSetup> {
  // A snapshot of an earlier release has no directives, so its server reads them again.
  const inherited = takeLoaded<HttpdSetup>(process);
  if (inherited?.directives) {
    await reportServer(process, inherited.report);
    return inherited;
  }
  const { files } = process;
  const parsed = readDirectives(files);
  const active = parsed?.filter(({ isSkipped }) => !isSkipped) ?? [];
  const modules = loadedModules(active);
  const worker = findWorker(files, active);
  const absent = ["unixd", "authz_core"].filter((name) => !modules.includes(name));
  const others = [
    ...flags,
    ...absent.map((name) => `the absence of mod_${name}`),
    ...(worker ? [] : ["user or group (missing account)"]),
    ...active.flatMap((directive) => (lacksFolder(files, directive) ? `${directive.name} (missing folder)` : [])),
  ];
  const all = [...others.map(asDirective), ...active];
  const harmless = new Set(all.filter((directive) => effectOf(directive, all) === "harmless"));
  const unsimulated = new Set(all.filter((directive) => effectOf(directive, all) === "refuses"));
  const ignored = [
    ...[...harmless].map(({ name }) => name),
    ...["mime", "log_config"].flatMap((name) => (modules.includes(name) ? [] : `the absence of mod_${name}`)),
    ...[...unsimulated].map(({ name }) => withRefusalNote(name)),
  ];
  const report = { ignored, opensPorts: OPENS_PORTS, reads: [CONFIG_FILE], maySpeakH2c: ignored.includes("protocols") };
  await reportServer(process, report);

  const roots = active.flatMap(({ name, args }) => (name === "documentroot" ? args : []));
  const isComplete =
    !ignored.some((name) => OPENS_PORTS.test(name)) &&
    isConfigurationKnown(process, { reads: [CONFIG_FILE, ...roots] });
  if (isComplete && !parsed)
    throw new HttpdConfigError(`httpd: Could not open configuration file ${CONFIG_FILE}: No such file or directory\n`);
  // Older images may have modules built in, and were not compared.
  if (isComplete && patchOf(version) >= FIRST_CHECKED_PATCH) checkDirectives(files, active);
  const directives = all.filter(
    (directive) => !harmless.has(directive) && (directive.name !== "loadmodule" || unsimulated.has(directive)),
  );
  return { listeners: readListeners(files, active, isComplete), directives, unsimulated, modules, worker, report };
}
