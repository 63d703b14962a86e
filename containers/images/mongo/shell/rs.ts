import { isDocument, type MongoDocument } from "../values.js";
import { asDocument, ShellObject, type ShellServer } from "./object.js";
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
      ...(asDocument(options).force === true ? { force: true } : {}),
    });
  };

  private add = async (member: ScriptValue, isArbiter: boolean): Promise<MongoDocument> => {
    const config = await this.config();
    const members = membersOf(config);
    const highestId = Math.max(-1, ...members.map((existing) => Number(existing._id)));
    const added = {
      _id: highestId + 1,
      ...(typeof member === "string" ? { host: member } : asDocument(member)),
      ...(isArbiter ? { arbiterOnly: true } : {}),
    };
    return this.reconfigure({ ...config, members: [...members, added] });
  };

  private remove = async (host: ScriptValue): Promise<MongoDocument> => {
    const config = await this.config();
    const members = membersOf(config);
    const remaining = members.filter((existing) => existing.host !== host);
    if (remaining.length === members.length)
      throw new ScriptError(
        "MongoshInvalidInputError",
        `Couldn't find ${String(host)} in ${JSON.stringify(members.map((existing) => existing.host))}. Is ${String(host)} a member of this replset?`,
      );
    return this.reconfigure({ ...config, members: remaining });
  };

  protected readonly methods: Readonly<Record<string, MongoshFunction>> = {
    add: (member, isArbiter) => this.add(member, isArbiter === true),
    addArb: (member) => this.add(member, true),
    conf: this.config,
    config: this.config,
    hello: () => this.adminCommand({ hello: 1 }),
    initiate: (config) => this.adminCommand({ replSetInitiate: asDocument(config) }),
    isMaster: () => this.adminCommand({ isMaster: 1 }),
    reconfig: this.reconfigure,
    remove: this.remove,
    // `secondaryOk` and `slaveOk` do nothing, because every simulated member already serves reads.
    secondaryOk: () => undefined,
    slaveOk: () => undefined,
    status: () => this.adminCommand({ replSetGetStatus: 1 }),
    stepDown: (seconds) => this.adminCommand({ replSetStepDown: (seconds ?? DEFAULT_STEP_DOWN_SECONDS) as number }),
  };
}
