import { describe, expect, it } from "vitest";
import { CLASS_IN, emptyAnswer, RCODE, type ResourceRecord, TYPE } from "../../../api/dns-wire/records.js";
import { isCacheable } from "../../../dns/plugins/cache/kind.js";
import { addressRecord } from "../corefile/support.js";

/** `a>b` is a CNAME record, and `a` an A record. */
function parseRecord(text: string): ResourceRecord {
  const [name, target] = text.split(">");
  return target ? { name, ttl: 5, data: { type: TYPE.CNAME, target } } : addressRecord(name, [10, 0, 0, 1]);
}

describe("DNS cache: CNAME chains", () => {
  it.each([
    ["c B>c a>b", true],
    ["a>b a>B b", true],
    ["a>b a>c b c", false],
    ["a>b b>a b", false],
    ["a>b a", false],
  ])("decides whether %s is cacheable", (records, expected) => {
    const answer = emptyAnswer(RCODE.NOERROR, { answers: records.split(" ").map(parseRecord) });
    expect(isCacheable(answer, "success", "a", { labels: ["a"], type: TYPE.A, class: CLASS_IN })).toBe(expected);
  });
});
