import type { IncomingHttpHeaders } from "node:http";
import { describe, expect, it } from "vitest";
import {
  type AuthenticationRequest,
  createAuthenticator,
  InvalidCredentialsError,
  type RequestAuthenticator,
  type TokenAuthenticator,
} from "../../../server/auth/authenticator.js";
import { ADMIN, ANONYMOUS, staticTokenAuthenticator } from "../../../server/auth/tokens.js";

const API = ["api"];
const asking = (headers: IncomingHttpHeaders): AuthenticationRequest => ({
  headers,
  socket: {} as AuthenticationRequest["socket"],
});
const as = (token: string) => asking({ authorization: `Bearer ${token}` });
const table = staticTokenAuthenticator(new Map([["secret", ADMIN]]), API);
/** Knows `NAME@AUDIENCE`, refuses `old@…`, in its own time. */
const signed: TokenAuthenticator = async (token, wanted) => {
  const [name = "", audience] = token.split("@");
  if (!audience) return undefined;
  if (name === "old") throw new InvalidCredentialsError("token has expired");
  return wanted.includes(audience) ? { user: { name, groups: ["signed"] }, audiences: [audience] } : undefined;
};
/** A connection's certificate, as a header. */
const certificate: RequestAuthenticator = ({ headers }) => {
  if (headers.from === "bad") throw new InvalidCredentialsError("certificate signed by unknown authority");
  return headers.from ? { name: headers.from, groups: [] } : undefined;
};
const who = createAuthenticator({ audiences: API, requests: [certificate], tokens: [table, signed] });
const socket = { upgrade: "websocket", connection: "Upgrade" };
const protocol = (token: string) => `base64url.bearer.authorization.k8s.io.${Buffer.from(token).toString("base64url")}`;

describe("who asks", () => {
  it("is known at once where a table knows it, with no promise in between", () => {
    expect(who.request(as("secret"))).toBe(ADMIN);
    expect(who.request(asking({}))).toBe(ANONYMOUS);
    expect(who.token("secret", [])).toEqual({ user: ADMIN, audiences: API });
  });

  const ann = { name: "ann", groups: ["signed", "system:authenticated"] };
  const till = { name: "till", groups: ["system:authenticated"] };
  it.each<[string, IncomingHttpHeaders, object | undefined]>([
    ["a token that takes time", { authorization: "Bearer ann@api" }, ann],
    ["a token for others", { authorization: "Bearer ann@shop" }, undefined],
    ["a token of nobody", { authorization: "Bearer x" }, undefined],
    ["a token that has expired", { authorization: "Bearer old@api" }, undefined],
    ["basic authentication", { authorization: "Basic YTpi" }, ANONYMOUS],
    ["a certificate", { from: "till" }, till],
    ["a certificate before a token", { from: "till", authorization: "Bearer secret" }, till],
    ["a certificate, whatever the token", { from: "till", authorization: "Bearer x" }, till],
    ["a bad certificate", { from: "bad" }, undefined],
    ["a bad certificate and a good token", { from: "bad", authorization: "Bearer ann@api" }, ann],
    ["a token as a protocol", { ...socket, "sec-websocket-protocol": `${protocol("ann@api")}, v5` }, ann],
    [
      "the same where the header is of nobody",
      { ...socket, authorization: "Bearer x", "sec-websocket-protocol": `${protocol("ann@api")}, v5` },
      ann,
    ],
    ["a token as the only protocol", { ...socket, "sec-websocket-protocol": protocol("ann@api") }, undefined],
    ["a protocol without WebSocket", { "sec-websocket-protocol": protocol("ann@api") }, ANONYMOUS],
  ])("%s", async (_, headers, user) => {
    expect(await who.request(asking(headers))).toEqual(user);
  });

  it("the protocol with the token is not one to be answered", async () => {
    const headers: IncomingHttpHeaders = { ...socket, "sec-websocket-protocol": `v4, ${protocol("secret")}, v5` };
    await who.request(asking(headers));
    expect(headers["sec-websocket-protocol"]).toBe("v4,v5");
  });

  it.each<[string, string[], object | string]>([
    ["secret", [], { user: ADMIN, audiences: API }],
    ["secret and more", ["shop", "api"], { user: ADMIN, audiences: API }],
    ["secret", ["shop"], "invalid bearer token"],
    ["ann@shop", ["shop", "api"], { user: ann, audiences: ["shop"] }],
    ["ann@shop", [], "invalid bearer token"],
    ["old@shop", [], "[invalid bearer token, token has expired]"],
    [" secret", ["shop"], { user: ANONYMOUS, audiences: ["shop"] }],
  ])("a review of %j for %j", async (token, audiences, expected) => {
    const judge = async () => who.token(token, audiences);
    expect(await judge().catch((error: Error) => error.message)).toEqual(expected);
  });

  it("all that is wrong is told", async () => {
    const refuse = (why: string) => () => {
      throw new InvalidCredentialsError(why);
    };
    const strict = createAuthenticator({
      audiences: API,
      tokens: [refuse("too old"), async () => refuse("too new")(), () => undefined],
    });
    await expect(strict.token("x", [])).rejects.toThrow("[invalid bearer token, too old, too new]");
  });

  it("an error of ours is not a bad credential", async () => {
    const broken = createAuthenticator({
      audiences: API,
      tokens: [
        () => {
          throw new TypeError("a bug");
        },
      ],
    });
    expect(() => broken.request(as("x"))).toThrow("a bug");
  });
});
