/** The `loadbalance` plugin, which varies the order of records. */

import { RCODE, type ResourceRecord, TYPE } from "../../../api/dns-wire/records.js";
import { type DnsPlugin, mapAnswer } from "../plugin.js";

/** Returns the items in random order. `random` must return a number in [0, 1). */
function shuffle<T>(list: readonly T[], random: () => number): T[] {
  const shuffled = [...list];
  for (let i = 0; i < shuffled.length - 1; i++) {
    const j = i + Math.floor(random() * (shuffled.length - i));
    [shuffled[i], shuffled[j]] = [shuffled[j], shuffled[i]];
  }
  return shuffled;
}

const SECTION_ORDER = ["alias", "other", "address", "mail"] as const;
const GROUP_BY_TYPE: Readonly<Partial<Record<number, (typeof SECTION_ORDER)[number]>>> = {
  [TYPE.CNAME]: "alias",
  [TYPE.A]: "address",
  [TYPE.AAAA]: "address",
  [TYPE.MX]: "mail",
};

/**
 * Sorts the records of a section as `loadbalance` does: aliases first, then the rest, then addresses and mail servers
 * in a random order. Source: CoreDNS plugin/loadbalance.
 */
export function shuffleSection(records: readonly ResourceRecord[], random: () => number): readonly ResourceRecord[] {
  if (records.length < 2) return records;
  return SECTION_ORDER.flatMap((group) => {
    const members = records.filter(({ data }) => (GROUP_BY_TYPE[data.type] ?? "other") === group);
    return group === "address" || group === "mail" ? shuffle(members, random) : members;
  });
}

/** Marks successful answers for shuffling when they are sent, so that cached responses vary too. */
export const loadbalance = (): DnsPlugin => ({
  name: "loadbalance",
  serve: (request, next) =>
    mapAnswer(next(request), (answer) => {
      const isZoneTransfer = request.question.type === TYPE.AXFR || request.question.type === TYPE.IXFR;
      return answer.rcode === RCODE.NOERROR && !isZoneTransfer ? { ...answer, shuffle: true } : answer;
    }),
});
