import { once } from "node:events";
import { stripVTControlCharacters } from "node:util";
import { describe, expect, it } from "vitest";
import { KindCatalogue } from "../../../api/kinds/catalogue.js";
import { formatRequest as coloured, matchesFilters } from "../../../cli/commands/requests.js";
import { sanitizeLine } from "../../../cli/output/print.js";
import { requestRoutes } from "../../../cluster/control/requests.js";
import type { AuditEvent } from "../../../cluster/index.js";
import { AuditBroadcaster } from "../../../server/audit/broadcaster.js";

const shown = (event: AuditEvent): string =>
  stripVTControlCharacters(
    coloured(event)
      .map((line) => `${sanitizeLine(line)}\n`)
      .join(""),
  );
const OPERATOR = "system:serviceaccount:shop:operator";
const event = (more: Partial<AuditEvent>): AuditEvent => ({
  level: "Metadata",
  auditID: "1",
  stage: "ResponseComplete",
  requestURI: "/apis/apps/v1/namespaces/shop/deployments/web",
  verb: "update",
  user: { username: OPERATOR },
  sourceIPs: ["127.0.0.1"],
  objectRef: { resource: "deployments", namespace: "shop", name: "web" },
  responseStatus: { code: 200 },
  requestReceivedTimestamp: "2026-07-01T12:00:01.234000Z",
  stageTimestamp: "2026-07-01T12:00:01.237000Z",
  ...more,
});

describe("mockube requests", () => {
  const path = event({ requestURI: "/version", objectRef: undefined, verb: "get" });
  const own = event({ sourceIPs: undefined });
  it.each<[name: string, flags: Parameters<typeof matchesFilters>[1], wanted: AuditEvent[], others: AuditEvent[]]>([
    ["hides non-resource and internal requests by default", {}, [event({})], [path, own]],
    [
      "shows all but its own request with --all",
      { all: true },
      [event({}), path, own],
      [event({ requestURI: "/mockube/requests", objectRef: undefined })],
    ],
    ["filters by --failed", { failed: true }, [event({ responseStatus: { code: 409 } })], [event({})]],
    ["filters by --writes", { writes: true }, [event({})], [event({ verb: "list" })]],
    [
      "filters by --user",
      { user: "operator" },
      [event({})],
      [event({ user: { username: "admin" } }), event({ impersonatedUser: { username: "jane" } })],
    ],
    [
      "filters by --namespace",
      { namespace: "shop" },
      [event({})],
      [event({ objectRef: { resource: "deployments", namespace: "default" } })],
    ],
    [
      "shows a watch only when it starts",
      {},
      [event({ verb: "watch", stage: "ResponseStarted" })],
      [event({ verb: "watch" })],
    ],
  ])("%s", (_name, flags, wanted, others) => {
    expect(wanted.filter((event) => !matchesFilters(event, flags))).toEqual([]);
    expect(others.filter((event) => matchesFilters(event, flags))).toEqual([]);
  });

  it("prints one line per request, followed by its error and body", () => {
    expect(shown(event({}))).toBe(`12:00:01.234  200     3 ms  ${OPERATOR}  update deployments/web -n shop\n`);
    expect(shown(event({ responseStatus: { code: 409, message: "try again" }, requestObject: { a: 1 } }))).toBe(
      `12:00:01.234  409     3 ms  ${OPERATOR}  update deployments/web -n shop\n              try again\n              {"a":1}\n`,
    );
  });

  it("escapes newlines and control characters from clients", () => {
    const forged = "x\n12:00:00.000  200     3 ms  admin  delete namespaces/shop\x1b[2K";
    for (const more of [
      { objectRef: { resource: "pods", namespace: forged, name: forged } },
      { objectRef: undefined, requestURI: forged },
      { user: { username: forged } },
      { user: { username: "admin" }, userAgent: forged },
      { verb: forged },
    ])
      expect(shown(event(more))).toMatch(/^12:00:01\P{Cc}*\n$/u);
    expect(shown(event({ responseStatus: { code: 400, message: forged } }))).toMatch(
      /^12:00:01.*\n {14}x\\n12:00:00.*\n$/,
    );
  });

  it("shows the user agent for users but not for service accounts", () => {
    const by = (username: string, userAgent?: string): string | undefined =>
      shown(event({ user: { username }, userAgent }))
        .split("  ")
        .at(-2);
    expect(by("admin", "kubectl/v1.36.3 (linux/amd64) kubernetes/0000000")).toBe("admin (kubectl)");
    expect(by("admin")).toBe("admin");
    expect(by(OPERATOR, "manager/v0.0.0 (linux/amd64)")).toBe(OPERATOR);
  });

  it("unsubscribes from audit events when its reader disconnects", async () => {
    const audience = new AuditBroadcaster();
    const lines = requestRoutes(audience, () => 0, new KindCatalogue())["GET requests"].handle(
      new URLSearchParams(),
      Buffer.alloc(0),
      { signal: new AbortController().signal },
    ) as import("node:stream").Readable;
    expect(audience.isEmpty).toBe(false);
    const attributes = { user: { name: "jane", groups: [] }, verb: "get", path: "/version" };
    const request = audience.record({
      auditID: "1",
      requestURI: "/version",
      userAgent: "",
      sourceIPs: [],
      getAttributes: () => ({ attributes, version: "" }),
    });
    request.logUser(attributes.user);
    request.onResponseStarted(200);
    const [line] = await once(lines, "data");
    expect(JSON.parse(line)).toMatchObject({
      requestURI: "/version",
      user: { username: "jane" },
      responseStatus: { code: 200 },
    });
    lines.destroy();
    await once(lines, "close");
    expect(audience.isEmpty).toBe(true);
  });
});
