/** The users of a server, which are stored and replicated like any other documents. */
import { markRefusedLogin, variablesWith } from "../../kernel/network/logins.js";
import type { MongoCall, MongoHandler } from "./call.js";
import { readDataRecord } from "./compatibility.js";
import { MongoError, refuse } from "./errors.js";
import type { MongoChange, MongoStore } from "./store.js";
import { digestOf, isDocument, type MongoDocument, type MongoValue } from "./values.js";

export interface MongoUserRole extends MongoDocument {
  readonly role: string;
  readonly db: string;
}

export interface MongoUser extends MongoDocument {
  /** The user's database and name, such as `admin.root`. */
  readonly _id: string;
  readonly digest: string;
  readonly roles: readonly MongoUserRole[];
}

const COLLECTION = "admin.system.users";
const DATABASE_ROLE = /^(?:read|readWrite|dbAdmin|userAdmin|dbOwner)$/;
const ADMIN_ROLE =
  /^(?:root|(?:read|readWrite|dbAdmin|userAdmin)AnyDatabase|cluster(?:Admin|Manager|Monitor)|backup|restore|hostManager)$/;

export const hasUsers = (store: MongoStore): boolean => store.documentsIn(COLLECTION).size > 0;

export const findUser = (store: MongoStore, id: string | undefined): MongoUser | undefined =>
  store.documentsIn(COLLECTION).get(JSON.stringify(id ?? "")) as MongoUser | undefined;

const passwordDigest = (id: string, password: string): string => digestOf(JSON.stringify([id, password]));

/** Without a document, the user is dropped. */
const userChange = (id: string, document?: MongoUser): Omit<MongoChange, "id"> => ({
  collection: COLLECTION,
  key: JSON.stringify(id),
  ...(document && { document }),
});

export function rootUserChange(name: string, password: string): Omit<MongoChange, "id"> {
  const _id = `admin.${name}`;
  return userChange(_id, { _id, digest: passwordDigest(_id, password), roles: [{ role: "root", db: "admin" }] });
}

/** A role without a database belongs to the command's. Throws MongoError. */
export function readRoles({ command: { roles = [] }, db: home }: MongoCall): MongoUserRole[] {
  if (!Array.isArray(roles)) refuse("a list of roles that is not an array");
  return roles.map((entry: MongoValue) => {
    const { role, db } = isDocument(entry) ? entry : { role: entry, db: home };
    if (typeof role !== "string" || typeof db !== "string") refuse("a role without a name or a database");
    if (DATABASE_ROLE.test(role)) return { role, db };
    if (!ADMIN_ROLE.test(role)) refuse(`the role '${role}'`);
    if (db !== "admin") throw new MongoError("RoleNotFound", `Could not find role: ${role}@${db}`);
    return { role, db };
  });
}

function userIdOf({ db, target }: MongoCall): string {
  if (typeof target !== "string" || target === "") refuse("a user without a name");
  if (db === "local") refuse("a user in the database 'local'");
  return `${db}.${target}`;
}

function readPassword(call: MongoCall): string {
  const { pwd } = call.command;
  if (typeof pwd !== "string" || pwd === "") refuse("a user without a password");
  return passwordDigest(userIdOf(call), pwd);
}

function assertUsersAreKnown(store: MongoStore): void {
  const [script] = readDataRecord(store)?.skippedScripts ?? [];
  if (script) refuse(`a user that ${script} may have created`);
}

function requireUser(call: MongoCall, name: string): MongoUser {
  const user = findUser(call.server.store, userIdOf(call));
  if (user) return user;
  assertUsersAreKnown(call.server.store);
  throw new MongoError("UserNotFound", `User ${name} not found`);
}

/** mockube's shell sends the password itself, instead of a SCRAM conversation. */
export const authenticate: MongoHandler = ({ server: { store, process }, session, db, command }) => {
  const [name, password] = [String(command.user), String(command.pwd)];
  const user = findUser(store, `${db}.${name}`);
  if (!user) assertUsersAreKnown(store);
  if (user?.digest === passwordDigest(`${db}.${name}`, password)) {
    session.userId = user._id;
    return { ok: 1 };
  }
  const about = user ? "password" : "user";
  const applied = [...process.env].filter(([, value]) => user && passwordDigest(user._id, value) === user.digest);
  markRefusedLogin(session.connection, {
    about,
    applied: variablesWith(process.env, about, applied[0]?.[1]),
    // A user of another database has been applied, so the variable with its name is no evidence.
    unapplied: user || db === "admin" ? variablesWith(process.env, about, user ? password : name) : [],
    references: [],
  });
  throw new MongoError("AuthenticationFailed", "Authentication failed.");
};

export const USER_COMMANDS: Readonly<Record<string, MongoHandler>> = {
  createUser(call) {
    const { server, target, db, command } = call;
    const _id = userIdOf(call);
    if (command.roles === undefined) refuse("a user without a list of roles");
    const user = { _id, digest: readPassword(call), roles: readRoles(call) };
    if (findUser(server.store, _id))
      throw new MongoError("Location51003", `User "${String(target)}@${db}" already exists`);
    server.write([userChange(_id, user)]);
    return { ok: 1 };
  },
  dropUser(call) {
    call.server.write([userChange(requireUser(call, `'${String(call.target)}@${call.db}'`)._id)]);
    return { ok: 1 };
  },
  updateUser(call) {
    const { server, target, db, command } = call;
    const user = requireUser(call, `${String(target)}@${db}`);
    const digest = command.pwd === undefined ? user.digest : readPassword(call);
    const roles = command.roles === undefined ? user.roles : readRoles(call);
    server.write([userChange(user._id, { ...user, digest, roles })]);
    return { ok: 1 };
  },
};
