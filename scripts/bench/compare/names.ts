/** Random objects and DNS questions about them; the same random numbers give the same ones. */
export interface DnsWorkload {
  readonly services: readonly { readonly namespace: string; readonly body: object }[];
  readonly slices: readonly { readonly namespace: string; readonly body: object }[];
  readonly questions: readonly { readonly name: string; readonly type: number }[];
}

export const NAMESPACES = ["default", "other", "third"] as const;
const PORTS = [
  { name: "http", port: 80, protocol: "TCP" },
  { name: "dns", port: 53, protocol: "UDP" },
  { name: "", port: 8080, protocol: "TCP" },
] as const;
/** A, AAAA, SRV, PTR, TXT, CNAME, SOA, NS, MX, ANY. */
const TYPES = [1, 28, 33, 12, 16, 5, 6, 2, 15, 255] as const;
const KINDS = ["headless", "address", "alias", "unready"] as const;

/** `random`: returns numbers from 0 up to 1. */
export function namesOf(random: () => number, count: number): DnsWorkload {
  const randomInt = (n: number): number => Math.floor(random() * n);
  const pick = <T>(list: readonly T[]): T => list[randomInt(list.length)];
  const services: DnsWorkload["services"][number][] = [];
  const slices: DnsWorkload["slices"][number][] = [];
  for (const namespace of NAMESPACES) {
    for (let i = 0; i < 8; i++) {
      const name = `svc-${i}`;
      const kind = pick(KINDS);
      // a single port may have no name, several ports need names
      const ports = random() < 0.3 ? [PORTS[2]] : PORTS.slice(0, 1 + randomInt(2));
      const labels = { team: pick(["red", "blue"]) };
      const spec =
        kind === "alias"
          ? {
              type: "ExternalName",
              externalName: pick(["www.example.com", `svc-${randomInt(8)}.${pick(NAMESPACES)}.svc.cluster.local`]),
            }
          : {
              ports,
              ...(kind === "address" ? {} : { clusterIP: "None" }),
              publishNotReadyAddresses: kind === "unready",
            };
      services.push({ namespace, body: { apiVersion: "v1", kind: "Service", metadata: { name, labels }, spec } });
      for (let part = 0; part < randomInt(3); part++) {
        const endpoints = Array.from({ length: randomInt(4) }, (_, e) => ({
          addresses: [`10.${randomInt(2)}.${i}.${1 + randomInt(20)}`],
          ...(random() < 0.5 ? { hostname: `host-${e}` } : {}),
          ...(random() < 0.5 ? { targetRef: { kind: "Pod", name: `pod-${e}`, namespace } } : {}),
          conditions: { ready: random() < 0.8 },
        }));
        const metadata = { name: `${name}-${part}`, labels: { ...labels, "kubernetes.io/service-name": name } };
        slices.push({
          namespace,
          body: {
            apiVersion: "discovery.k8s.io/v1",
            kind: "EndpointSlice",
            metadata,
            addressType: "IPv4",
            endpoints,
            ports,
          },
        });
      }
    }
  }
  const nameFor = (): string => {
    const serviceName = `svc-${randomInt(10)}.${pick([...NAMESPACES, "gone"])}.svc.cluster.local`;
    return pick([
      serviceName,
      `${pick(["host", "pod"])}-${randomInt(4)}.${serviceName}`,
      `10-${randomInt(2)}-${randomInt(8)}-${1 + randomInt(20)}.${serviceName}`,
      `_${pick(["http", "dns", "none"])}._${pick(["tcp", "udp"])}.${serviceName}`,
      `a.b.c.${serviceName}`,
      `10-${randomInt(2)}-${randomInt(8)}-${1 + randomInt(20)}.${pick(NAMESPACES)}.pod.cluster.local`,
      `${1 + randomInt(20)}.${randomInt(8)}.${randomInt(2)}.10.in-addr.arpa`,
      `${pick(NAMESPACES)}.svc.cluster.local`,
      "svc.cluster.local",
      "pod.cluster.local",
      "cluster.local",
      "dns-version.cluster.local",
      "*.default.svc.cluster.local",
    ]);
  };
  return { services, slices, questions: Array.from({ length: count }, () => ({ name: nameFor(), type: pick(TYPES) })) };
}
