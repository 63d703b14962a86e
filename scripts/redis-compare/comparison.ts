/** Runs each step of a sequence on both sides, and records their differences. */
import { describeDifference } from "../compare/report.js";
import type { CommandWords, WireReply } from "./connection.js";
import type { RedisDeployment } from "./deployment.js";
import { isRefusal, isSameReply, normalizeReply } from "./replies.js";
import type { ServerName } from "./servers.js";

/** Ends a sequence, because the sides may now hold different data. */
export class DivergedError extends Error {}

export const showCommand = (words: CommandWords): string =>
  words.map((word) => (/^[!-~]+$/.test(word) ? word : JSON.stringify(word))).join(" ");

export class SequenceComparison {
  readonly steps: string[] = [];
  readonly differences: string[] = [];
  refusals = 0;

  constructor(
    private readonly simulated: RedisDeployment,
    private readonly real: RedisDeployment,
  ) {}

  async onBoth<T>(act: (side: RedisDeployment, index: number) => Promise<T>): Promise<[T, T]> {
    this.simulated.launcher.syncClock?.();
    return [await act(this.simulated, 0), await act(this.real, 1)];
  }

  expectSame(what: string, simulated: WireReply, real: WireReply): boolean {
    if (isSameReply(simulated, real)) return true;
    this.differences.push(describeDifference(what, simulated, real));
    return false;
  }

  async step(
    what: string,
    act: (side: RedisDeployment, index: number) => Promise<WireReply> | Promise<void>,
  ): Promise<void> {
    this.steps.push(what);
    const [simulated, real] = await this.onBoth(async (side, index) => (await act(side, index)) ?? "");
    this.expectSame(what, simulated, real);
  }

  async command(words: CommandWords, name: ServerName = "primary"): Promise<void> {
    const what = `${name}: ${showCommand(words)}`;
    this.steps.push(what);
    this.simulated.launcher.syncClock?.();
    const reply = await this.simulated.server(name).client.run(...words);
    const { client } = this.real.server(name);
    const strings = (value: WireReply): string[] =>
      [value]
        .flat()
        .map(String)
        .filter((item) => item.startsWith("$"))
        .map((item) => item.slice(1));
    if (isRefusal(reply)) this.refusals++;
    else if (words[0] === "SPOP" && strings(reply).length > 0) {
      // The real server must pick as many members, but it removes those that mockube has picked.
      const count = strings(await client.run("SRANDMEMBER", ...words.slice(1))).length;
      const removed = await client.run("SREM", words[1], ...strings(reply));
      this.expectSame(what, Array(2).fill(`:${strings(reply).length}`), [`:${count}`, removed]);
    } else this.expectSame(what, normalizeReply(words, reply), normalizeReply(words, await client.run(...words)));
  }

  async transaction(commands: readonly CommandWords[], end: string, name: ServerName = "primary"): Promise<void> {
    const what = `${name}: MULTI; ${commands.map(showCommand).join("; ")}; ${end}`;
    this.steps.push(what);
    const refused = new Set<CommandWords>();
    const [simulated, real] = await this.onBoth(async (side) => {
      const sent = [["MULTI"], ...commands.filter((words) => !refused.has(words)), [end]];
      const replies = await side.server(name).client.pipeline(sent);
      const results = replies.at(-1);
      if (!Array.isArray(results)) return replies;
      const queued = sent.filter((_, i) => replies[i] === "+QUEUED");
      for (const [i, words] of queued.entries()) if (isRefusal(results[i + 1])) refused.add(words);
      return queued.flatMap((words, i) => (refused.has(words) ? [] : [normalizeReply(words, results[i + 1])]));
    });
    this.refusals += refused.size;
    this.expectSame(what, simulated, real);
  }

  /** Runs a command, and compares how many changes it counts toward the `save` rules. */
  async countedCommand(words: CommandWords): Promise<void> {
    const count = () =>
      this.onBoth(async (side) => Number((await side.info("primary", "persistence")).rdb_changes_since_last_save));
    const before = await count();
    await this.command(words);
    const [simulated, real] = (await count()).map((after, i) => String(after - before[i]));
    this.expectSame(`the changes counted for ${showCommand(words)}`, simulated, real);
  }

  async compareData(): Promise<void> {
    await this.onBoth((side) => side.settle());
    for (const name of this.real.names) {
      const [simulated, real] = await this.onBoth((side) => side.readData(name));
      const without = (rows: WireReply[], others: WireReply[]) =>
        rows.filter((row) => !others.some((other) => isSameReply(row, other)));
      const what = `the data of the ${name} after ${this.steps.at(-1)}`;
      if (!this.expectSame(what, without(simulated, real), without(real, simulated))) throw new DivergedError();
    }
  }
}
