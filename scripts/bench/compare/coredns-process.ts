import { spawn } from "node:child_process";
import { createSocket } from "node:dgram";
import { constants } from "node:fs";
import { access, writeFile } from "node:fs/promises";
import path from "node:path";
import { type DnsReply, readMessage } from "../../../api/dns-wire/read.js";
import { splitLabels, TYPE } from "../../../api/dns-wire/records.js";
import { encodeMessage } from "../../../api/dns-wire/write.js";
import { freePort, pause, terminate } from "../server.js";

const TIMEOUT_MS = 30_000;
const RETRY_MS = 20;

/** Throws if the program does not exist. */
export async function assertExecutable(program: string): Promise<void> {
  await access(program, constants.X_OK).catch(() => {
    throw new Error(`${program} is not there, or no program`);
  });
}

/** Sends one query over UDP; undefined if there is no answer in time. */
export function queryDns(port: number, name: string, type: number, id: number): Promise<DnsReply | undefined> {
  const socket = createSocket("udp4");
  const query = encodeMessage(
    {
      id,
      flags: 0x0100,
      question: { labels: splitLabels(name), type, class: 1 },
      edns: { udpPayloadSize: 4096, ttl: 0 },
    },
    65_535,
  );
  return new Promise((resolve) => {
    const done = (reply?: DnsReply): void => {
      clearTimeout(timer);
      socket.close();
      resolve(reply);
    };
    const timer = setTimeout(done, 2000);
    socket.on("error", () => done());
    socket.on("message", (bytes) => done(readMessage(bytes)));
    socket.send(query, port, "127.0.0.1");
  });
}

export interface CoreDnsServer {
  readonly port: number;
  stop(): Promise<void>;
}

export interface CoreDnsStart {
  readonly program: string;
  /** The folder for its Corefile. */
  readonly folder: string;
  /** The kubeconfig for the API server. */
  readonly kubeconfig: string;
  /** The lines in the braces of `kubernetes`. */
  readonly options: string;
  /** Lines for other plugins next to `kubernetes`. */
  readonly plugins?: string;
  /** The last name that was created: when it has an address, CoreDNS knows all names. */
  readonly last: string;
}

/** Starts a CoreDNS on loopback with the names of an API server. Throws if it does not answer within half a minute. */
export async function startCoreDns({
  program,
  folder,
  kubeconfig,
  options,
  plugins = "",
  last,
}: CoreDnsStart): Promise<CoreDnsServer> {
  const port = await freePort();
  const file = path.join(folder, "Corefile.coredns");
  const kubernetes = `kubernetes cluster.local in-addr.arpa ip6.arpa {\nkubeconfig ${kubeconfig}\n${options}\n}`;
  await writeFile(file, `.:${port} {\nbind 127.0.0.1\n${kubernetes}\n${plugins}\n}\n`);
  const child = spawn(program, ["-conf", file, "-quiet"], { stdio: "ignore" });
  const deadline = performance.now() + TIMEOUT_MS;
  for (let id = 1; ; id++) {
    if (child.exitCode !== null || performance.now() > deadline) {
      await terminate(child);
      throw new Error(`${program} does not answer with ${JSON.stringify(options)}`);
    }
    const reply = await queryDns(port, last, TYPE.A, id);
    if (reply?.answers.length) return { port, stop: () => terminate(child) };
    await pause(RETRY_MS);
  }
}
