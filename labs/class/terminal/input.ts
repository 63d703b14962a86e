/**
 * Infers from kubectl's arguments whether it needs stdin, a terminal or local files. Stdin is forwarded only if needed,
 * because kubectl would otherwise consume input meant for the shell.
 */
const argsBeforeSeparator = (args: readonly string[]): readonly string[] =>
  args.includes("--") ? args.slice(0, args.indexOf("--")) : args;

/** Whether kubectl reads stdin, as with `-f -`, `--filename=-`, `-i`, `-it` or `--stdin`. */
export const readsInput = (args: readonly string[]): boolean =>
  argsBeforeSeparator(args).some((arg) =>
    /^(?:-|--[\w-]+=-|-f-|--stdin(?:=true)?|--interactive(?:=true)?|-[tq]*i.*)$|\/dev\/stdin$/.test(arg),
  );

/** Whether kubectl needs to control a terminal, as with `-t`, `-it` or `--tty`. */
export const needsTerminal = (args: readonly string[]): boolean =>
  argsBeforeSeparator(args).some((arg) => /^(?:--tty(?:=true)?|-[iq]*t.*)$/.test(arg));

const FILE_FLAG = /^(?:-[fk]|--(?:filename|kustomize|from-file|from-env-file|patch-file|kubeconfig))$/;

/**
 * Lists the local files that arguments refer to, as in `-f web.yaml`, `--from-file=key=web.yaml` or `cp notes web:/`.
 */
export function findFileArguments([command, ...args]: readonly string[]): readonly string[] {
  const localCopyPaths = command === "cp" ? args.filter((arg) => !arg.startsWith("-") && !arg.includes(":")) : [];
  const flagValues = argsBeforeSeparator(args).flatMap((arg, i, flags) => {
    const [option, ...valueParts] = arg.split("=");
    if (!FILE_FLAG.test(option)) return [];
    return valueParts.length > 0 ? (valueParts.at(-1) ?? []) : (flags[i + 1] ?? []);
  });
  return [...localCopyPaths, ...flagValues].filter((file) => file !== "-" && !/^https?:/.test(file));
}
