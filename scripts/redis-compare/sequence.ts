/** Generates one sequence. Its steps depend only on the seed, never on a reply. */
import { setTimeout as sleep } from "node:timers/promises";
import type { SeededChoices } from "../compare/random.js";
import { type SequenceComparison, showCommand } from "./comparison.js";
import { CLOSED, type WireReply } from "./connection.js";
import {
  BRIEF,
  BRIEF_EXPIRIES,
  CommandGenerator,
  DATA_COMMANDS,
  EXPIRY_CHANGES,
  FILLS,
  READS,
  SERVER_COMMANDS,
  SETTINGS,
  SUBSCRIBER_COMMANDS,
} from "./grammar.js";
import { normalizeReply } from "./replies.js";
import type { ServerName } from "./servers.js";

const EPISODES = 60;
const STOPS = ["TERM", "TERM", "KILL", "KILL", "SHUTDOWN", "SHUTDOWN SAVE", "SHUTDOWN NOSAVE", "SHUTDOWN NOW NOSAVE"];
const PERSISTENCE_OPTIONS = [[], ["--appendonly", "yes"], ["--appendonly", "yes", "--save", ""], ["--save", ""]];

/** The machine was so slow that a key may have expired between its uses on the two sides. */
export class TooSlowError extends Error {}

export class GeneratedSequence {
  private readonly generator: CommandGenerator;
  private readonly options: Record<ServerName, readonly string[]>;
  private hasReplica = false;

  constructor(
    private readonly random: SeededChoices,
    private readonly comparison: SequenceComparison,
    private readonly briefMs: number,
  ) {
    this.generator = new CommandGenerator(random);
    this.options = { primary: random.pick(PERSISTENCE_OPTIONS), replica: random.pick(PERSISTENCE_OPTIONS) };
  }

  async run(): Promise<void> {
    const { random, comparison, generator } = this;
    const weighted: [number, () => Promise<void>][] = [
      [56, () => comparison.countedCommand(generator.command(DATA_COMMANDS))],
      [14, () => comparison.command(generator.command(SERVER_COMMANDS))],
      [5, () => this.configure()],
      [5, () => this.transact()],
      [3, () => this.expire()],
      [3, () => this.restart("primary")],
      [2, () => this.block()],
      [2, () => this.subscribe()],
      [1, () => this.requirePassword()],
      [1, () => this.exhaustMemory()],
      [random.pick([0, 12]), () => this.useReplica()],
    ];
    const episodes = weighted.flatMap(([weight, episode]) => Array.from({ length: weight }, () => episode));
    await this.start("primary");
    await this.runTemplates(...FILLS);
    for (let i = 0; i < EPISODES; i++) {
      await random.pick(episodes)();
      await comparison.compareData();
    }
    await this.restart("primary");
    await comparison.compareData();
  }

  private async runTemplates(...templates: string[]): Promise<void> {
    for (const template of templates)
      await this.comparison.command(this.generator.expand(template.replace(BRIEF, String(this.briefMs))));
  }

  private commands(templates: readonly string[]): string[][] {
    return this.random.list(1, 4, () => this.generator.command(templates));
  }

  private async runSome(templates: readonly string[], name?: ServerName): Promise<void> {
    for (const words of this.commands(templates)) await this.comparison.command(words, name);
  }

  private start(name: ServerName, isFollowing = name === "replica"): Promise<void> {
    const options = this.options[name];
    return this.comparison.step(
      `start the ${name} ${showCommand(options)}${isFollowing ? " --replicaof" : ""}`,
      (side) =>
        side.start(name, [...options, ...(isFollowing ? ["--replicaof", ...side.launcher.primaryAddress] : [])]),
    );
  }

  private async restart(name: ServerName, whileDown?: () => Promise<void>): Promise<void> {
    const { random, comparison } = this;
    const how = random.pick(STOPS);
    await comparison.onBoth((side) => side.settle());
    await comparison.step(`stop the ${name} with ${how}`, (side) => side.stop(name, how));
    await whileDown?.();
    if (random.chance(20)) this.options[name] = random.pick(PERSISTENCE_OPTIONS);
    // Without its primary, a replica shows what its own files hold.
    await this.start(name, name === "replica" && random.chance(70));
  }

  private async configure(): Promise<void> {
    const pairs = this.random.list(1, 2, () => this.generator.expand(this.random.pick(SETTINGS)));
    await this.comparison.command(["CONFIG", "SET", ...pairs.flat()]);
    for (const [name] of pairs) if (name !== "dir") await this.comparison.command(["CONFIG", "GET", name]);
  }

  private transact(name?: ServerName): Promise<void> {
    const commands = this.commands([...DATA_COMMANDS, "MULTI", "NONSENSE|SAVE", "SELECT 0|1"]);
    return this.comparison.transaction(commands, this.random.chance(90) ? "EXEC" : "DISCARD", name);
  }

  /** Gives keys a brief life, uses them, and lets that time pass while the server is up or down. */
  private async expire(): Promise<void> {
    const { random, comparison, briefMs } = this;
    const startedAt = Date.now();
    await this.runTemplates(...BRIEF_EXPIRIES);
    await this.runSome(EXPIRY_CHANGES);
    if (random.chance(20)) await this.runTemplates("SAVE|BGREWRITEAOF");
    await this.runSome([...FILLS, ...EXPIRY_CHANGES, ...READS]);
    if (Date.now() - startedAt >= briefMs) throw new TooSlowError();
    const wait = async (): Promise<void> => {
      comparison.steps.push(`wait ${briefMs} ms`);
      await sleep(briefMs + 5);
    };
    await (random.chance(25) ? this.restart("primary", wait) : wait());
    await comparison.onBoth((side) => side.settle());
    await this.runSome([...FILLS, ...EXPIRY_CHANGES]);
    // A real DBSIZE counts expired keys until something removes them.
    await comparison.onBoth((side) =>
      side.server("primary").observer.pipeline(
        ["0", "1"].flatMap((db) => [
          ["SELECT", db],
          ["SCAN", "0", "COUNT", "1000"],
        ]),
      ),
    );
  }

  /** Changes lists while another client waits for an element. */
  private async block(): Promise<void> {
    const { comparison, generator, random } = this;
    await this.runTemplates("DEL list1 list2");
    const words = generator.expand("BLPOP|BRPOP $list $list? 0");
    const waiters = await comparison.onBoth((side) => side.connect("primary"));
    await comparison.step(`waiter: ${showCommand(words)}`, (side, i) => {
      waiters[i].send(words);
      return side.waitForBlocked(1, waiters[i]);
    });
    const changes = ["RPUSH $list a b", "LPUSH $list c", "LLEN|LPOP|DEL $list", "SET $list x", "RENAME $key $list"];
    await (random.chance(50) ? this.runSome(changes) : comparison.transaction(this.commands(changes), "EXEC"));
    await comparison.step("the waiter's reply", async (side, i) => {
      const isBlocked = (await side.info("primary", "clients")).blocked_clients !== "0";
      const reply = isBlocked ? "(blocked)" : await waiters[i].read();
      waiters[i].close();
      await side.waitForBlocked(0);
      return reply;
    });
  }

  private async subscribe(): Promise<void> {
    const { comparison, generator, random } = this;
    const name = this.hasReplica && random.chance(50) ? "replica" : "primary";
    // With several patterns, the order of messages would be undefined.
    const commands = [generator.expand("PSUBSCRIBE $pattern"), ...this.commands(SUBSCRIBER_COMMANDS)].filter(
      (words) => String(words) !== "UNSUBSCRIBE",
    );
    const protocol = random.pick(["2", "3"]);
    const subscribers = await comparison.onBoth((side) => side.connect(name));
    await comparison.step(
      `RESP${protocol} subscriber of the ${name}: ${commands.map(showCommand).join("; ")}`,
      async (_, i) => {
        await subscribers[i].run("HELLO", protocol);
        subscribers[i].send(...commands, ["PING", "marker"]);
        return subscribers[i].readUntil("marker");
      },
    );
    await this.runSome(["PUBLISH $member $value"]);
    await comparison.step("the subscriber's messages", async (side, i) => {
      await side.settle();
      subscribers[i].send(["QUIT"]);
      return subscribers[i].readUntil(CLOSED).finally(() => subscribers[i].close());
    });
  }

  private async requirePassword(): Promise<void> {
    await this.runTemplates("CONFIG SET requirepass secret");
    const commands = this.commands([
      "AUTH default|x? secret|x",
      "HELLO 2|3 AUTH,default,secret|AUTH,x,x?",
      "GET $string",
      "PING|EXEC",
    ]);
    await this.comparison.step(`new client: ${commands.map(showCommand).join("; ")}`, async (side) => {
      const client = await side.connect("primary");
      // A real server omits the error of a pipelined AUTH.
      const replies: WireReply[] = [];
      for (const words of commands) replies.push(await client.run(...words));
      client.close();
      return replies.map((reply, i) => normalizeReply(commands[i], reply));
    });
    await this.comparison.command(["CONFIG", "SET", "requirepass", ""]);
  }

  /** Sizes are estimates in mockube, so the limit is one that no data fits in. */
  private async exhaustMemory(): Promise<void> {
    await this.runTemplates("SET filler x", "CONFIG SET maxmemory-policy noeviction maxmemory 1");
    await this.runSome(DATA_COMMANDS);
    await this.runSome(DATA_COMMANDS);
    await this.transact();
    await this.runTemplates("CONFIG SET maxmemory 0");
  }

  private async useReplica(): Promise<void> {
    const { comparison, random } = this;
    if (!this.hasReplica) {
      this.hasReplica = true;
      return this.start("replica");
    }
    const follow = () =>
      comparison.step("replica: REPLICAOF the primary", async (side) => {
        const { primaryAddress } = side.launcher;
        const replies = await side.server("replica").client.pipeline([
          ["REPLICAOF", ...primaryAddress],
          ["CONFIG", "GET", "replicaof"],
        ]);
        return String(replies).replace(primaryAddress.join(" "), "(primary)");
      });
    return random.pick([
      () => this.runSome(DATA_COMMANDS, "replica"),
      () => this.transact("replica"),
      () => this.restart("replica"),
      () => this.restart("replica", () => this.runSome(FILLS)),
      () =>
        comparison.command(
          this.generator.expand("SAVE|CONFIG,SET,appendonly,yes|CONFIG,SET,replica-read-only,no"),
          "replica",
        ),
      () => comparison.command(["REPLICAOF", "NO", "ONE"], "replica"),
      follow,
      follow,
    ])();
  }
}
