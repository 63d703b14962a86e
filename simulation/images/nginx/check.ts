/** Validates an nginx configuration, rejecting directives that are unknown, misplaced or have invalid arguments. */
import { NginxConfigError, type NginxDirective } from "./config.js";
import { DIRECTIVES } from "./directives.js";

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

/** Blocks whose contents are not validated. */
const UNCHECKED_BLOCKS = new Set(["types", "map", "geo", "split_clients", "charset_map", "mail", "stream"]);

function allowsArgumentCount(syntax: string, count: number): boolean {
  if (syntax === "flag") return count === 1;
  if (syntax.endsWith("+")) return count >= Number.parseInt(syntax, 10);
  return syntax.includes(String(count));
}

/**
 * Returns nginx's error message if a directive is unknown, not allowed in `context`, or has invalid arguments. Source:
 * ngx_conf_file.c ngx_conf_handler, ngx_conf_set_flag_slot.
 */
function validateDirective({ name, args, block }: NginxDirective, context: string): string | undefined {
  const candidates = rules.get(name);
  if (!candidates) return `unknown directive "${name}"`;
  const rule = candidates.find(({ blocks }) => blocks.has(context));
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

/** Validates directives and their nested blocks. Throws NginxConfigError. */
export function checkDirectives(directives: readonly NginxDirective[], context = "main"): void {
  // Skip validation if modules are loaded, because their directives are unknown to mockube.
  if (directives.some(({ name }) => name === "load_module")) return;
  for (const directive of directives) {
    const { name, block, sourceLocation } = directive;
    const error = validateDirective(directive, context);
    if (error) throw new NginxConfigError(`${error} in ${sourceLocation}`);
    if (block && !UNCHECKED_BLOCKS.has(name)) checkDirectives(block, name === "if" ? `if-in-${context}` : name);
  }
}
