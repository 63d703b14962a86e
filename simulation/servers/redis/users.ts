/** The users of `requirepass`, `user` and `aclfile`, and what they may run. Source: "ACL" in Redis's documentation. */
import { createHash } from "node:crypto";
import type { RedisConfig } from "./config.js";
import { RedisError } from "./protocol.js";
import { unsimulatedCommandError } from "./unsimulated.js";

export interface RedisUser {
  readonly isEnabled: boolean;
  readonly hasNoPassword: boolean;
  readonly passwords: readonly string[];
  /** The passwords that are known only by their SHA-256 digest. */
  readonly digests: readonly string[];
  /** The rules since the last `+@all` or `-@all`, such as `-flushall`, in lower case. */
  readonly commandRules: readonly string[];
  readonly hasAllCommands: boolean;
  readonly hasAllKeys: boolean;
  readonly hasAllChannels: boolean;
}

type UserChange = Partial<RedisUser>;

const NO_PASSWORDS = { passwords: [], digests: [] };
const NEW_USER: RedisUser = {
  ...NO_PASSWORDS,
  isEnabled: false,
  hasNoPassword: false,
  commandRules: [],
  hasAllCommands: false,
  hasAllKeys: false,
  hasAllChannels: false,
};
const OPEN_USER: RedisUser = {
  ...NEW_USER,
  isEnabled: true,
  hasNoPassword: true,
  hasAllCommands: true,
  hasAllKeys: true,
  hasAllChannels: true,
};

const FIXED_RULES: readonly (readonly [RegExp, UserChange])[] = [
  [/^on$/i, { isEnabled: true }],
  [/^off$/i, { isEnabled: false }],
  [/^nopass$/i, { ...NO_PASSWORDS, hasNoPassword: true }],
  [/^resetpass$/i, { ...NO_PASSWORDS, hasNoPassword: false }],
  [/^(?:allcommands|\+@all)$/i, { hasAllCommands: true, commandRules: [] }],
  [/^(?:nocommands|-@all)$/i, { hasAllCommands: false, commandRules: [] }],
  [/^(?:allkeys|(?:%RW)?~\*)$/i, { hasAllKeys: true }],
  [/^resetkeys$/i, { hasAllKeys: false }],
  [/^(?:allchannels|&\*)$/i, { hasAllChannels: true }],
  [/^resetchannels$/i, { hasAllChannels: false }],
  [/^reset$/i, NEW_USER],
  // A user who has only patterns of keys or channels is refused every command with a key or a channel.
  [/^(?:(?:%[RW]+)?~|&|(?:skip-)?sanitize-payload$)/i, {}],
];
/** Bounds the work for each command. */
const MAX_RULES = 1000;
const CHANNEL_COMMAND = /^(?:P?SUBSCRIBE|PUBLISH)$/;

type CommandTest = (name: string) => boolean;

/** Returns undefined for a rule that is not simulated, or that a real server would refuse. */
function planRule(user: RedisUser, rule: string, isKnownCommand: CommandTest): UserChange | undefined {
  const fixed = FIXED_RULES.find(([pattern]) => pattern.test(rule));
  if (fixed) return fixed[1];
  if (rule.startsWith(">")) return { hasNoPassword: false, passwords: [...user.passwords, rule.slice(1)] };
  if (/^#[\da-f]{64}$/.test(rule)) return { hasNoPassword: false, digests: [...user.digests, rule.slice(1)] };
  const [, name] = /^[+-]([^|]+)/.exec(rule) ?? [];
  if (name === undefined || !(name.startsWith("@") || isKnownCommand(name.toUpperCase()))) return undefined;
  return { commandRules: [...user.commandRules, rule.toLowerCase()] };
}

function readUser(start: RedisUser, rules: readonly string[], isKnownCommand: CommandTest): RedisUser | undefined {
  if (rules.length > MAX_RULES) return undefined;
  let user = start;
  for (const rule of rules) {
    const change = planRule(user, rule, isKnownCommand);
    if (!change) return undefined;
    user = { ...user, ...change };
  }
  return user;
}

/** `password` has one character for each byte, whereas a configuration is read as UTF-8. */
export function acceptsLogin({ isEnabled, hasNoPassword, passwords, digests }: RedisUser, password: string): boolean {
  const bytes = Buffer.from(password, "latin1");
  const isListed = passwords.includes(password) || passwords.includes(bytes.toString());
  return isEnabled && (hasNoPassword || isListed || digests.includes(createHash("sha256").update(bytes).digest("hex")));
}

/** Returns whether the user may run a command, or else the rule for a category or a subcommand that could decide it. */
function judgeCommand({ hasAllCommands, commandRules }: RedisUser, name: string): boolean | string {
  let verdict: boolean | string = hasAllCommands;
  for (const rule of commandRules) {
    const [allows, subject] = [rule.startsWith("+"), rule.slice(1)];
    if (subject === name) verdict = allows;
    else if (verdict !== allows && (subject.startsWith("@") || subject.startsWith(`${name}|`))) verdict = rule;
  }
  return verdict;
}

/** Who a client is. */
interface RedisLogin {
  readonly isAuthenticated: boolean;
  readonly userName: string;
  reportRefusedLogin(about: "password"): void;
}

export class RedisUsers {
  private readonly declared = new Map<string, RedisUser>();
  /** Set if the server's users are not known. It says what is not simulated. */
  readonly unsimulated: string | undefined;

  constructor(
    private readonly config: RedisConfig,
    private readonly isVersionAtLeast: (major: number, minor?: number) => boolean,
    isKnownCommand: CommandTest,
  ) {
    const channels = config.get("acl-pubsub-default") || (isVersionAtLeast(7) ? "resetchannels" : "allchannels");
    for (const [name, ...rules] of config.list("user")) {
      const user = readUser(NEW_USER, [channels, ...rules], isKnownCommand);
      if (user) this.declared.set(name, user);
      else this.unsimulated = `a rule of the user ${name}`;
    }
    if (config.get("aclfile") !== "" && !this.declared.has("default")) this.unsimulated ??= "the content of aclfile";
  }

  find(name: string): RedisUser | undefined {
    const declared = this.declared.get(name);
    if (name !== "default" || (declared && !this.config.hasChanged("requirepass"))) return declared;
    const password = this.config.get("requirepass");
    const passwords = password === "" ? [] : [password];
    return { ...(declared ?? OPEN_USER), hasNoPassword: password === "", passwords, digests: [] };
  }

  get requiresLogin(): boolean {
    const user = this.find("default");
    return !user?.isEnabled || !user.hasNoPassword;
  }

  /** Throws RedisError. */
  assertMayRun(session: RedisLogin, { name, hasKey }: { readonly name: string; readonly hasKey: boolean }): void {
    if (!session.isAuthenticated && this.requiresLogin) {
      session.reportRefusedLogin("password");
      throw new RedisError("NOAUTH Authentication required.");
    }
    const user = this.declared.get(session.userName);
    if (!user) return;
    const verdict = judgeCommand(user, name.toLowerCase());
    if (verdict === false) {
      const subject = this.isVersionAtLeast(7, 2) ? `User ${session.userName}` : "this user";
      const suffix = this.isVersionAtLeast(7) ? "" : " or its subcommand";
      throw new RedisError(`NOPERM ${subject} has no permissions to run the '${name.toLowerCase()}' command${suffix}`);
    }
    if (verdict !== true) throw unsimulatedCommandError(`the ACL rule ${verdict}`);
    if ((hasKey || name === "MIGRATE") && !user.hasAllKeys) throw unsimulatedCommandError("limiting a user's keys");
    if (CHANNEL_COMMAND.test(name) && !user.hasAllChannels) throw unsimulatedCommandError("limiting a user's channels");
  }
}
