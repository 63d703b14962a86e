import { type DnsPlugin, mapAnswer } from "../../plugin.js";
import { RCODE, type ResourceRecord, TYPE } from "../../wire/records.js";

const isAddress = ({ data }: ResourceRecord): boolean => data.type === TYPE.A || data.type === TYPE.AAAA;

const isMail = ({ data }: ResourceRecord): boolean => data.type === TYPE.MX;

/** Returns the items in random order. `random` must return a number in [0, 1). */
function shuffle<T>(list: readonly T[], random: () => number): T[] {
  const shuffled = [...list];
  for (let i = 0; i < shuffled.length - 1; i++) {
    const j = i + Math.floor(random() * (shuffled.length - i));
    [shuffled[i], shuffled[j]] = [shuffled[j], shuffled[i]];
  }
  return shuffled;
}

/**
 * Sorts the records of a section as `loadbalance` does: aliases first, then the rest, then addresses and mail servers
 * in a random order. Source: CoreDNS plugin/loadbalance.
 */
export function shuffleSection(records: readonly ResourceRecord[], random: () => number): readonly ResourceRecord[] {
  if (records.length < 2) return records;
  const addresses = records.filter(isAddress);
  if (addresses.length === records.length) return shuffle(addresses, random);
  const aliases = records.filter((record) => record.data.type === TYPE.CNAME);
  const mail = records.filter(isMail);
  const rest = records.filter((record) => !isAddress(record) && record.data.type !== TYPE.CNAME && !isMail(record));
  return [...aliases, ...rest, ...shuffle(addresses, random), ...shuffle(mail, random)];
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
