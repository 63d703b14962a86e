import { describe, expect, it } from "vitest";
import { type EgressTarget, proxyFromEnvironment } from "../../../server/egress/rules.js";

function target(url: string): EgressTarget {
  const [, protocol, address, name, port] = /^(\w+:)\/\/(?:\[(.*)\]|([^:]*))(?::(\d+))?$/.exec(url) ?? [];
  return {
    protocol: protocol as EgressTarget["protocol"],
    host: address ?? name,
    port: Number(port ?? (protocol === "http:" ? 80 : 443)),
  };
}
const through = (url: string, env: NodeJS.ProcessEnv): string | undefined =>
  proxyFromEnvironment(env)(target(url))?.href;

describe("proxyFromEnvironment", () => {
  it.each<[string, string, NodeJS.ProcessEnv, string | undefined]>([
    ["uses no proxy by default", "https://h", {}, undefined],
    ["keeps credentials in HTTPS_PROXY", "https://h", { HTTPS_PROXY: "http://a:b@p:1" }, "http://a:b@p:1/"],
    ["reads lower-case https_proxy", "https://h", { https_proxy: "p" }, "http://p/"],
    [
      "prefers the upper-case variable",
      "https://h",
      { HTTPS_PROXY: "localhost:3128", https_proxy: "other" },
      "http://localhost:3128/",
    ],
    [
      "skips an empty variable",
      "https://h",
      { HTTPS_PROXY: "", https_proxy: "10.0.0.1:3128" },
      "http://10.0.0.1:3128/",
    ],
    ["accepts a socks5 URL", "https://h", { HTTPS_PROXY: "socks5://p" }, "socks5://p"],
    ["ignores an invalid URL", "https://h", { HTTPS_PROXY: "%zz" }, undefined],
    // each scheme has its own variable
    ["ignores HTTP_PROXY and ALL_PROXY for https", "https://h", { HTTP_PROXY: "p", ALL_PROXY: "p" }, undefined],
    ["uses HTTP_PROXY for http", "http://h", { HTTP_PROXY: "p", HTTPS_PROXY: "q" }, "http://p/"],
    ["honours no_proxy", "http://h", { HTTP_PROXY: "p", no_proxy: "h" }, undefined],
    ["uses HTTPS_PROXY in a CGI environment", "https://h", { HTTPS_PROXY: "p", REQUEST_METHOD: "GET" }, "http://p/"],
  ])("%s", (_name, url, env, proxy) => expect(through(url, env)).toBe(proxy));

  it("rejects HTTP_PROXY in a CGI environment", () =>
    expect(() => through("http://h", { HTTP_PROXY: "p", REQUEST_METHOD: "GET" })).toThrow(
      "refusing to use HTTP_PROXY value in CGI environment",
    ));

  // expected results come from golang.org/x/net/http/httpproxy
  const DIRECT = [
    ["", "http://localhost"],
    ["", "http://127.9.9.9:5"],
    ["", "http://[::1]:5"],
    ["", "http://[::ffff:127.0.0.1]:5"],
    ["*", "http://h"],
    ["a, *", "http://10.0.0.1"],
    ["*.h", "http://a.h"],
    [".h", "http://a.h"],
    ["h", "http://h"],
    ["h", "http://a.h"],
    [" H , x", "http://h"],
    ["h", "http://H"],
    ["h:80", "http://h"],
    [".h:443", "https://a.h"],
    ["10.0.0.0/8", "http://10.1.2.3"],
    ["10.0.0.0/08", "http://10.1.2.3"],
    ["10.0.0.0/8", "http://[::ffff:10.1.2.3]"],
    ["::ffff:10.0.0.0/104", "http://10.1.2.3"],
    ["2001:db8::/32", "http://[2001:db8::1]"],
    ["2001:db8::1", "http://[2001:db8::1]"],
    ["[2001:db8::1]:80", "http://[2001:db8::1]"],
    ["10.1.2.3", "http://10.1.2.3"],
    ["10.1.2.3:80", "http://10.1.2.3"],
    ["bücher.example", "http://xn--bcher-kva.example"],
    ["xn--bcher-kva.example", "http://bücher.example"],
  ];
  const PROXIED = [
    ["", "http://LOCALHOST"],
    ["", "http://a.localhost"],
    ["", "http://127.1"],
    ["", "http://0.0.0.0"],
    ["*.h", "http://h"],
    [".h", "http://h"],
    ["h", "http://ah"],
    ["*h", "http://ah"],
    ["h", "http://h."],
    ["h:80", "http://h:81"],
    ["10.0.0.0/8", "http://11.1.2.3"],
    ["::/0", "http://10.1.2.3"],
    ["0.0.0.0/0", "http://[2001:db8::1]"],
    ["[2001:db8::1]:80", "http://[2001:db8::1]:81"],
    ["[2001:db8::1]", "http://[2001:db8::1]"],
    ["10.1.2.3:81", "http://10.1.2.3"],
    ["10.01.2.3", "http://10.1.2.3"],
    ["1.2.3", "http://1.2.3.4"],
    ["3.4", "http://1.2.3.4"],
    [":80", "http://h"],
    [",,", "http://h"],
    ["https://h", "https://h"],
    ["a:b:c", "http://h"],
  ];
  const CASES = [DIRECT, PROXIED].flatMap((list, i) =>
    list.map(([exceptions = "", url = ""]) => [exceptions, url, i === 1] as const),
  );
  it.each(CASES)("applies NO_PROXY=%s to %s (proxied: %s)", (list, url, isProxied) =>
    expect(through(url, { HTTP_PROXY: "p", HTTPS_PROXY: "p", NO_PROXY: list })).toBe(
      isProxied ? "http://p/" : undefined,
    ),
  );
});
