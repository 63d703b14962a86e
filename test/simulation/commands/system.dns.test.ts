import { describe, expect, it } from "vitest";
import { bindNslookup } from "../../../simulation/commands/network/dig.js";
import { nslookup128 } from "../../../simulation/commands/network/nslookup.js";
import { file, folder } from "../../../simulation/files/layer.js";
import { DEV_NULL } from "../../../simulation/kernel/streams/descriptor.js";
import { decodeAnswer, encodeQuestion, ipv6Text, reverseName } from "../../../simulation/lib/dns/message.js";
import { boot, collector } from "../boot.js";
import { RESOLV, server } from "./names.js";
import { type Step, steps } from "./steps.js";

const etc = { "resolv.conf": file(RESOLV), hosts: file("127.0.0.1 localhost\n10.244.1.2 web-1\n") };
const SERVER = "Server:\t\t10.96.0.10\nAddress:\t10.96.0.10:53\n\n";
const lost = (name: string): string => `** server can't find ${name}: NXDOMAIN\n\n`;

const BUSYBOX: readonly Step[] = [
  [
    "nslookup kubernetes.default.svc.cluster.local",
    `${SERVER}Name:\tkubernetes.default.svc.cluster.local\nAddress: 10.96.0.1\n\n\n`,
  ],
  // a name with a dot is not looked for in the search list
  ["nslookup kubernetes.default", `${SERVER}${lost("kubernetes.default").repeat(2)}`, 1],
  [
    "nslookup -type=a nginx",
    `${SERVER}Name:\tnginx.default.svc.cluster.local\nAddress: 10.244.1.3\nName:\tnginx.default.svc.cluster.local\nAddress: 10.244.1.4\n\n${lost("nginx.svc.cluster.local")}${lost("nginx.cluster.local")}`,
    1,
  ],
  [
    "nslookup -q=srv nginx.default.svc.cluster.local",
    `${SERVER}nginx.default.svc.cluster.local\tservice = 0 50 80 web-0.nginx.default.svc.cluster.local\n\n`,
  ],
  ["nslookup -q=txt nginx.default.svc.cluster.local", `${SERVER}nginx.default.svc.cluster.local\ttext = "a text"\n\n`],
  ["nslookup 10.244.1.3", `${SERVER}3.1.244.10.in-addr.arpa\tname = web-0.nginx.default.svc.cluster.local\n\n`],
  [
    "nslookup 10.244.1.3 10.96.0.10",
    `${SERVER}3.1.244.10.in-addr.arpa\tname = web-0.nginx.default.svc.cluster.local\n\n`,
  ],
  ["nslookup nginx 192.0.2.1", ";; connection timed out; no servers could be reached\n\n", 1],
  ["nslookup a..b", "nslookup: invalid name 'a..b'\n", 1],
];
const OLD: readonly Step[] = [
  [
    "nslookup kubernetes.default",
    "Server:    10.96.0.10\nAddress 1: 10.96.0.10 kube-dns.kube-system.svc.cluster.local\n\nName:      kubernetes.default\nAddress 1: 10.96.0.1\n",
  ],
  [
    "nslookup web-0.nginx",
    "Server:    10.96.0.10\nAddress 1: 10.96.0.10 kube-dns.kube-system.svc.cluster.local\n\nName:      web-0.nginx\nAddress 1: 10.244.1.3 web-0.nginx.default.svc.cluster.local\n",
  ],
  [
    "nslookup other",
    "Server:    10.96.0.10\nAddress 1: 10.96.0.10 kube-dns.kube-system.svc.cluster.local\n\nnslookup: can't resolve 'other'\n",
    1,
  ],
];
const BIND: readonly Step[] = [
  [
    "nslookup kubernetes.default",
    "Server:\t\t10.96.0.10\nAddress:\t10.96.0.10#53\n\nName:\tkubernetes.default.svc.cluster.local\nAddress: 10.96.0.1\n\n",
  ],
  ["nslookup other", "Server:\t\t10.96.0.10\nAddress:\t10.96.0.10#53\n\n** server can't find other: NXDOMAIN\n\n", 1],
];
const OTHERS: readonly Step[] = [
  ["dig +short nginx.default.svc.cluster.local", "10.244.1.3\n10.244.1.4\n"],
  ["dig +short +search nginx SRV", "0 50 80 web-0.nginx.default.svc.cluster.local.\n"],
  [
    "dig +noall +answer -x 10.244.1.3",
    "3.1.244.10.in-addr.arpa.\t5\tIN\tPTR\tweb-0.nginx.default.svc.cluster.local.\n",
  ],
  ["host kubernetes.default", "kubernetes.default.svc.cluster.local has address 10.96.0.1\n"],
  ["host other", "Host other not found: 3(NXDOMAIN)\n", 1],
  ["getent hosts web-0.nginx", "10.244.1.3      web-0.nginx.default.svc.cluster.local\n"],
  [
    "getent ahosts web-0.nginx",
    "10.244.1.3      STREAM web-0.nginx.default.svc.cluster.local\n10.244.1.3      DGRAM  \n",
  ],
  ["getent ahostsv6 web-0.nginx", "", 2],
  ["getent hosts other", "", 2],
  ["getent hosts web-1", "10.244.1.2      web-1\n"],
];

describe("DNS tools", () => {
  it("matches the output of BusyBox nslookup", async () => {
    await steps(BUSYBOX, { layer: folder({ etc: folder(etc) }), queryDns: server() });
  });
  it("matches the output of nslookup in BusyBox 1.28", async () => {
    await steps(OLD, { layer: folder({ etc: folder(etc) }), queryDns: server(), programs: { nslookup: nslookup128 } });
  });
  it("matches the output of BIND's nslookup", async () => {
    await steps(BIND, {
      layer: folder({ etc: folder(etc) }),
      queryDns: server(),
      programs: { nslookup: bindNslookup },
    });
  });
  it("matches the output of dig, host and getent", async () => {
    await steps(OTHERS, { layer: folder({ etc: folder(etc) }), queryDns: server() });
  });
  it("treats a response with a compression loop as a timeout", async () => {
    const loop = async (message: Uint8Array): Promise<Uint8Array> => {
      const answer = Buffer.concat([
        message,
        Buffer.from([0xc0, message.length, 0, 1, 0, 1, 0, 0, 0, 5, 0, 4, 1, 2, 3, 4]),
      ]);
      answer.writeUInt16BE(0x8400, 2);
      answer.writeUInt16BE(1, 6);
      return answer;
    };
    await steps([["nslookup a.b", ";; connection timed out; no servers could be reached\n\n", 1]], {
      layer: folder({ etc: folder(etc) }),
      queryDns: loop,
    });
  });
  it("times out after five seconds without a response", async () => {
    const { start, kernel, clock } = boot({ layer: folder({ etc: folder(etc) }), queryDns: async () => undefined });
    const out = collector();
    const child = start(["nslookup", "-type=a", "a.b"], DEV_NULL, out, out);
    await kernel.whenIdle();
    clock.advance(4999);
    await kernel.whenIdle();
    expect(out.text).toBe("");
    clock.advance(1);
    expect(await child.exited).toBe(1);
    expect(out.text).toBe(";; connection timed out; no servers could be reached\n\n");
  });
  it.each([
    ["20010db8000000000000000000000001", "2001:db8::1"],
    ["00000000000000000000000000000000", "::"],
    ["fd000000000100000000000000000002", "fd00:0:1::2"],
  ])("formats the IPv6 address %s as %s", (hex, text) => {
    expect(ipv6Text(Buffer.from(hex, "hex"))).toBe(text);
    expect(reverseName(text)).toBe(`${[...hex].reverse().join(".")}.ip6.arpa`);
  });
  it("rejects an oversized label and a truncated message", () => {
    expect(() => encodeQuestion(1, "x".repeat(64), "A")).toThrow("not a name");
    expect(() => decodeAnswer(Buffer.alloc(5))).toThrow("too short");
  });
});
