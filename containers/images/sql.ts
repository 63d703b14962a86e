/** The SQL of health checks: `SELECT` of values that need no table. */

export interface SqlCell {
  readonly column: string;
  readonly value: string;
  readonly isNumber: boolean;
}

/** Undefined: the statement asks for data, and there are none. `unnamed`: the title of a column without a name. */
export function evaluate(statement: string, version: string, now: number, unnamed?: string): SqlCell | undefined {
  const [, what = ""] = /^\s*select\s+(.+?)\s*;?\s*$/is.exec(statement) ?? [];
  if (/^-?\d+(?:\.\d+)?$/.test(what)) return { column: unnamed ?? what, value: what, isNumber: true };
  const [, text] = /^'([^']*)'$/.exec(what) ?? [];
  if (text !== undefined) return { column: unnamed ?? text, value: text, isNumber: false };
  if (/^(?:version\(\)|@@version)$/i.test(what))
    return { column: unnamed ? "version" : what, value: version, isNumber: false };
  const at = new Date(now).toISOString().replace("T", " ");
  if (/^now\(\)$/i.test(what))
    return {
      column: unnamed ? "now" : what,
      value: unnamed ? at.replace("Z", "+00") : at.slice(0, 19),
      isNumber: false,
    };
  return undefined;
}

/** The value after a flag, or inside it: `-c`, `--command=`. */
export function optionOf(args: readonly string[], short: string, long: string): string | undefined {
  for (const [i, arg] of args.entries()) {
    if (i === 0) continue;
    if (arg === `-${short}` || arg === `--${long}`) return args[i + 1];
    if (arg.startsWith(`--${long}=`)) return arg.slice(long.length + 3);
    if (arg.startsWith(`-${short}`) && !arg.startsWith("--")) return arg.slice(2);
    // `-tAc`
    if (short.length === 1 && /^-[a-zA-Z]+$/.test(arg) && arg.endsWith(short)) return args[i + 1];
  }
  return undefined;
}
