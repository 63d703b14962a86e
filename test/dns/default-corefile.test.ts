import { describe, expect, it, onTestFinished } from "vitest";
import { rcodeName } from "../../api/dns-wire/rcodes.js";
import { TYPE } from "../../api/dns-wire/records.js";
import { formatRecord } from "../../api/dns-wire/text.js";
import { defaultCorefile, isDefaultCorefile } from "../../dns/corefile/default.js";
import { explainAnswer } from "../../dns/explain/rule.js";
import { startDns } from "../../dns/index.js";
import { request, setupContext } from "./corefile/support.js";
import { FakeInformers } from "./support.js";

const DEFAULT = defaultCorefile("cluster.local");
/** The default in the state folders of earlier releases. */
const STORED_DEFAULT = `cluster.local:53 in-addr.arpa:53 ip6.arpa:53 {
    errors
    kubernetes cluster.local in-addr.arpa ip6.arpa {
        pods insecure
        ttl 5
    }
    loadbalance
}
`;
const EDITED = DEFAULT.replace(
  "errors\n",
  "errors\nrewrite name shop.test web.default.svc.cluster.local\nhosts {\n192.0.2.7 db.test\nfallthrough\n}\n",
);
const ROOT_BLOCK = ".:53 {\nerrors\nhosts {\n192.0.2.9 other.test\n}\n}\n";

async function serve(corefile: string, upstream?: string) {
  const informers = new FakeInformers();
  informers.put("namespaces", { metadata: { name: "default" } });
  informers.put("services", {
    metadata: { namespace: "default", name: "web" },
    spec: { clusterIP: "10.96.0.5", clusterIPs: ["10.96.0.5"], ports: [{ port: 80 }] },
  });
  informers.put("configmaps", {
    metadata: { namespace: "kube-system", name: "coredns" },
    data: { Corefile: corefile },
  });
  const output: string[] = [];
  const print = (_level: string, line: string) => void output.push(line);
  const dns = await startDns({ ...setupContext(), informers, host: "127.0.0.1", port: 0, upstream, print });
  onTestFinished(() => dns.stop());
  /** Returns the first record's data, or else the response code. */
  const lookUp = async (name: string, type = "A") => {
    const { answers, rcode } = await dns.resolve(request(`${name} ${type}`));
    return answers.length > 0 ? formatRecord(answers[0]).split(" ").at(-1) : rcodeName(rcode);
  };
  return { dns, lookUp, output };
}

const startUpstream = async () => `127.0.0.1:${(await serve(ROOT_BLOCK)).dns.port}`;

describe("the default Corefile", () => {
  it("applies added rewrite and hosts directives to external names, and refuses the rest", async () => {
    const { lookUp, output } = await serve(EDITED);
    expect(await lookUp("shop.test")).toBe("10.96.0.5");
    expect(await lookUp("db.test")).toBe("192.0.2.7");
    expect(await lookUp("other.test")).toBe("REFUSED");
    expect(output).toEqual([]);
  });

  it("explains a rewritten name", async () => {
    const { dns } = await serve(EDITED);
    const answer = await dns.resolve(request("shop.test A"));
    expect(explainAnswer("shop.test", TYPE.A, answer, dns.zone, "cluster.local").rule).toContain("a rewrite rule");
  });

  it.each([
    ["after", EDITED + ROOT_BLOCK],
    ["before", ROOT_BLOCK + EDITED],
  ])("passes other names to a root block added %s it, and logs their errors once", async (_position, corefile) => {
    const { lookUp, output } = await serve(corefile);
    expect(await lookUp("shop.test")).toBe("10.96.0.5");
    expect(await lookUp("other.test")).toBe("192.0.2.9");
    expect(await lookUp("gone.default.svc.cluster.local")).toBe("NXDOMAIN");
    expect(output).toEqual([]);

    const failing = await serve(corefile.replace("other.test\n", "other.test\nfallthrough\n"));
    expect(await failing.lookUp("unknown.test")).toBe("SERVFAIL");
    expect(failing.output).toHaveLength(1);
  });

  it("still rejects two added root blocks", async () => {
    expect((await serve(DEFAULT + ROOT_BLOCK + ROOT_BLOCK)).output.join()).toContain("it is already defined");
  });

  it("forwards other names to the upstream after an edit", async () => {
    const { lookUp } = await serve(EDITED, await startUpstream());
    expect(await lookUp("shop.test")).toBe("10.96.0.5");
    expect(await lookUp("other.test")).toBe("192.0.2.9");
  });

  it.each([
    ["a new cluster", DEFAULT],
    ["an earlier release", STORED_DEFAULT],
  ])("of %s forwards external names and addresses to the upstream", async (_origin, corefile) => {
    expect(isDefaultCorefile(corefile)).toBe(true);
    const { lookUp } = await serve(corefile, await startUpstream());
    expect(await lookUp("other.test")).toBe("192.0.2.9");
    expect(await lookUp("9.2.0.192.in-addr.arpa", "PTR")).toBe("other.test.");
  });

  it("fails other names as CoreDNS does once its comment is removed", async () => {
    const { lookUp } = await serve(DEFAULT.replace(/#.*/, ""), await startUpstream());
    expect(await lookUp("other.test")).toBe("SERVFAIL");
  });
});
