/** The options of redis-cli. */
import { unsimulatedOrUnknown } from "../../kernel/unsimulated.js";

export interface RedisOptions {
  readonly host: string;
  readonly port: number;
  readonly db: number;
  readonly user?: string;
  readonly password?: string;
  /** Whether to print raw replies. Defaults to true unless the output is a terminal. */
  readonly isRaw?: boolean;
  readonly repeat: number;
  /** Seconds between repetitions. */
  readonly interval: number;
  /** `-x`: reads the command's last argument from standard input. */
  readonly isLastRead?: true;
  /** `-e`: exits with a non-zero code if the server replies with an error. */
  readonly isStrict?: true;
  /** Suppresses the warning about passing a password on the command line. */
  readonly isSilent?: boolean;
  /** Lists all keys, or those that match a pattern. */
  readonly isScan?: true;
  readonly pattern?: string;
  readonly asks?: "version" | "help";
  /** `-c`: follows cluster redirections. */
  readonly isFollowing?: true;
  /** The words after `--cluster`. */
  readonly cluster?: readonly string[];
  /** Options such as `--cluster-replicas 1`, keyed without the `--cluster-` prefix. Flags have an empty value. */
  readonly clusterOptions: ReadonlyMap<string, string>;
  readonly command: readonly string[];
}

type OptionSetter = (value: string) => Partial<RedisOptions>;

function optionsFromUrl(text: string): Partial<RedisOptions> {
  const { hostname, port, username, password, pathname } = new URL(text);
  return {
    host: hostname,
    ...(port ? { port: Number(port) } : {}),
    ...(username ? { user: decodeURIComponent(username) } : {}),
    ...(password ? { password: decodeURIComponent(password), isSilent: false } : {}),
    ...(/^\/\d+$/.test(pathname) ? { db: Number(pathname.slice(1)) } : {}),
  };
}

const OPTIONS_WITH_VALUE: Readonly<Record<string, OptionSetter>> = {
  "-h": (host) => ({ host }),
  "-p": (port) => ({ port: Number(port) }),
  "-n": (db) => ({ db: Number(db) }),
  "-a": (password) => ({ password, isSilent: false }),
  "--pass": (password) => ({ password, isSilent: false }),
  "--user": (user) => ({ user }),
  "-r": (times) => ({ repeat: Number(times) < 0 ? Number.POSITIVE_INFINITY : Number(times) }),
  "-i": (interval) => ({ interval: Number(interval) }),
  "--pattern": (pattern) => ({ pattern }),
  "-t": () => ({}),
  "-u": optionsFromUrl,
};
const FLAGS: Readonly<Record<string, Partial<RedisOptions>>> = {
  "--raw": { isRaw: true },
  "--no-raw": { isRaw: false },
  "--scan": { isScan: true },
  "-c": { isFollowing: true },
  "-x": { isLastRead: true },
  "-e": { isStrict: true },
  "-2": {},
  "-v": { asks: "version" },
  "--version": { asks: "version" },
  "--help": { asks: "help" },
};
const CLUSTER = "--cluster";
const clusterNames = (names: string): ReadonlySet<string> =>
  new Set(names.split(" ").map((name) => `${CLUSTER}-${name}`));
const CLUSTER_OPTIONS_WITH_VALUE = clusterNames("replicas master-id from to slots timeout pipeline threshold");
const CLUSTER_FLAGS = clusterNames("yes simulate replace slave use-empty-masters only-masters only-replicas");
const NO_AUTH_WARNING = "--no-auth-warning";

/** Parses redis-cli's arguments. Throws with redis-cli's message for an unknown option. */
export function readOptions(args: readonly string[], env: ReadonlyMap<string, string>): RedisOptions {
  const password = env.get("REDISCLI_AUTH");
  const clusterOptions = new Map<string, string>();
  let options: RedisOptions = {
    host: "127.0.0.1",
    port: 6379,
    db: 0,
    repeat: 1,
    interval: 0,
    command: [],
    clusterOptions,
    ...(password ? { password, isSilent: true } : {}),
  };
  let i = 1;
  // Options end at the Redis command. After `--cluster`, options and operands can be mixed.
  for (; args[i]?.startsWith("-") || (options.cluster && i < args.length); i++) {
    const arg = args[i];
    if (Object.hasOwn(FLAGS, arg)) options = { ...options, ...FLAGS[arg] };
    else if (Object.hasOwn(OPTIONS_WITH_VALUE, arg) && i + 1 < args.length)
      options = { ...options, ...OPTIONS_WITH_VALUE[arg](args[++i]) };
    else if (arg === CLUSTER || !arg.startsWith("-")) {
      // Consume all operands up to the next option.
      const nextOptionIndex = args.findIndex((candidate, at) => at > i && candidate.startsWith("-"));
      const operandsEnd = nextOptionIndex < 0 ? args.length : nextOptionIndex;
      const operands = args.slice(arg === CLUSTER ? i + 1 : i, operandsEnd);
      // Node addresses may come after other options, as in `--cluster create --cluster-yes a:1 b:1`. Keep the operands,
      // unless the subcommand already has some.
      const subcommandHasOperands = (options.cluster?.length ?? 0) >= 2;
      if (!subcommandHasOperands) options = { ...options, cluster: [...(options.cluster ?? []), ...operands] };
      i = operandsEnd - 1;
    } else if (CLUSTER_FLAGS.has(arg)) clusterOptions.set(arg.slice(CLUSTER.length + 1), "");
    else if (CLUSTER_OPTIONS_WITH_VALUE.has(arg) && i + 1 < args.length)
      clusterOptions.set(arg.slice(CLUSTER.length + 1), args[++i]);
    else if (arg !== NO_AUTH_WARNING)
      throw new Error(
        Object.hasOwn(OPTIONS_WITH_VALUE, arg)
          ? `Unrecognized option or bad number of args for: '${arg}'`
          : unsimulatedOrUnknown(`option ${arg}`),
      );
  }
  return {
    ...options,
    command: args.slice(i),
    ...(args.slice(1, i).includes(NO_AUTH_WARNING) ? { isSilent: true } : {}),
  };
}
