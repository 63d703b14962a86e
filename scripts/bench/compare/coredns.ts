import { mkdtemp, rm, writeFile } from "node:fs/promises";
import os from "node:os";
import path from "node:path";
import type { DnsReply } from "../../../api/dns-wire/read.js";
import { type ResourceRecord, TYPE } from "../../../api/dns-wire/records.js";
import { formatRecord } from "../../../api/dns-wire/text.js";
import { typeName } from "../../../api/dns-wire/types.js";
import { type Cluster, startCluster } from "../../../cluster/index.js";
import { seededRandom } from "../../../cluster/randomness/random.js";
import { assertExecutable, queryDns, startCoreDns } from "./coredns-process.js";
import { NAMESPACES, namesOf } from "./names.js";

/** The result for one Corefile. */
export interface DnsComparison {
  /** The lines in the braces of `kubernetes`. */
  readonly options: string;
  readonly questions: number;
  /** Both answers for each question where they differ. */
  readonly differences: readonly string[];
}

export interface CoreDnsOptions {
  /** The path of the CoreDNS program. */
  readonly program: string;
  readonly questions: number;
  readonly seed: number;
  onProgress?(what: string): void;
}

/** The lines in the braces of `kubernetes`. Each case is a separate Corefile for both servers. */
const CASES: readonly string[] = [
  "pods insecure",
  "pods verified",
  "pods disabled",
  "endpoint_pod_names",
  "namespaces default other",
  "labels team=red",
  "ttl 33",
  "fallthrough in-addr.arpa",
];
const MARKER = "marker.default.svc.cluster.local";

/** Leaves out the serial, which is the time when each server last saw a change. */
const lineOf = (record: ResourceRecord): string =>
  formatRecord(record.data.type === TYPE.SOA ? { ...record, data: { ...record.data, serial: 0 } } : record);

/** An answer in one line, with sorted records, because their order does not matter. */
function formatReply(reply: DnsReply | undefined): string {
  if (!reply) return "no answer";
  const sections = [reply.answers, reply.authorities, reply.additionals].map((records) =>
    records.map(lineOf).sort().join(", "),
  );
  return [reply.header.flags.toString(16), ...sections].join(" | ");
}

/**
 * A cluster with services and slices of all kinds. One service is created last, to show that everything has arrived.
 */
async function startFilled(seed: number, count: number, corefile: string) {
  const names = namesOf(seededRandom(seed), count);
  const cluster = await startCluster({ environment: "none", nodes: 0, controllers: false, dns: { corefile } });
  const services = cluster.client.resource({ group: "", version: "v1", resource: "services" });
  const slices = cluster.client.resource({ group: "discovery.k8s.io", version: "v1", resource: "endpointslices" });
  const namespaces = cluster.client.resource({ group: "", version: "v1", resource: "namespaces" });
  for (const name of NAMESPACES.slice(1))
    await namespaces.create("", { apiVersion: "v1", kind: "Namespace", metadata: { name } });
  for (const { namespace, body } of names.services) await services.create(namespace, body as never);
  for (const { namespace, body } of names.slices) await slices.create(namespace, body as never);
  const metadata = { name: "marker", labels: { team: "red" } };
  await services.create("default", {
    apiVersion: "v1",
    kind: "Service",
    metadata,
    spec: { ports: [{ port: 1 }] },
  } as never);
  return { cluster, questions: names.questions };
}

async function compareOne(
  options: string,
  { program, questions, seed }: CoreDnsOptions,
  folder: string,
): Promise<DnsComparison> {
  const corefile = path.join(folder, "Corefile");
  await writeFile(corefile, `. {\nkubernetes cluster.local in-addr.arpa ip6.arpa {\n${options}\n}\n}\n`);
  const filled: { cluster: Cluster; questions: readonly { name: string; type: number }[] } = await startFilled(
    seed,
    questions,
    corefile,
  );
  try {
    const kubeconfig = path.join(folder, "kubeconfig");
    await writeFile(kubeconfig, filled.cluster.kubeconfig);
    const coredns = await startCoreDns({ program, folder, kubeconfig, options, last: MARKER });
    try {
      const differences: string[] = [];
      for (const [i, { name, type }] of filled.questions.entries()) {
        const [ours, theirs] = await Promise.all([
          queryDns(filled.cluster.dnsPort ?? 0, name, type, i & 0xffff),
          queryDns(coredns.port, name, type, i & 0xffff),
        ]);
        const [mine, other] = [formatReply(ours), formatReply(theirs)];
        if (mine !== other) differences.push(`${name} ${typeName(type)}\n  mockube: ${mine}\n  CoreDNS: ${other}`);
      }
      return { options, questions, differences };
    } finally {
      await coredns.stop();
    }
  } finally {
    await filled.cluster.stop();
  }
}

/**
 * Starts a CoreDNS that reads from mockube's API, and sends the same questions to it and to mockube's own DNS, with one
 * Corefile after the other. This tests both the API and the DNS.
 */
export async function compareWithCoreDns(options: CoreDnsOptions): Promise<DnsComparison[]> {
  await assertExecutable(options.program);
  const folder = await mkdtemp(path.join(os.tmpdir(), "coredns-bench-"));
  try {
    const all: DnsComparison[] = [];
    for (const [i, testCase] of CASES.entries()) {
      options.onProgress?.(`kubernetes { ${testCase} }`);
      all.push(await compareOne(testCase, { ...options, seed: options.seed + i }, folder));
    }
    return all;
  } finally {
    await rm(folder, { recursive: true, force: true });
  }
}
