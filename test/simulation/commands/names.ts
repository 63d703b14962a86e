/** A test DNS server that encodes messages with an independent library. */
import packet from "dns-packet";

export type Zone = Readonly<Record<string, readonly packet.Answer[]>>;

const CLUSTER = "svc.cluster.local";
const a = (name: string, ...addresses: readonly string[]): readonly packet.Answer[] =>
  addresses.map((data) => ({ type: "A", name, ttl: 5, data }));

const ZONE: Zone = {
  [`kubernetes.default.${CLUSTER}`]: a(`kubernetes.default.${CLUSTER}`, "10.96.0.1"),
  [`web-0.nginx.default.${CLUSTER}`]: a(`web-0.nginx.default.${CLUSTER}`, "10.244.1.3"),
  [`nginx.default.${CLUSTER}`]: [
    ...a(`nginx.default.${CLUSTER}`, "10.244.1.3", "10.244.1.4"),
    {
      type: "SRV",
      name: `nginx.default.${CLUSTER}`,
      ttl: 5,
      data: { priority: 0, weight: 50, port: 80, target: `web-0.nginx.default.${CLUSTER}` },
    },
    { type: "TXT", name: `nginx.default.${CLUSTER}`, ttl: 5, data: ["a text"] },
  ],
  "3.1.244.10.in-addr.arpa": [
    { type: "PTR", name: "3.1.244.10.in-addr.arpa", ttl: 5, data: `web-0.nginx.default.${CLUSTER}` },
  ],
  "10.0.96.10.in-addr.arpa": [
    { type: "PTR", name: "10.0.96.10.in-addr.arpa", ttl: 5, data: `kube-dns.kube-system.${CLUSTER}` },
  ],
};

export const RESOLV = `search default.${CLUSTER} ${CLUSTER} cluster.local\nnameserver 10.96.0.10\noptions ndots:5\n`;

/** Answers from a zone; a name that it does not have is NXDOMAIN. */
export const server =
  (zone: Zone = ZONE) =>
  async (message: Uint8Array): Promise<Uint8Array> => {
    const { id, questions = [] } = packet.decode(Buffer.from(message));
    const [question] = questions;
    const records = Object.hasOwn(zone, question.name) ? zone[question.name] : undefined;
    const flags = packet.AUTHORITATIVE_ANSWER | packet.RECURSION_DESIRED | (records ? 0 : 3);
    return packet.encode({
      type: "response",
      id,
      flags,
      questions,
      answers: (records ?? []).filter(({ type }) => type === question.type),
    });
  };
