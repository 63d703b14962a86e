import { describe, expect, it } from "vitest";
import { RecentRequests } from "../../../cluster/audit/recent-requests.js";
import type { AuditRecord } from "../../../server/audit/event.js";

const event = (
  auditID: string,
  stage: AuditRecord["stage"] = "ResponseComplete",
  requestObject?: string,
): AuditRecord =>
  ({ stage, head: { auditID }, requestObject, responseObject: undefined, tail: {} }) as unknown as AuditRecord;
const names = (latest: RecentRequests): string => latest.all.map(({ head }) => head.auditID).join(" ");

describe("RecentRequests", () => {
  it("keeps the latest requests and counts the dropped ones", () => {
    const latest = new RecentRequests(3);
    for (let i = 0; i < 10; i++) latest.add(event(`e${i}`));
    expect([names(latest), latest.droppedCount]).toEqual(["e7 e8 e9", 7]);
    latest.clear();
    latest.add(event("new"));
    expect([names(latest), latest.droppedCount]).toEqual(["new", 0]);
  });
  it("keeps a long-running request in place, or appends it again if it was dropped", () => {
    const latest = new RecentRequests(2);
    const watch = event("watch", "ResponseStarted");
    for (const entry of [watch, event("a"), watch]) latest.add(entry);
    expect([names(latest), latest.droppedCount]).toEqual(["watch a", 0]);
    const other = event("other", "ResponseStarted");
    for (const entry of [other, event("b"), event("c"), other]) latest.add(entry);
    expect([names(latest), latest.droppedCount]).toEqual(["c other", 4]);
  });
  it("keeps fewer requests when their objects are large", () => {
    const latest = new RecentRequests(100);
    const large = "x".repeat(30 * 1024 * 1024);
    for (const name of ["a", "b", "c"]) latest.add(event(name, "ResponseComplete", large));
    expect([names(latest), latest.droppedCount]).toEqual(["b c", 1]);
  });
});
