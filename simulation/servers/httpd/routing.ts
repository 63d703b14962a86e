/** Maps a URL's path to a redirect or a file, and refuses it if it depends on something that is not simulated. */
import { posix } from "node:path";
import { escapePath } from "../../../api/machinery/url.js";
import { countWork } from "../../../api/machinery/work.js";
import { tryCall } from "../../errors.js";
import type { ProcessFiles } from "../../files/files.js";
import { refuseRequest } from "../web/refusal.js";
import { decidingRequirements } from "./access.js";
import { toAbsolutePath } from "./config.js";
import { governs, type HttpdAnswer } from "./effects.js";
import type { HttpdDirective } from "./parse.js";
import { directivesFor, type HttpdTarget, isBelow, isPerPath, isSimulatedSection, selectHost } from "./sections.js";
import type { HttpdSetup } from "./setup.js";

export interface HttpdRoute extends HttpdTarget {
  readonly kind: "file" | "directory" | "missing" | "forbidden";
  readonly redirect: { readonly status: number; readonly url: string } | undefined;
  /** The directives that apply, in the order of precedence. */
  readonly directives: readonly HttpdDirective[];
}

/** Options with a sign change the inherited set, and others replace it. Source: the documentation of `Options`. */
export function hasOption(
  directives: readonly HttpdDirective[],
  option: "indexes" | "followsymlinks" | "multiviews",
): boolean {
  let isSet = option === "followsymlinks";
  for (const { name, args } of directives) {
    if (name !== "options") continue;
    const words = args.map((arg) => arg.toLowerCase());
    const sign = words.findLast((word) => word.slice(1) === option)?.[0];
    if (/^\w/.test(words[0])) isSet = words.includes(option) || (words.includes("all") && option !== "multiviews");
    else if (sign) isSet = sign === "+";
  }
  return isSet;
}

/** Lists `/a`, `/a/b` and `/a/b/c` for the last of them. */
const leadingPaths = (path: string): string[] =>
  [...path.matchAll(/[^/]+/g)].map(({ 0: name, index }) => path.slice(0, index + name.length));

/** Sections see a missing file's path only up to its first part that is no folder. */
function findFile(files: ProcessFiles, filePath: string): Pick<HttpdRoute, "kind" | "filePath"> {
  const stat = () => files.stat(filePath).kind;
  const kind = tryCall(stat, ({ code }) => (code === "EACCES" ? "forbidden" : "missing"));
  if (kind !== "forbidden" && kind !== "missing") return { filePath, kind: kind === "directory" ? kind : "file" };
  return { filePath: leadingPaths(filePath).find((path) => files.kind(path) !== "directory") ?? filePath, kind };
}

function toRedirect({ args }: HttpdDirective, path: string): HttpdRoute["redirect"] {
  const [word, prefix, url] = args.length === 3 ? args : ["temp", ...args];
  const status = Number(word) || (word.toLowerCase() === "permanent" ? 301 : 302);
  return { status, url: url + escapePath(path.slice(prefix.length)) };
}

export class HttpdRouter {
  private readonly directives: readonly HttpdDirective[];
  private readonly root: string;

  constructor(
    private readonly files: ProcessFiles,
    private readonly setup: HttpdSetup,
    port: number,
    host = "",
  ) {
    this.directives = selectHost(setup.directives, port, host.toLowerCase().replace(/\.?(?::\d*)?$/, ""));
    const root = this.directives.findLast((directive) => directive.name === "documentroot" && !isPerPath(directive));
    this.root = toAbsolutePath(root?.args[0] ?? "htdocs");
  }

  /** Finds the first `Alias` or `Redirect` for a path. Those of a virtual host come first. */
  private findMapping(wanted: string, path: string): HttpdDirective | undefined {
    const matching = this.directives.filter(
      (directive) =>
        directive.name === wanted &&
        !this.setup.unsimulated.has(directive) &&
        isBelow(path, directive.args[directive.args.length - 2]),
    );
    return matching.find(({ virtualHost }) => virtualHost) ?? matching[0];
  }

  /** Throws UnsimulatedSetting. */
  route(path: string): HttpdRoute {
    countWork(this.directives.length);
    const [redirect, alias] = ["redirect", "alias"].map((name) => this.findMapping(name, path));
    const mapped = alias ? alias.args[1] + path.slice(alias.args[0].length) : this.root + path;
    const target = { path, ...findFile(this.files, posix.normalize(mapped)) };
    const route = {
      ...target,
      redirect: redirect && toRedirect(redirect, path),
      directives: directivesFor(this.directives, target),
    };
    this.check(route, undefined);
    if (!redirect) this.checkFiles(route);
    return route;
  }

  /** Throws UnsimulatedSetting if a directive governs the route, or the answer that it has led to. */
  check({ directives, path }: HttpdRoute, answer: HttpdAnswer): void {
    if (this.setup.unsimulated.size === 0) return;
    const isOverridden = (directive: HttpdDirective): boolean =>
      directive.name === "require" &&
      isPerPath(directive) &&
      isSimulatedSection(directive.section ?? directive) &&
      !decidingRequirements(directives).includes(directive);
    const found = directives.find(
      (directive) =>
        this.setup.unsimulated.has(directive) && !isOverridden(directive) && governs(directive, path, answer),
    );
    if (found) refuseRequest(found.spelling);
  }

  requireModule(name: string): void {
    if (!this.setup.modules.includes(name)) refuseRequest(`the absence of mod_${name}`);
  }

  private checkFiles({ directives, filePath, kind }: HttpdRoute): void {
    const { files } = this;
    const allowsOverride = directives.some(({ name, args }) => name === "allowoverride" && !/^none$/i.test(args[0]));
    if (allowsOverride && ["", ...leadingPaths(filePath)].some((folder) => files.kind(`${folder}/.htaccess`)))
      refuseRequest(".htaccess");
    if (kind === "missing" && hasOption(directives, "multiviews") && this.setup.modules.includes("negotiation"))
      refuseRequest("Options MultiViews");
    const isLink = (path: string): boolean => files.kind(path) !== undefined && files.lstat(path).kind === "link";
    if (!hasOption(directives, "followsymlinks") && leadingPaths(filePath).some(isLink))
      refuseRequest("a symbolic link without Options FollowSymLinks");
    const logins = decidingRequirements(directives).map(({ args }) => args[0]);
    if (logins.some((name) => name === "ip" || name === "local")) this.requireModule("authz_host");
    if (logins.some((name) => name.endsWith("user")))
      for (const name of ["auth_basic", "authz_user"]) this.requireModule(name);
  }
}
