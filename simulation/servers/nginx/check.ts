/** Validates an nginx configuration, rejecting directives that are unknown, misplaced or have invalid arguments. */
import { ARGUMENT_RULES, type DirectivePlace } from "./arguments.js";
import { isOlderThan, type NginxBuild } from "./builds.js";
import { type NginxBlock, NginxConfigError, type NginxDirective, OPAQUE_BLOCKS, type ParsedConfig } from "./config.js";
import { findInconsistencies } from "./consistency.js";
import { ADDED_DIRECTIVES, DIRECTIVES } from "./directives.js";
import { findReferenceError, findUnknownVariable } from "./references.js";
import { findValueError, isObsolete, valueTypeOf } from "./values.js";

interface DirectiveRule {
  /** The blocks in which the directive is allowed, such as `http` or `server`. */
  readonly blocks: ReadonlySet<string>;
  /**
   * The allowed arguments. Each digit is an allowed count, so `12` means one or two. `1+` means at least one, `flag`
   * means `on` or `off`, and a final `{` means that a block follows.
   */
  readonly syntax: string;
}

/** The rules for each directive name. A directive can have a different syntax in different blocks. */
const rules = new Map<string, DirectiveRule[]>();
for (const [blocks, namesBySyntax] of Object.entries(DIRECTIVES)) {
  for (const [syntax, names] of Object.entries(namesBySyntax)) {
    const rule: DirectiveRule = { blocks: new Set(blocks.split(" ")), syntax };
    for (const name of names.split(" ")) rules.set(name, [...(rules.get(name) ?? []), rule]);
  }
}

const firstVersions = new Map(
  Object.entries(ADDED_DIRECTIVES).flatMap(([version, names]) => names.split(" ").map((name) => [name, version])),
);
/** This version and later ones may have directives and variables that mockube does not know. */
const FIRST_UNKNOWN_VERSION = "1.32.0";

function hasDirective({ oldestVersion, newestVersion }: NginxBuild, name: string): boolean {
  if (name === "ssl") return isOlderThan(oldestVersion, "1.25.1");
  return rules.has(name) && !isOlderThan(newestVersion, firstVersions.get(name) ?? newestVersion);
}

/** Like flags and plain values, these directives may occur only once in a block. */
const SINGLE_DIRECTIVE =
  /^(?:alias|auth_basic|auth_basic_user_file|limit_except|real_ip_header|satisfy|charset|default_type|events|expires|http|internal|keepalive|pid|proxy_http_version|proxy_pass|resolver|root|server_tokens|ssl_ciphers|try_files|use|worker_connections)$|_temp_path$/;

const isSingle = (name: string): boolean =>
  SINGLE_DIRECTIVE.test(name) ||
  valueTypeOf(name) !== undefined ||
  (rules.get(name)?.[0].syntax === "flag" && !isObsolete(name));

function allowsArgumentCount(syntax: string, count: number): boolean {
  if (syntax === "flag") return count === 1;
  if (syntax.endsWith("+")) return count >= Number.parseInt(syntax, 10);
  return syntax.includes(String(count));
}

/**
 * Returns nginx's error message if a directive is not allowed in `context`, or has the wrong syntax. Source:
 * ngx_conf_file.c ngx_conf_handler, ngx_conf_set_flag_slot.
 */
function findSyntaxError({ name, args, block }: NginxDirective, context: string): string | undefined {
  const rule = rules.get(name)?.find(({ blocks }) => blocks.has(context));
  if (!rule) return `"${name}" directive is not allowed here`;

  const takesBlock = rule.syntax.includes("{");
  if (!takesBlock && block) return `directive "${name}" is not terminated by ";"`;
  if (takesBlock && !block) return `directive "${name}" has no opening "{"`;

  const syntax = rule.syntax.replace("{", "");
  if (!allowsArgumentCount(syntax, args.length)) return `invalid number of arguments in "${name}" directive`;
  if (syntax === "flag" && !/^(?:on|off)$/i.test(args[0]))
    return `invalid value "${args[0]}" in "${name}" directive, it must be "on" or "off"`;
  return undefined;
}

function findArgumentError(directive: NginxDirective, place: DirectivePlace): string | undefined {
  const { name } = directive;
  if (isSingle(name) && place.repeatsInBlock(name)) return `"${name}" directive is duplicate`;
  return findValueError(directive) || ARGUMENT_RULES[name]?.(directive, place) || findReferenceError(directive);
}

/** Creates a function that tells whether it has been called with a key before. */
function createRepeatDetector(): (key: string) => boolean {
  const keys = new Set<string>();
  return (key) => {
    const isRepeat = keys.has(key);
    keys.add(key);
    return isRepeat;
  };
}

export class ConfigChecker {
  private readonly repeatsInConfig = createRepeatDetector();
  private mayHaveUnknownNames: boolean;

  constructor(
    private readonly build: NginxBuild,
    /** Whether the real nginx would read the same text. */
    private readonly isComplete: boolean,
  ) {
    this.mayHaveUnknownNames = !isOlderThan(build.version, FIRST_UNKNOWN_VERSION);
  }

  /** Returns the directives that are known to be well-formed. Throws NginxConfigError. */
  check({ directives, error }: ParsedConfig): NginxBlock {
    const config = this.checkBlock(directives, "main");
    if (error) throw error;
    if (!config.some(({ name }) => name === "events" || name === "include"))
      throw new NginxConfigError('no "events" section in configuration');
    return config;
  }

  private checkBlock(directives: NginxBlock, context: string, parent?: NginxDirective): NginxBlock {
    const place = { parent, repeatsInBlock: createRepeatDetector(), repeatsInConfig: this.repeatsInConfig };
    return directives.flatMap((directive) => {
      const { name, block } = directive;
      if (name === "load_module" || (name === "include" && !parent)) this.mayHaveUnknownNames = true;
      if (!hasDirective(this.build, name))
        return this.reject(directive, `unknown directive "${name}"`, !this.mayHaveUnknownNames);
      const syntaxError = findSyntaxError(directive, context);
      if (syntaxError) return this.reject(directive, syntaxError, true);
      const argumentError = findArgumentError(directive, place);
      if (argumentError) return this.reject(directive, argumentError);
      return block ? { ...directive, block: this.checkContents(directive, block, context) } : directive;
    });
  }

  private checkContents(owner: NginxDirective, block: NginxBlock, context: string): NginxBlock {
    const { name, endLocation } = owner;
    if (OPAQUE_BLOCKS.has(name)) {
      const nested = name !== "mail" && name !== "stream" && block.find((entry) => entry.block);
      return nested ? this.reject(nested, 'unexpected "{"', true) : block;
    }
    const checked = this.checkBlock(block, name === "if" ? `if-in-${context}` : name, owner);
    if (name === "upstream" && endLocation && !block.some((entry) => entry.name === "server"))
      return [...checked, ...this.reject({ ...owner, sourceLocation: endLocation }, "no servers are inside upstream")];
    if (name !== "http" || !endLocation) return checked;
    return [...checked, ...this.checkWholeHttpBlock([{ ...owner, block: checked }])];
  }

  private checkWholeHttpBlock(config: NginxBlock): NginxBlock {
    const undecided = [...findInconsistencies(config)].flatMap(({ directive, message }) =>
      this.reject(directive, message),
    );
    const variable = this.isComplete && !this.mayHaveUnknownNames && findUnknownVariable(config);
    if (variable) throw new NginxConfigError(`unknown "${variable}" variable`);
    return undecided;
  }

  /**
   * A module, an unread file or a skipped script could make a directive valid that looks wrong. Returns one that stands
   * in for it, and is not simulated.
   */
  private reject({ name, sourceLocation }: NginxDirective, message: string, isCertain = this.isComplete): NginxBlock {
    if (isCertain) throw new NginxConfigError(`${message} in ${sourceLocation}`);
    return [{ name: `${name} (validity unknown)`, args: [], sourceLocation }];
  }
}
