import { afterEach, describe, expect, it, vi } from "vitest";
import { type ClusterOptions, manualClock, startCluster } from "../../../cluster/index.js";
import { validateClusterOptions, validateOptionsStrictly } from "../../../cluster/options/validate.js";

const warnings = vi.spyOn(process, "emitWarning").mockImplementation(() => {});
afterEach(() => void warnings.mockClear());
const told = (): string[] => warnings.mock.calls.map(([text]) => String(text));

describe("options of startCluster", () => {
  it.each<[object, string]>([
    [{ thread: true }, 'startCluster has no option "thread". It has state, fsync, '],
    [{ dns: { colour: "blue" } }, 'startCluster has no option "dns.colour". It has corefile, pods, '],
    [{ pace: "" }, 'pace must be "instant", "brisk" or "real", not ""'],
    [{ clock: false }, 'clock must be "real", "manual", "skipping" or a clock, not false'],
    [{ controllers: "yes" }, 'controllers must be true, false or a list of controllers, not "yes"'],
    [{ seed: "mine" }, 'seed must be a number, not "mine"'],
    [
      { admission: { enable: ["AlwaysPullImages"] } },
      "admission.enable: mockube has no plugin AlwaysPullImages, so it does nothing",
    ],
  ])("%j gets a warning: programs of released versions run with it", (options, text) => {
    validateClusterOptions(options);
    expect(told()).toEqual([expect.stringContaining(text)]);
  });
  it.each<[object, string]>([
    [{ clok: "manual" }, 'startCluster has no option "clok". Did you mean "clock"?'],
    [{ clock: "fast" }, 'clock must be "real", "manual", "skipping" or a clock, not "fast"'],
    [{ pace: "fast" }, 'pace must be "instant", "brisk" or "real", not "fast"'],
    [{ authorization: "ABAC" }, 'authorization must be "RBAC" or "AlwaysAllow", not "ABAC"'],
    [{ nodes: -1 }, "nodes must be a whole number up to 50000, not -1"],
    [{ nodes: 1e9 }, "nodes must be a whole number up to 50000, not 1000000000"],
    [{ controllers: "false" }, 'controllers must be true, false or a list of controllers, not "false"'],
    [{ dns: { pods: "all" } }, 'dns.pods must be "insecure", "verified" or "disabled", not "all"'],
    [
      { dns: { upstreams: "10.0.0.1" } },
      'startCluster has no option "dns.upstreams". It has corefile, pods, upstream, print, extra, grpc. Did you mean "upstream"?',
    ],
    [
      { "admission.enable": ["PodSecurity"] },
      'startCluster has no option "admission.enable". Write { admission: { enable: … } }.',
    ],
    [
      { admission: { enable: "PodSecurity" } },
      'admission.enable must be a list of kube-apiserver\'s admission plugins, not "PodSecurity"',
    ],
    [
      { admission: { disable: ["PodSecurty"] } },
      'admission.disable must be a list of kube-apiserver\'s admission plugins, not ["PodSecurty"]. Did you mean "PodSecurity"?',
    ],
    [
      { audit: { onEvnt() {} } },
      'startCluster has no option "audit.onEvnt". It has onEvent, lines, policy. Did you mean "onEvent"?',
    ],
    [
      { tokens: new Map([["secret", "jane"]]) },
      'tokens must be a Map from tokens to users: new Map([["secret", { name: "jane", groups: [] }]]), not {}',
    ],
  ])("%j is an error: nobody got what they wanted", async (options, text) => {
    await expect(startCluster(options as ClusterOptions)).rejects.toThrow(new TypeError(text));
  });
  it.each<[object, string]>([
    [{ environment: "EKS" }, 'environment must be "eks", "gke", "aks", "kind", "minikube", "k3s" or "none", not "EKS"'],
    [{ clock: {} }, 'clock must be "real", "manual", "skipping" or a clock, not {}'],
    [{ port: 70_000 }, "port must be a port from 0 to 65535, not 70000"],
    [{ state: null }, "state must be a folder path, not null"],
    [{ images: "all" }, 'images must be "known" or "any", not "all"'],
    [{ from: ["a"] }, 'from must be a file or folder path, not ["a"]'],
    [
      { requests: { kep: 5 } },
      'startCluster has no option "requests.kep". It has keep, objects, controllers, calls. Did you mean "keep"?',
    ],
    [{ onProgress: "x" }, 'onProgress must be a function, not "x"'],
  ])("%j is an error: it never worked", async (options, text) => {
    await expect(startCluster(options as ClusterOptions)).rejects.toThrow(new TypeError(text));
    expect(told()).toEqual([]);
  });
  it("nothing is said of good ones", () => {
    const good = {
      clock: manualClock(0),
      nodes: "2",
      port: undefined,
      host: null,
      dnsPort: false,
      log: console,
      dns: { extra: { verified: 0 } },
      controllers: ["gc"],
    };
    expect(validateClusterOptions({ seed: 1, requests: false })).toEqual({ seed: 1, requests: false });
    validateClusterOptions(good as unknown as ClusterOptions);
    validateOptionsStrictly("clusterPerTest", good);
    expect(told()).toEqual([]);
  });
  it("what meant nothing still does", async () => {
    const options = {
      kubeconfig: "",
      controllers: 0,
      host: "",
      clock: "",
      nodes: 0,
      dnsPort: false,
      environment: "none",
    };
    const cluster = await startCluster(options as unknown as ClusterOptions);
    expect([cluster.context, cluster.time, new URL(cluster.url).hostname]).toEqual([undefined, undefined, "127.0.0.1"]);
    await cluster.stop();
    expect(told()).toHaveLength(4);
  });
  it("newer calls take no wrong ones", () => {
    expect(() => validateOptionsStrictly("clusterPerTest", { clock: "skiping" })).toThrow(
      'clock must be "real", "manual", "skipping" or a clock, not "skiping"',
    );
    expect(() => validateOptionsStrictly("startClusterInThread", { log: console }, ["log"])).toThrow(
      /^startClusterInThread has no option "log"/,
    );
  });
});
