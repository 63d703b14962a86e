/**
 * Infers from a program's arguments whether it needs stdin, a terminal or local files. Stdin is forwarded only if needed,
 * because the program would otherwise consume input meant for the shell.
 */

/** Returns kubectl's own arguments. Those after `--` belong to the command that runs in a container. */
export const argsBeforeSeparator = (args: readonly string[]): readonly string[] =>
  args.includes("--") ? args.slice(0, args.indexOf("--")) : args;

/**
 * Matches an argument that makes kubectl read stdin:
 * - the file name `-` (also as `--filename=-`, `-f=-` or `-f-`), or `/dev/stdin`;
 * - `--stdin` or `--interactive`;
 * - `-i`, also combined with other short flags, as in `-it` or `-ti`.
 */
const STDIN_ARGUMENT = /^(?:-|--[\w-]+=-|-R?f=?-|--stdin(?:=true)?|--interactive(?:=true)?|-[tq]*i.*)$|\/dev\/stdin$/;

export const readsInput = (args: readonly string[]): boolean =>
  argsBeforeSeparator(args).some((arg) => STDIN_ARGUMENT.test(arg));

/** Whether kubectl needs to control a terminal, as with `-t`, `-it` or `--tty`. */
export const needsTerminal = (args: readonly string[]): boolean =>
  argsBeforeSeparator(args).some((arg) => /^(?:--tty(?:=true)?|-[iq]*t.*)$/.test(arg));

/** The flags without a value that every command has, and those of `cp`. */
const SWITCH =
  /^--(?:insecure-skip-tls-verify|match-server-version|warnings-as-errors|disable-compression|no-preserve)$/;
const takesNextArgument = (arg = ""): boolean => /^(?:-R?\w|--[\w-]+)$/.test(arg) && !SWITCH.test(arg);

export const isOperand = (arg: string, index: number, args: readonly string[]): boolean =>
  !arg.startsWith("-") && !takesNextArgument(args[index - 1]);

/** Returns the command and its operands, wherever the flags are. Like kubectl, it assumes that an unknown flag has a value. */
export const findOperands = (args: readonly string[]): readonly string[] => argsBeforeSeparator(args).filter(isOperand);

/** Captures a flag that names a file, and its value if that is part of the same argument. */
const FILE_FLAG = /^(-R?[fk]|--(?:filename|kustomize|from-file|from-env-file|patch-file|kubeconfig)(?==|$))=?(.+)?$/;

/**
 * Lists the local files that arguments refer to, as in `-f web.yaml`, `--from-file=key=web.yaml` or `cp notes web:/`.
 */
export function findFileArguments(args: readonly string[]): readonly string[] {
  const [command, ...operands] = findOperands(args);
  const localCopyPaths = command === "cp" ? operands.filter((operand) => !operand.includes(":")) : [];
  const flagValues = argsBeforeSeparator(args).flatMap((arg, i, flags) => {
    const [, flag, value = flags.at(i + 1)] = FILE_FLAG.exec(arg) ?? [];
    // For `logs`, `-f` means `--follow`.
    if (!flag || !value || (command === "logs" && flag === "-f")) return [];
    return flag === "--from-file" ? value.replace(/^.*=/, "") : value;
  });
  return [...localCopyPaths, ...flagValues].filter((file) => file !== "-" && !/^https?:/.test(file));
}

export const helmReadsInput = (args: readonly string[]): boolean =>
  args.some((arg) => /(?:^|[=,]|^-f)-$|^--password-stdin$/.test(arg));

/** Lists the arguments of Helm that are clearly paths. A value of `--set` is never treated as one. */
export const findHelmPaths = (args: readonly string[]): readonly string[] =>
  args.filter((arg) => /^\.{0,2}\//.test(arg));
