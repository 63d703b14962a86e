/** The fields that each simulated command understands. Any other field or value is refused before the command runs. */
import { refuse } from "./errors.js";
import { isPlainDocument, isSame, type MongoDocument, type MongoValue } from "./values.js";

type ValueTest = (value: MongoValue) => boolean;
export type MongoFieldRules = Readonly<Record<string, ValueTest>>;

/** For a value that has no effect, or that its reader checks. */
export const isAnything: ValueTest = () => true;
export const isBoolean: ValueTest = (value) => typeof value === "boolean";
export const isCount: ValueTest = (value) => Number.isSafeInteger(value) && Number(value) >= 0;
export const isOneOf =
  (...accepted: readonly MongoValue[]): ValueTest =>
  (value) =>
    accepted.some((item) => isSame(item, value));

const MAX_QUOTED_LENGTH = 80;

/** Throws MongoError. */
export function checkFields(owner: string, document: MongoDocument, rules: MongoFieldRules): void {
  for (const [name, value] of Object.entries(document)) {
    if (!Object.hasOwn(rules, name)) refuse(`the option '${name}' of ${owner}`);
    if (!rules[name](value)) refuse(`${owner} with ${name}: ${JSON.stringify(value).slice(0, MAX_QUOTED_LENGTH)}`);
  }
}

const WRITE_FIELDS = { writeConcern: isPlainDocument };
const BATCH_FIELDS = { ...WRITE_FIELDS, ordered: isBoolean, bypassDocumentValidation: isBoolean };
const USER_FIELDS = {
  ...WRITE_FIELDS,
  pwd: isAnything,
  roles: isAnything,
  customData: isPlainDocument,
  mechanisms: Array.isArray,
};
const READ_FIELDS = { skip: isCount, limit: isCount, readConcern: isOneOf({ level: "local" }, { level: "available" }) };

const COMMAND_FIELDS: Readonly<Record<string, MongoFieldRules>> = {
  authenticate: { user: isAnything, pwd: isAnything },
  count: { ...READ_FIELDS, query: isAnything },
  create: { ...WRITE_FIELDS, capped: isOneOf(false) },
  createUser: USER_FIELDS,
  delete: { ...BATCH_FIELDS, deletes: isAnything },
  drop: WRITE_FIELDS,
  dropDatabase: { ...WRITE_FIELDS, dropDatabase: isOneOf(1) },
  dropUser: WRITE_FIELDS,
  find: { ...READ_FIELDS, filter: isPlainDocument, sort: isPlainDocument, projection: isOneOf({}) },
  getParameter: { getParameter: isOneOf(1), featureCompatibilityVersion: isAnything },
  insert: { ...BATCH_FIELDS, documents: isAnything },
  listCollections: { nameOnly: isBoolean, authorizedCollections: isBoolean, filter: isOneOf({}) },
  listDatabases: { nameOnly: isBoolean, authorizedDatabases: isBoolean, filter: isOneOf({}) },
  replSetReconfig: { force: isOneOf(true, false, 1, 0) },
  replSetStepDown: { replSetStepDown: isCount, secondaryCatchUpPeriodSecs: isCount, force: isOneOf(true, false, 1, 0) },
  setFeatureCompatibilityVersion: { ...WRITE_FIELDS, confirm: isBoolean },
  update: { ...BATCH_FIELDS, updates: isAnything },
  updateUser: USER_FIELDS,
};

/** Throws MongoError. */
export function checkCommandFields(name: string, command: MongoDocument): void {
  // The fields of these commands only select or scale what their replies already mark as not simulated.
  if (name === "serverStatus" || name === "dbStats") return;
  checkFields(name, command, { [name]: isAnything, comment: isAnything, maxTimeMS: isCount, ...COMMAND_FIELDS[name] });
}
