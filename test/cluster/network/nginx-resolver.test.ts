import { describe, expect, it } from "vitest";
import { pod, problems, start } from "../../diagnosis/support.js";

function nginxWith(name: string, resolver: string) {
  const script = `echo 'resolver ${resolver};' > /etc/nginx/conf.d/dns.conf; exec nginx -g 'daemon off;'`;
  return pod(name, { image: "nginx", command: ["sh", "-c", script] }, { restartPolicy: "Never" });
}

const WORKING = nginxWith("working", "kube-dns.kube-system.svc.cluster.local.:53 10.96.0.10 dns.example.com valid=5s");

describe("nginx's resolver", () => {
  it("keeps nginx from starting only if it names a missing Service", async () => {
    const cluster = await start({ dnsPort: 0 });
    await cluster.apply([WORKING, nginxWith("broken", "coredns.kube-system.svc.cluster.local")]);
    await cluster.time.advance(60_000);
    expect(await problems(cluster)).toMatchObject([
      { object: { name: "broken" }, message: expect.stringContaining("the lookup of coredns.kube-system") },
    ]);
    expect(await cluster.logs("pod/broken")).toContain(
      'host not found in resolver "coredns.kube-system.svc.cluster.local" in /etc/nginx/conf.d/dns.conf:1',
    );
  });

  it.each([{ environment: "none", dnsPort: 0 }, { dnsPort: false }] as const)(
    "may name the kube-dns that %j leaves out",
    async (options) => {
      const cluster = await start(options);
      await cluster.apply([WORKING, nginxWith("broken", "kube-dns.kube-system.svc.other.local")]);
      await cluster.time.advance(60_000);
      expect((await cluster.get("pod/working")).status?.phase).toBe("Running");
      expect((await cluster.get("pod/broken")).status?.phase).toBe("Failed");
    },
  );

  it("may not name a kube-dns that the user has deleted", async () => {
    const cluster = await start({ dnsPort: 0 });
    await cluster.delete("service/kube-dns", { namespace: "kube-system" });
    await cluster.apply(WORKING);
    await cluster.time.advance(60_000);
    expect(await cluster.logs("pod/working")).toContain("host not found in resolver");
  });
});
