import { describe, expect, it } from "vitest";
import { redirectLocation, rewritePath } from "../../../cluster/gateway/filters.js";
import { matchListener, matchRules } from "../../../cluster/gateway/match.js";
import { gatewayPorts } from "../../../cluster/options/flags/value-types.js";
import { HTTP, route } from "../../controllers/gateway/objects.js";

const request = {
  method: "PUT",
  host: "shop.example",
  path: "/cart/7",
  query: "?size=x+l&size=s",
  headers: new Map([["X-Tier", ["gold"]]]),
};
const path = (value: string, type = "PathPrefix") => ({ path: { type, value } });
const matching = (matches: object[]) => matchRules([route("shop", [{ matches }])], request).map(({ match }) => match);

describe("matchRules", () => {
  it("orders matches by precedence", () => {
    const bestFirst = [
      path("/cart/7", "Exact"),
      path("/.*", "RegularExpression"),
      path("/cart/7/"),
      path("/cart"),
      { method: "PUT" },
      {
        headers: [
          { name: "x-tier", value: "gold" },
          { name: "X-TIER", value: "ignored" },
        ],
      },
      { queryParams: [{ name: "size", value: "x l" }] },
      {},
    ];
    expect(matching(bestFirst.toReversed())).toEqual(bestFirst);
  });

  it.each([
    path("/car"),
    path("/Cart"),
    path("/cart", "Exact"),
    path("/cart|7", "RegularExpression"),
    { method: "GET" },
    { headers: [{ name: "absent", type: "RegularExpression", value: ".*" }] },
    { queryParams: [{ name: "size", value: "s" }] },
  ])("rejects %j", (match) => expect(matching([match])).toEqual([]));

  it("prefers the oldest route, and then the first by name", () => {
    const routes = Object.entries({ b: "2031", a: "2031", c: "2030" }).map(([name, creationTimestamp]) => ({
      ...route(name, [{}]),
      metadata: { name, creationTimestamp },
    }));
    expect(matchRules(routes, request).map((item) => item.route.metadata.name)).toEqual(["c", "a", "b"]);
  });
});

describe("matchListener", () => {
  const listeners = [undefined, "*.example", "*.eu.example", "a.eu.example"].map((hostname) => ({ ...HTTP, hostname }));
  it.each(["example", "eu.example", "c.b.eu.example", "a.eu.example"].map((host, i) => [host, i] as const))(
    "picks the most specific listener for %s",
    (host, i) => {
      expect(matchListener(listeners, host)).toBe(listeners[i]);
    },
  );
});

describe("filters", () => {
  it.each([
    ["/cart", "/", "/7"],
    ["/cart/", "/bag/", "/bag/7"],
    ["/cart/7", "", "/"],
    ["/", "/é 2", "/%C3%A9%202/cart/7"],
  ])("replace the prefix %s with '%s'", (prefix, replacePrefixMatch, expected) => {
    expect(rewritePath("/cart/7", path(prefix), { replacePrefixMatch })).toBe(expected);
  });

  it.each([
    [{ hostname: "new.example" }, "http://new.example:81/cart/7"],
    [{ scheme: "https" }, "https://shop.example/cart/7"],
    [{ scheme: "https", port: 80 }, "https://shop.example:80/cart/7"],
    [{ port: 80, path: { replaceFullPath: "/bag" } }, "http://shop.example/bag"],
  ])("redirect with %j", (redirect, expected) => {
    expect(redirectLocation(redirect, request, {}, { ...HTTP, port: 81 })).toBe(expected + request.query);
  });
});

describe("--publish-gateway", () => {
  it("collects its values", () =>
    expect(gatewayPorts.parse?.("a/b:443=2", { "c:80": 1 })).toEqual({ "a/b:443": 2, "c:80": 1 }));
  it.each(["8080", "front=8080", "front:80=0", "front:0=1", "front:80=70000"])("rejects %s", (text) => {
    expect(() => gatewayPorts.parse?.(text)).toThrow("such as front:80=8080");
  });
});
