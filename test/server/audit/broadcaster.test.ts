import { expect, it } from "vitest";
import { AuditBroadcaster } from "../../../server/audit/broadcaster.js";
import type { AuditRecord } from "../../../server/audit/event.js";
import type { AuditLevel } from "../../../server/audit/policy.js";

it("sends each audit subscriber only the annotations of its audit level", () => {
  const audience = new AuditBroadcaster();
  const listen = (level: AuditLevel): AuditRecord[] => {
    const heard: AuditRecord[] = [];
    audience.subscribe({
      evaluatePolicy: () => ({ level, omitStages: [], omitManagedFields: false }),
      emit: (event) => heard.push(event),
      now: () => 0,
    });
    return heard;
  };
  const [brief, full] = [listen("Metadata"), listen("Request")];
  const attributes = { user: undefined, verb: "get", path: "/healthz" };
  const telling = audience.record({
    auditID: "1",
    requestURI: "/healthz",
    sourceIPs: [],
    userAgent: "",
    getAttributes: () => ({ attributes, version: "" }),
  });
  telling.annotate("round", "1");
  telling.annotate("patch", "[]", "Request");
  telling.onResponseStarted(200);
  expect(brief.map(({ tail }) => tail.annotations)).toEqual([{ round: "1" }]);
  expect(full.map(({ tail }) => tail.annotations)).toEqual([{ patch: "[]", round: "1" }]);
});
