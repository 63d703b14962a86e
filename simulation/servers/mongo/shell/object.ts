import { isPlainDocument, type MongoDocument } from "../values.js";
import {
  limitArguments,
  type MongoshFunction,
  notSimulated,
  ScriptError,
  ScriptObject,
  type ScriptValue,
} from "./values.js";

/** The shell's connection to a MongoDB server. */
export interface ShellServer {
  /** Whether this is `mongo`, the shell before mongosh. */
  readonly isLegacy: boolean;
  newObjectId(): MongoDocument;
  /** Runs a database command. Throws ScriptError if the reply is an error. */
  runCommand(db: string, command: MongoDocument): Promise<MongoDocument>;
}

/** Reads an optional argument. */
export function asDocument(value: ScriptValue): MongoDocument {
  if (value === undefined || value === null) return {};
  if (value instanceof ScriptObject || !isPlainDocument(value))
    throw notSimulated("an argument that is not a document");
  return value;
}

/** Does nothing, because every simulated member serves reads. */
export function allowSecondaryReads(isAllowed: ScriptValue): undefined {
  if (isAllowed === false) throw notSimulated("forbidding reads from a secondary");
}

/** Only the legacy shell has this name for `setSecondaryOk`. */
export function setSlaveOk(server: ShellServer, isAllowed: ScriptValue, errorInMongosh: ScriptError): undefined {
  if (!server.isLegacy) throw errorInMongosh;
  allowSecondaryReads(isAllowed);
}

export function checkReadPreference(mode: ScriptValue): undefined {
  if (typeof mode !== "string") throw notSimulated("a read preference that is not a string");
  if (!/^(?:(?:primary|secondary)(?:Preferred)?|nearest)$/.test(mode))
    throw new ScriptError("MongoInvalidArgumentError", `Invalid read preference mode "${mode}"`);
}

/**
 * The base class of mongosh objects such as `db` and `rs`. A method that is not in `methods` is not simulated, and
 * neither is an argument that a method does not declare.
 */
export abstract class ShellObject extends ScriptObject {
  /** The object's name in error messages, such as `rs`. */
  protected abstract readonly title: string;
  protected abstract readonly methods: Readonly<Record<string, MongoshFunction>>;

  get(name: string): ScriptValue {
    return Object.hasOwn(this.methods, name)
      ? limitArguments(`${this.title}.${name}`, this.methods[name])
      : this.fallbackProperty(name);
  }

  /** Returns the value of a property that is not in `methods`. */
  protected fallbackProperty(name: string): ScriptValue {
    throw notSimulated(`${this.title}.${name}()`);
  }
}
