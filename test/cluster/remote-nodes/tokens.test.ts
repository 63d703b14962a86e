import { setImmediate as turn } from "node:timers/promises";
import { expect, it } from "vitest";
import type { Pod } from "../../../client/api.js";
import { manualClock } from "../../../client/clock/clock.js";
import { silentLog } from "../../../client/controller/context.js";
import { ApiError, type Client } from "../../../client/index.js";
import { createRemoteTokens } from "../../../cluster/remote-nodes/tokens.js";

const POD = {
  metadata: { namespace: "default", name: "p", uid: "u" },
  spec: {
    containers: [],
    volumes: [
      { name: "v", projected: { sources: [{ serviceAccountToken: { path: "token", expirationSeconds: 3600 } }] } },
    ],
  },
} as Pod;

const failure = (code: number, reason: string) =>
  new ApiError({ kind: "Status", apiVersion: "v1", metadata: {}, status: "Failure", message: "no", reason, code });

/** Tokens from a server that grants them for this time, whatever is requested. */
function setup(grantedSeconds: number) {
  const clock = manualClock(Date.UTC(2030, 0));
  const state = { requests: 0, warnings: 0, error: undefined as Error | undefined, isRunning: true, sleptMs: 0 };
  const now = () => clock.now() + state.sleptMs;
  const createSubresource = async () => {
    state.requests++;
    if (state.error) throw state.error;
    return {
      status: {
        token: `t${state.requests}`,
        expirationTimestamp: new Date(now() + grantedSeconds * 1000).toISOString(),
      },
    };
  };
  const client = { resource: () => ({ createSubresource }) } as unknown as Client;
  const log = { ...silentLog, warn: () => void state.warnings++ };
  const tokens = createRemoteTokens({ client, clock: { ...clock, now }, log, isRunning: () => state.isRunning });
  const pass = async (seconds: number) => {
    clock.advance(seconds * 1000);
    await turn();
  };
  return { state, tokens, pass, token: () => tokens.issue(POD, undefined, 3600) };
}

it("renews a token after 80% of its granted lifetime, even if it is never read", async () => {
  const { state, tokens, pass, token } = setup(600);
  await tokens.prepare(POD);
  await pass(479);
  expect([token(), state.requests]).toEqual(["t1", 1]);
  await pass(1);
  expect([state.requests, token()]).toEqual([2, "t2"]);
  state.isRunning = false;
  await pass(3600);
  expect(state.requests).toBe(2);
});

it("renews a token on demand after the host was suspended", async () => {
  const { state, tokens, token } = setup(600);
  await tokens.prepare(POD);
  state.sleptMs = 3600_000;
  await tokens.prepare(POD);
  expect(token()).toBe("t2");
});

it("does not request tokens in a loop when clock skew makes them look expired", async () => {
  const { state, tokens, pass, token } = setup(-600);
  await tokens.prepare(POD);
  await pass(9);
  expect([token(), state.requests]).toEqual(["t1", 1]);
});

it("keeps the old token and warns once while renewal fails", async () => {
  const { state, tokens, pass, token } = setup(600);
  await tokens.prepare(POD);
  state.error = failure(500, "InternalError");
  for (const seconds of [480, 10, 10]) await pass(seconds);
  expect([token(), state.warnings]).toEqual(["t1", 1]);
  state.error = undefined;
  await pass(10);
  expect(token()).toBe("t5");
});

it("a pod waits for its token during an outage", async () => {
  const { state, tokens, pass, token } = setup(600);
  const woken: unknown[] = [];
  const has = () => tokens.ensureTokens(POD, () => woken.push(token()));
  state.error = new Error("connection refused");
  has();
  await pass(0);
  expect(has()).toBe(false);
  state.error = undefined;
  await pass(10);
  expect([woken, has(), state.warnings]).toEqual([["t2"], true, 0]);
});

it("a pod does not wait for a token that the server refuses", async () => {
  const { state, tokens, token } = setup(600);
  state.error = failure(403, "Forbidden");
  await tokens.prepare(POD);
  expect([tokens.ensureTokens(POD, () => {}), token()]).toEqual([true, undefined]);
});
