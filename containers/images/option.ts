/** Returns an option's value, given as `-c VALUE` or `--command=VALUE`. */
export function findOptionValue(args: readonly string[], short: string, long: string): string | undefined {
  for (const [i, arg] of args.entries()) {
    if (i === 0) continue;
    if (arg === `-${short}` || arg === `--${long}`) return args[i + 1];
    if (arg.startsWith(`--${long}=`)) return arg.slice(`--${long}=`.length);
    if (arg.startsWith(`-${short}`) && !arg.startsWith("--")) return arg.slice(2);
    // combined short flags, such as `-tAc`
    if (short.length === 1 && /^-[a-zA-Z]+$/.test(arg) && arg.endsWith(short)) return args[i + 1];
  }
  return undefined;
}
