/**
 * Returns an option's value, given as `-c VALUE`, `-cVALUE`, `--command VALUE` or `--command=VALUE`. `args[0]` is the
 * program's name, and is skipped.
 */
export function findOptionValue(args: readonly string[], short: string, long: string): string | undefined {
  for (const [i, arg] of args.entries()) {
    if (i === 0) continue;
    if (arg === `-${short}` || arg === `--${long}`) return args[i + 1];
    if (arg.startsWith(`--${long}=`)) return arg.slice(`--${long}=`.length);
    if (arg.startsWith(`-${short}`) && !arg.startsWith("--")) return arg.slice(2);
    // The option can be the last of several combined short flags, as in `-tAc VALUE`.
    if (short.length === 1 && /^-[a-zA-Z]+$/.test(arg) && arg.endsWith(short)) return args[i + 1];
  }
  return undefined;
}
