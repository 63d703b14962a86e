/** Traces the values of a refused login to variables. A server leaves its side of the evidence on the connection. */
import type { Duplex } from "node:stream";
import type { LoginRefusal, LoginVariables } from "../../../containers/contract/index.js";
import { peerOf } from "./virtual-network.js";

type Environment = ReadonlyMap<string, string>;

const MAX_VARIABLES = 3;
const REFERENCE = /\$[({]?([A-Za-z_]\w{0,127})/g;

/** By the client's end of the connection. */
const refusals = new WeakMap<Duplex, LoginRefusal>();

/** Finds the variables that are a value, or that contain it as a URL or a connection string would. */
export function variablesWith(env: Environment, about: LoginRefusal["about"], value = ""): string[] {
  const parts = [`:${value}@`, `//${value}:`, `password=${value} `, `password=${value}&`];
  // A password can equal the name of the user or database. That is chance, and saying so would reveal it.
  const otherPart = about === "password" ? /(?:USER|NAME|DATABASE|_DB|HOST)$/ : /PASS|PWD/;
  const matches = [...env]
    .filter(([name]) => !otherPart.test(name))
    .filter(([, text]) => text === value || parts.some((part) => `${text} `.includes(part)));
  return value ? matches.slice(0, MAX_VARIABLES).map(([name]) => name) : [];
}

/** The result can be part of a password, so it may only be used to select text from the pod's spec. */
export const referencesIn = (value = ""): string[] =>
  [...value.slice(0, 1024).matchAll(REFERENCE)].slice(0, MAX_VARIABLES).map(([, name]) => name);

export function markRefusedLogin(accepted: Duplex | undefined, refusal: LoginRefusal | undefined): void {
  const client = accepted && peerOf(accepted);
  if (client && refusal) refusals.set(client, refusal);
}

/** Returns undefined unless the server has said which of the values it refused. */
export function traceCredentials(
  env: Environment,
  connection: Duplex | undefined,
  sent: Readonly<Partial<Record<LoginRefusal["about"], string | undefined>>>,
): LoginVariables | undefined {
  const server = connection && refusals.get(connection);
  if (!server) return undefined;
  const value = sent[server.about];
  return {
    server,
    sentIn: value ? variablesWith(env, server.about, value) : undefined,
    references: referencesIn(value),
  };
}
