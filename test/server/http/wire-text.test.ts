import { expect, it } from "vitest";
import { forbiddenStatusError } from "../../../server/auth/forbidden.js";
import { parseAccept } from "../../../server/http/accept.js";
import { rewriteUrl } from "../../../server/proxy/links.js";
import { parseMediaType } from "../../../server/transport/content-type.js";
import { parsePath } from "../../../server/transport/request-info.js";

it.each([
  ["*", [{ type: "*", subtype: "*", q: 1, params: {} }]],
  ["font,font/,font/otf/x", []],
  [" font / otf/;q=high; v = 2=;w=;x=1=2", [{ type: "font", subtype: "otf", q: 0, params: { v: "2" } }]],
])("parses Accept: %s", (header, clauses) => {
  expect(parseAccept(header)).toEqual(clauses);
});

it.each([
  [' Font/OTF ; note = "a;\\"b" ; ', "font/otf"],
  ["font", "font"],
  ["font/otf;;", undefined],
  ["font/otf;v=", undefined],
  ["font/otf;v=1;V=2", undefined],
])("parses Content-Type: %s", (header, type) => {
  expect(parseMediaType(header)).toBe(type);
});

it.each([
  ["//api/v1/cats", { type: "other", parts: [""] }],
  ["/apis/zoo/v2//", { type: "other", parts: ["apis", "zoo", "v2"] }],
  ["/api/v1/watch", { path: { resource: "watch", isLegacyWatch: false } }],
  ["/api/v1/namespaces/farm/status", { path: { namespace: "", name: "farm", subresource: "status" } }],
  ["/apis/zoo/v2/watch/namespaces//cats", { path: { inNamespace: true, resource: "cats", isLegacyWatch: true } }],
  ["/api/v1/cats/a%2Fb/proxy/c//d/", { path: { name: "a/b", trailingPath: "c//d" } }],
])("parses the path %s", (path, parsed) => {
  expect(parsePath(path)).toMatchObject(parsed);
});

it.each([
  ["http://pod/a/../b/?c#d", "/via/b/?c#d"],
  ["https://front/a", "https://front/via/a"],
  ["http://pod/viaduct", "/viaduct"],
  ["http://pod", "http://pod"],
  ["http://far/a", "http://far/a"],
  ["tel:123", "tel:123"],
])("rewrites the proxied link %s", (link, rewritten) => {
  expect(rewriteUrl(link, { host: "pod", requestHost: "front", prefix: "/via" })).toBe(rewritten);
});

it("escapes the request in a 403, but not the authorizer's reason", () => {
  const error = forbiddenStatusError({ user: { name: "r&d", groups: [] }, verb: "get", path: "/<x>" }, "1 < 2");
  expect(error.status.message).toBe('forbidden: User "r&amp;d" cannot get path "/&lt;x&gt;": 1 < 2');
});
