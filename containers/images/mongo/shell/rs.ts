import { isDocument, type MongoDocument } from "../values.js";
import { asDocument, ShellObject, type ShellServer } from "./object.js";
import { type MongoshFunction, ScriptError, type ScriptValue } from "./values.js";

/** The shell's `rs` object. Source: mongosh's replica-set.ts. */
export class ReplicaSetHelper extends ShellObject {
  protected readonly title = "rs";

  constructor(private readonly server: ShellServer) {
    super();
  }

  value = (): string => "Replica Set class";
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
    const members = Array.isArray(config.members) ? config.members.filter(isDocument) : [];
    const _id = Math.max(-1, ...members.map((existing) => Number(existing._id))) + 1;
    const added = {
      _id,
      ...(typeof member === "string" ? { host: member } : asDocument(member)),
      ...(isArbiter ? { arbiterOnly: true } : {}),
    };
    return this.reconfigure({ ...config, members: [...members, added] });
  };

  private remove = async (host: ScriptValue): Promise<MongoDocument> => {
    const config = await this.config();
    const members = Array.isArray(config.members) ? config.members.filter(isDocument) : [];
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
    // a no-op, because every member serves reads
    secondaryOk: () => undefined,
    slaveOk: () => undefined,
    status: () => this.adminCommand({ replSetGetStatus: 1 }),
    stepDown: (seconds) => this.adminCommand({ replSetStepDown: (seconds ?? 60) as number }),
  };
}
