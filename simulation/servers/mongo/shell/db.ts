/** Implements mongosh's `db` object. */
import type { MongoDocument } from "../values.js";
import { MongoshCollection } from "./collection.js";
import { batchOf } from "./cursor.js";
import {
  allowSecondaryReads,
  asDocument,
  checkReadPreference,
  ShellObject,
  type ShellServer,
  setSlaveOk,
} from "./object.js";
import { type MongoshFunction, notSimulated, ScriptError, type ScriptValue } from "./values.js";

/** Matches names that look like methods of the real `db`, such as `createRole` or `logout`. */
const DATABASE_METHOD_NAME =
  /^(?:create|drop|grant|revoke|update|change|get|set|aggregate|auth|watch|fsync|kill|current)[A-Z]|^(?:aggregate|watch|logout)$/;

function asName(name: ScriptValue): string {
  if (typeof name !== "string") throw notSimulated("a name that is not a string");
  if (name.trim() === "" || name.includes("$")) throw notSimulated(`the name '${name}'`);
  return name;
}

class MongoshConnection extends ShellObject {
  protected readonly title = "Mongo";

  constructor(private readonly server: ShellServer) {
    super();
  }

  displayValue(): never {
    throw notSimulated("printing a connection");
  }

  protected readonly methods: Readonly<Record<string, MongoshFunction>> = {
    getDB: (name) => new MongoshDatabase(this.server, asName(name)),
    setReadPref: checkReadPreference,
    setSecondaryOk: allowSecondaryReads,
    setSlaveOk: (isAllowed) =>
      setSlaveOk(
        this.server,
        isAllowed,
        new ScriptError(
          "MongoshDeprecatedError",
          "[COMMON-10003] Setting slaveOk is deprecated, use setReadPref instead.",
        ),
      ),
  };
}

export class MongoshDatabase extends ShellObject {
  protected readonly title = "db";

  constructor(
    private readonly server: ShellServer,
    private readonly name: string,
  ) {
    super();
  }

  displayValue = (): string => this.name;
  override text = this.displayValue;

  /** Reports unsupported methods of the real `db`. Any other name is a collection. */
  protected override fallbackProperty(name: string): ScriptValue {
    return DATABASE_METHOD_NAME.test(name)
      ? super.fallbackProperty(name)
      : new MongoshCollection(this.server, this.name, name);
  }

  private run = (command: ScriptValue, db = this.name): Promise<MongoDocument> =>
    this.server.runCommand(db, typeof command === "string" ? { [command]: 1 } : asDocument(command));

  /** The legacy shell returns 1 or 0 instead of a reply or an error. */
  private async authenticate(user: ScriptValue, password: ScriptValue): Promise<ScriptValue> {
    const login = asDocument(typeof user === "string" ? { user, pwd: password } : user);
    if (typeof login.pwd !== "string") throw notSimulated("the prompt for a password");
    try {
      await this.run({ authenticate: 1, ...login });
      return this.server.isLegacy ? 1 : { ok: 1 };
    } catch (error) {
      if (this.server.isLegacy && error instanceof ScriptError && error.properties.codeName === "AuthenticationFailed")
        return 0;
      throw error;
    }
  }

  protected readonly methods: Readonly<Record<string, MongoshFunction>> = {
    adminCommand: (command) => this.run(command, "admin"),
    auth: (user, password) => this.authenticate(user, password),
    changeUserPassword: (user, pwd) => this.run({ updateUser: user, pwd }),
    createCollection: (name, options) => this.run({ create: asName(name), ...asDocument(options) }),
    createUser: (fields, writeConcern) => {
      const { user, ...rest } = asDocument(fields);
      return this.run({ createUser: user ?? "", ...rest, writeConcern: asDocument(writeConcern) });
    },
    dropDatabase: async () => ({ ...(await this.run("dropDatabase")), dropped: this.name }),
    dropUser: (user) => this.run({ dropUser: user }),
    getCollection: (name) => new MongoshCollection(this.server, this.name, asName(name)),
    getCollectionNames: async () => batchOf(await this.run("listCollections")).map(({ name }) => name),
    getMongo: () => new MongoshConnection(this.server),
    getName: () => this.name,
    getSiblingDB: (name) => new MongoshDatabase(this.server, asName(name)),
    hello: () => this.run("hello"),
    isMaster: () => this.run("isMaster"),
    runCommand: (command) => this.run(command),
    serverStatus: (_sections) => this.run("serverStatus"),
    setSecondaryOk: allowSecondaryReads,
    setSlaveOk: (isAllowed) =>
      setSlaveOk(this.server, isAllowed, new ScriptError("TypeError", "db.setSlaveOk is not a function")),
    stats: (_scale) => this.run("dbStats"),
    updateUser: (user, fields) => this.run({ updateUser: user, ...asDocument(fields) }),
    version: async () => (await this.run("buildInfo")).version,
  };
}
