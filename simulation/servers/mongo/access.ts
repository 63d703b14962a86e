/** Decides whether a client may run a command. Sources: "Built-In Roles" and "Localhost Exception" in MongoDB's manual. */
import { isLoopback } from "../../kernel/loopback.js";
import type { SocketPeer } from "../../kernel/network/routes.js";
import { isAtLeast } from "../versions.js";
import type { MongoCall } from "./call.js";
import { MongoError, refuse } from "./errors.js";
import { findUser, hasUsers, type MongoUserRole, readRoles } from "./users.js";

/** `replSetTest` is how mockube's members check each other. */
const OPEN_COMMAND = /^(?:authenticate|hello|isMaster|ping|replSetTest)$/;
/** What a local client may do as long as there is no user. */
const LOCALHOST_EXCEPTION: MongoUserRole = { role: "localhost", db: "admin" };

/** The roles that allow each command, apart from `root` and those in INCLUDED_ROLES. */
const ALLOWING_ROLES: Readonly<Record<string, readonly string[]>> = {
  count: ["read"],
  create: ["readWrite", "dbAdmin"],
  createUser: ["userAdmin", "localhost"],
  dbStats: ["read", "dbAdmin", "clusterMonitor"],
  delete: ["readWrite"],
  drop: ["readWrite", "dbAdmin"],
  dropDatabase: ["dbAdmin", "clusterAdmin"],
  dropUser: ["userAdmin"],
  find: ["read"],
  getParameter: ["clusterMonitor"],
  insert: ["readWrite"],
  listCollections: ["read", "dbAdmin"],
  replSetGetConfig: ["clusterMonitor", "clusterManager"],
  replSetGetStatus: ["clusterMonitor", "clusterManager", "localhost"],
  replSetInitiate: ["clusterManager", "localhost"],
  replSetReconfig: ["clusterManager", "localhost"],
  replSetStepDown: ["clusterManager"],
  serverStatus: ["clusterMonitor"],
  setFeatureCompatibilityVersion: ["clusterManager"],
  update: ["readWrite"],
  updateUser: ["userAdmin"],
};
const INCLUDED_ROLES: Readonly<Record<string, readonly string[]>> = {
  clusterAdmin: ["clusterManager", "clusterMonitor"],
  dbOwner: ["read", "readWrite", "dbAdmin", "userAdmin"],
  readWrite: ["read"],
};
/** Users can have these, but what they allow is not simulated. */
const UNSIMULATED_ROLE = /^(?:backup|restore|hostManager)$/;
const SPANS_DATABASES = /AnyDatabase$|^cluster|^root$/;

function allows({ role, db: home }: MongoUserRole, command: string, db: string): boolean {
  if (role === "root") return true;
  if (home !== db && !SPANS_DATABASES.test(role)) return false;
  const name = role.replace("AnyDatabase", "");
  return [name, ...(INCLUDED_ROLES[name] ?? [])].some((included) => ALLOWING_ROLES[command].includes(included));
}

/** Returns undefined for a client that must log in. */
function rolesOf({ server, session }: MongoCall): readonly MongoUserRole[] | undefined {
  const { store, settings } = server;
  if (!settings.requiresAuthentication) return [{ role: "root", db: "admin" }];
  const { remoteAddress = "127.0.0.1" } = session.connection as Partial<SocketPeer>;
  const isExcepted = settings.hasLocalhostException && isLoopback(remoteAddress) && !hasUsers(store);
  return isExcepted ? [LOCALHOST_EXCEPTION] : findUser(store, session.userId)?.roles;
}

export const mayListDatabase = (call: MongoCall, name: string): boolean =>
  (rolesOf(call) ?? []).some(
    (entry) =>
      entry !== LOCALHOST_EXCEPTION &&
      (entry.db === name || SPANS_DATABASES.test(entry.role) || entry.role === "backup"),
  );

/** Throws MongoError. */
export function authorize(name: string, call: MongoCall): void {
  const { server, db, target } = call;
  if (OPEN_COMMAND.test(name) || (name === "buildInfo" && !isAtLeast(server.version, "8.1"))) return;
  const roles = rolesOf(call);
  if (!roles)
    throw new MongoError(
      "Unauthorized",
      `${isAtLeast(server.version, "7.0") ? "Command" : "command"} ${name} requires authentication`,
    );
  if (name === "buildInfo" || name === "listDatabases" || roles.some(({ role }) => role === "root")) return;
  if (db === "local" || db === "config") refuse(`the access of a role to the database '${db}'`);
  if (name === "updateUser" && call.command.roles !== undefined)
    refuse("changing a user's roles without the role 'root'");
  // To grant a role, one must be allowed to create users in its database.
  const databases = name === "createUser" ? [db, ...readRoles(call).map((role) => role.db)] : [db];
  if (databases.every((database) => roles.some((role) => allows(role, name, database)))) return;
  const unsimulated = roles.find(({ role }) => UNSIMULATED_ROLE.test(role));
  if (unsimulated) refuse(`the role '${unsimulated.role}'`);
  // A real server quotes the whole command.
  const summary = `${name}: ${typeof target === "object" ? "{ … }" : JSON.stringify(target)}, $db: "${db}"`;
  throw new MongoError("Unauthorized", `not authorized on ${db} to execute command { ${summary} }`);
}
