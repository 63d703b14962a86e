/** Adds the cause to a failed lookup or connection, and remembers it for the report of a failed test. */

import { API_ADDRESS } from "../../api/kinds/networking/networkpolicy/built-in-pods.js";
import { escapeControlCharacters } from "../../api/kinds/text.js";
import { translatorFor } from "../../client/explanations/usage.js";
import { explainHostConnection, explainHostLookup } from "../../diagnosis/causes/host-connections.js";
import type { CheckContext } from "../../diagnosis/context.js";
import { ConnectError } from "../../simulation/kernel/network/connect-error.js";
import { networkError } from "./resolve.js";

const withCause = (code: string, summary: string, lines: readonly string[]): Error =>
  networkError(code, `${summary}: ${lines.map(escapeControlCharacters).join("\n  ")}`);

export function explainLookupError(
  context: CheckContext,
  error: NodeJS.ErrnoException,
  host: string,
  namespace: string,
): Error {
  const lines = error.code === "ENOTFOUND" ? explainHostLookup(context, host, namespace, translatorFor(context)) : [];
  return lines.length > 0 ? withCause("ENOTFOUND", error.message, lines) : error;
}

/** `address` is what `host` has resolved to. */
export async function explainConnectError(
  context: CheckContext,
  error: Error,
  { host, address, port }: { readonly host: string; readonly address: string; readonly port: number },
): Promise<Error> {
  if (!(error instanceof ConnectError)) return error;
  const { code, refusal } = error;
  if (refusal.reason === "closed" && !refusal.open) await context.localPorts.refresh();
  const attempt = { host: address, port, refusal, from: API_ADDRESS };
  return withCause(
    code,
    `connect ${code} ${host}:${port}`,
    explainHostConnection(context, attempt, translatorFor(context)),
  );
}

/** Keeps the latest failure for each target, until a connection to it succeeds. */
export async function recordOutcome<T>(failures: Map<string, string>, target: string, attempt: Promise<T>): Promise<T> {
  try {
    const connection = await attempt;
    failures.delete(target);
    return connection;
  } catch (error) {
    failures.set(target, (error as Error).message);
    throw error;
  }
}
