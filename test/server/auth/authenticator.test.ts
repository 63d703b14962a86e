import type { IncomingHttpHeaders } from "node:http";
import { describe, expect, it } from "vitest";
import {
  type AuthenticationRequest,
  createAuthenticator,
  InvalidCredentialsError,
  type RequestAuthenticator,
  type TokenAuthenticator,
} from "../../../server/auth/authenticator.js";
import { staticTokenAuthenticator } from "../../../server/auth/tokens.js";
import { ADMIN, ANONYMOUS } from "../../../server/auth/user.js";

const API = ["api"];
const asking = (headers: IncomingHttpHeaders): AuthenticationRequest => ({
  headers,
  socket: {} as AuthenticationRequest["socket"],
});
const as = (token: string) => asking({ authorization: `Bearer ${token}` });
const table = staticTokenAuthenticator(new Map([["secret", ADMIN]]), API);
/** An asynchronous authenticator that accepts `NAME@AUDIENCE` and rejects `old@…`. */
const signed: TokenAuthenticator = async (token, wanted) => {
  const [name = "", audience] = token.split("@");
  if (!audience) return undefined;
  if (name === "old") throw new InvalidCredentialsError("token has expired");
  return wanted.includes(audience) ? { user: { name, groups: ["signed"] }, audiences: [audience] } : undefined;
};
/** A fake client certificate authenticator, which reads the `from` header. */
const certificate: RequestAuthenticator = ({ headers }) => {
  if (headers.from === "bad") throw new InvalidCredentialsError("certificate signed by unknown authority");
  return headers.from ? { name: headers.from, groups: [] } : undefined;
};
const who = createAuthenticator({
  audiences: API,
  requestAuthenticators: [certificate],
  tokenAuthenticators: [table, signed],
});
const socket = { upgrade: "websocket", connection: "Upgrade" };
const protocol = (token: string) => `base64url.bearer.authorization.k8s.io.${Buffer.from(token).toString("base64url")}`;

describe("authenticator chain", () => {
  it("authenticates static tokens and anonymous requests synchronously", () => {
    expect(who.authenticateRequest(as("secret"))).toBe(ADMIN);
    expect(who.authenticateRequest(asking({}))).toBe(ANONYMOUS);
    expect(who.authenticateToken("secret", [])).toEqual({ user: ADMIN, audiences: API });
  });

  const ann = { name: "ann", groups: ["signed", "system:authenticated"] };
  const till = { name: "till", groups: ["system:authenticated"] };
  it.each<[string, IncomingHttpHeaders, object | undefined]>([
    ["accepts a token from an asynchronous authenticator", { authorization: "Bearer ann@api" }, ann],
    ["rejects a token for another audience", { authorization: "Bearer ann@shop" }, undefined],
    ["rejects an unknown token", { authorization: "Bearer x" }, undefined],
    ["rejects an expired token", { authorization: "Bearer old@api" }, undefined],
    ["treats basic authentication as anonymous", { authorization: "Basic YTpi" }, ANONYMOUS],
    ["accepts a client certificate", { from: "till" }, till],
    ["prefers a client certificate to a token", { from: "till", authorization: "Bearer secret" }, till],
    ["accepts a valid certificate with an invalid token", { from: "till", authorization: "Bearer x" }, till],
    ["rejects an invalid certificate", { from: "bad" }, undefined],
    ["accepts a valid token with an invalid certificate", { from: "bad", authorization: "Bearer ann@api" }, ann],
    [
      "accepts a token in a WebSocket subprotocol",
      { ...socket, "sec-websocket-protocol": `${protocol("ann@api")}, v5` },
      ann,
    ],
    [
      "falls back to the subprotocol token if the Authorization header is invalid",
      { ...socket, authorization: "Bearer x", "sec-websocket-protocol": `${protocol("ann@api")}, v5` },
      ann,
    ],
    [
      "rejects a token that is the only subprotocol",
      { ...socket, "sec-websocket-protocol": protocol("ann@api") },
      undefined,
    ],
    [
      "ignores a subprotocol token without a WebSocket upgrade",
      { "sec-websocket-protocol": protocol("ann@api") },
      ANONYMOUS,
    ],
  ])("%s", async (_, headers, user) => {
    expect(await who.authenticateRequest(asking(headers))).toEqual(user);
  });

  it("removes the bearer token from the offered WebSocket subprotocols", async () => {
    const headers: IncomingHttpHeaders = { ...socket, "sec-websocket-protocol": `v4, ${protocol("secret")}, v5` };
    await who.authenticateRequest(asking(headers));
    expect(headers["sec-websocket-protocol"]).toBe("v4,v5");
  });

  it.each<[string, string, string[], object | string]>([
    ["a static token", "secret", [], { user: ADMIN, audiences: API }],
    ["a token followed by other text", "secret and more", ["shop", "api"], { user: ADMIN, audiences: API }],
    ["a static token for another audience", "secret", ["shop"], "invalid bearer token"],
    ["a token that matches one of two audiences", "ann@shop", ["shop", "api"], { user: ann, audiences: ["shop"] }],
    ["a token without the API audience", "ann@shop", [], "invalid bearer token"],
    ["an expired token", "old@shop", [], "[invalid bearer token, token has expired]"],
    ["a token with a leading space", " secret", ["shop"], { user: ANONYMOUS, audiences: ["shop"] }],
  ])("reviews %s", async (_name, token, audiences, expected) => {
    const judge = async () => who.authenticateToken(token, audiences);
    expect(await judge().catch((error: Error) => error.message)).toEqual(expected);
  });

  it("reports the errors of all authenticators", async () => {
    const refuse = (why: string) => () => {
      throw new InvalidCredentialsError(why);
    };
    const strict = createAuthenticator({
      audiences: API,
      tokenAuthenticators: [refuse("too old"), async () => refuse("too new")(), () => undefined],
    });
    await expect(strict.authenticateToken("x", [])).rejects.toThrow("[invalid bearer token, too old, too new]");
  });

  it("rethrows internal errors instead of treating them as invalid credentials", async () => {
    const broken = createAuthenticator({
      audiences: API,
      tokenAuthenticators: [
        () => {
          throw new TypeError("a bug");
        },
      ],
    });
    expect(() => broken.authenticateRequest(as("x"))).toThrow("a bug");
  });
});
