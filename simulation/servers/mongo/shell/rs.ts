import { isDocument, type MongoDocument } from "../values.js";
import { allowSecondaryReads, asDocument, ShellObject, type ShellServer, setSlaveOk } from "./object.js";
import { type MongoshFunction, ScriptError, type ScriptValue } from "./values.js";

const DEFAULT_STEP_DOWN_SECONDS = 60;

const membersOf = (config: MongoDocument): MongoDocument[] =>
  Array.isArray(config.members) ? config.members.filter(isDocument) : [];

/** The shell's `rs` object. Source: mongosh's replica-set.ts. */
export class ReplicaSetHelper extends ShellObject {
  protected readonly title = "rs";

  constructor(private readonly server: ShellServer) {
    super();
  }

  displayValue = (): string => "Replica Set class";

  private adminCommand = (command: MongoDocument): Promise<MongoDocument> => this.server.runCommand("admin", command);

  private config = async (): Promise<MongoDocument> =>
    asDocument((await this.adminCommand({ replSetGetConfig: 1 })).config);

  private reconfigure = async (config: ScriptValue, options?: ScriptValue): Promise<MongoDocument> => {
    const version = Number((await this.config()).version) + 1;
    return this.adminCommand({
      replSetReconfig: { ...asDocument(config), version },
      ...asDocument(options),
    });
  };

  /**
   * Replaces the members, and starts again if another client has changed the configuration meanwhile. mongosh would fail
   * then, but simulated pods call it at the same instant, whereas real ones rarely overlap.
   */
  private async changeMembers(change: (members: MongoDocument[]) => MongoDocument[]): Promise<MongoDocument> {
    const config = await this.config();
    const version = Number(config.version);
    const members = change(membersOf(config));
    return this.adminCommand({ replSetReconfig: { ...config, members, version: version + 1 } }).catch(async (error) => {
      if (Number((await this.config()).version) === version) throw error;
      return this.changeMembers(change);
    });
  }

  private add = (member: ScriptValue, isArbiter: boolean): Promise<MongoDocument> =>
    this.changeMembers((members) => [
      ...members,
      {
        _id: Math.max(-1, ...members.map((existing) => Number(existing._id))) + 1,
        ...(typeof member === "string" ? { host: member } : asDocument(member)),
        ...(isArbiter ? { arbiterOnly: true } : {}),
      },
    ]);

  private remove = (host: ScriptValue): Promise<MongoDocument> =>
    this.changeMembers((members) => {
      const remaining = members.filter((existing) => existing.host !== host);
      if (remaining.length < members.length) return remaining;
      throw new ScriptError(
        "MongoshInvalidInputError",
        `Couldn't find ${String(host)} in ${JSON.stringify(members.map((existing) => existing.host))}. Is ${String(host)} a member of this replset?`,
      );
    });

  protected readonly methods: Readonly<Record<string, MongoshFunction>> = {
    add: (member, isArbiter) => this.add(member, Boolean(isArbiter)),
    addArb: (member) => this.add(member, true),
    conf: this.config,
    config: this.config,
    hello: () => this.adminCommand({ hello: 1 }),
    // Many scripts pass `{ force: true }` here, which the real shells ignore.
    initiate: (config, _ignored) => this.adminCommand({ replSetInitiate: asDocument(config) }),
    isMaster: () => this.adminCommand({ isMaster: 1 }),
    reconfig: this.reconfigure,
    remove: this.remove,
    secondaryOk: allowSecondaryReads,
    slaveOk: (isAllowed) =>
      setSlaveOk(this.server, isAllowed, new ScriptError("TypeError", "rs.slaveOk is not a function")),
    status: () => this.adminCommand({ replSetGetStatus: 1 }),
    stepDown: (seconds, catchUpSeconds) =>
      this.adminCommand(
        asDocument({
          replSetStepDown: seconds ?? DEFAULT_STEP_DOWN_SECONDS,
          ...(catchUpSeconds === undefined ? {} : { secondaryCatchUpPeriodSecs: catchUpSeconds }),
        }),
      ),
  };
}
