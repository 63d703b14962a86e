import { describe, expect, it } from "vitest";
import type { CorefileError } from "../../../dns/corefile/directive.js";
import { DIRECTIVE_DEFAULTS } from "../../../dns/plugins/kubernetes/options.js";
import { kubernetesOptions } from "../../../dns/plugins/kubernetes/setup.js";
import { buildPlugin, firstDirective, setupError } from "./support.js";

const read = (text: string) => kubernetesOptions(firstDirective(`. {\n${text}\n}`), ["block.org"]);
const withLines = (...lines: string[]): string => `kubernetes cluster.local {\n${lines.join("\n")}\n}`;

describe("DNS kubernetes directive", () => {
  it.each<[string, string, object]>([
    ["no zones as the block's zone", "kubernetes", { zones: ["block.org"] }],
    ["a zone name and a CIDR", "kubernetes Cluster.Local. 10.0.0.0/8", { zones: ["cluster.local", "10.in-addr.arpa"] }],
    ["pods insecure and ttl", withLines("pods insecure", "ttl 30"), { pods: "insecure", ttl: 30 }],
    ["pods verified", withLines("pods verified"), { pods: "verified" }],
    ["a repeated pods option", withLines("pods verified", "pods disabled"), { pods: "disabled" }],
    ["ttl 0", withLines("ttl 0"), { ttl: 0 }],
    ["endpoint_pod_names", withLines("endpoint_pod_names"), { usesEndpointPodNames: true }],
    [
      "repeated namespaces options",
      withLines("namespaces a b", "namespaces c"),
      { namespaces: new Set(["a", "b", "c"]) },
    ],
    ["noendpoints", withLines("noendpoints"), { noEndpoints: true }],
    ["ignore empty_service", withLines("ignore empty_service"), { ignoresEmptyServices: true }],
    ["ignore without a value", withLines("ignore"), {}],
    ["fallthrough without zones", withLines("fallthrough"), { fallthrough: [""] }],
    [
      "fallthrough with zones",
      withLines("fallthrough in-addr.arpa IP6.arpa."),
      { fallthrough: ["in-addr.arpa", "ip6.arpa"] },
    ],
    ["startup_timeout", withLines("startup_timeout 10s"), {}],
  ])("parses %s", (_title, text, expected) =>
    expect(read(text)).toEqual({ ...DIRECTIVE_DEFAULTS, zones: ["cluster.local"], ...expected }),
  );

  it("parses the labels and namespace_labels selectors", () => {
    const { labels, namespaceLabels } = read(withLines("labels app in (a, b),!legacy", "namespace_labels team=x"));
    const some: Record<string, string>[] = [{ app: "a" }, { app: "c" }, { app: "b", legacy: "" }, {}];
    expect(some.map((l) => labels?.(l))).toEqual([true, false, false, false]);
    expect([{ team: "x" }, { team: "y" }].map((l) => namespaceLabels?.(l))).toEqual([true, false]);
  });

  it.each([
    ["2: plugin/kubernetes: unknown property 'podz'", withLines("podz insecure")],
    ["2: plugin/kubernetes: Wrong argument count or unexpected line ending after 'pods'", withLines("pods")],
    ["2: plugin/kubernetes: Wrong argument count or unexpected line ending after 'b'", withLines("pods a b")],
    [
      "2: plugin/kubernetes: wrong value for pods: some,  must be one of: disabled, verified, insecure",
      withLines("pods some"),
    ],
    ["3: plugin/kubernetes: Wrong argument count or unexpected line ending after 'ttl'", withLines("", "ttl")],
    ['2: plugin/kubernetes: strconv.Atoi: parsing "x": invalid syntax', withLines("ttl x")],
    ["2: plugin/kubernetes: ttl must be in range [0, 3600]: 3601", withLines("ttl 3601")],
    ["2: plugin/kubernetes: ttl must be in range [0, 3600]: -1", withLines("ttl -1")],
    [
      "2: plugin/kubernetes: Wrong argument count or unexpected line ending after 'namespaces'",
      withLines("namespaces"),
    ],
    [
      "2: plugin/kubernetes: Wrong argument count or unexpected line ending after 'x'",
      withLines("endpoint_pod_names x"),
    ],
    ["2: plugin/kubernetes: Wrong argument count or unexpected line ending after 'x'", withLines("noendpoints x")],
    ["2: plugin/kubernetes: unable to parse ignore value: 'empty'", withLines("ignore empty")],
    [
      '2: plugin/kubernetes: failed to parse startup_timeout: x, time: invalid duration "x"',
      withLines("startup_timeout x"),
    ],
    [
      `2: plugin/kubernetes: unable to parse label selector value: 'a!=b': "!=" is not a valid label selector operator`,
      withLines("labels a!=b"),
    ],
    [
      `2: plugin/kubernetes: unable to parse label selector value: 'a>1': "gt" isn't supported in label selectors`,
      withLines("labels a>1"),
    ],
    [
      "1: plugin/kubernetes: namespaces and namespace_labels cannot both be set",
      withLines("namespaces a", "namespace_labels b"),
    ],
    [
      "2: plugin/kubernetes: property 'endpoint' is not supported: this server stands inside of its cluster",
      withLines("endpoint http://localhost:8080"),
    ],
    [
      "2: plugin/kubernetes: property 'kubeconfig' is not supported: this server stands inside of its cluster",
      withLines("kubeconfig a b"),
    ],
    [
      "2: plugin/kubernetes: property 'apiserver_qps' is not supported: this server stands inside of its cluster",
      withLines("apiserver_qps 5"),
    ],
    ["2: plugin/kubernetes: property 'multicluster' is not supported", withLines("multicluster clusterset.local")],
    ["2: plugin/kubernetes: property 'zonal' is not supported", withLines("zonal")],
    // as CoreDNS: the brace at the end of a line is an argument of it
    [
      "1: plugin/kubernetes: Wrong argument count or unexpected line ending after '}'",
      "kubernetes cluster.local { pods insecure }",
    ],
    ["1: plugin/kubernetes: non-reverse zone name must be used", "kubernetes 10.0.0.0/8 ip6.arpa"],
    ["2: plugin/kubernetes: this plugin can only be used once per Server Block", "kubernetes\nkubernetes"],
  ])("reports the error at line %s", async (message, text) => expect(await setupError(text)).toBe(message));

  it("reports a malformed label selector", () => {
    const fault = (): CorefileError => {
      try {
        read(withLines("namespace_labels a in"));
      } catch (error) {
        return error as CorefileError;
      }
      throw new Error("no error");
    };
    expect(fault().reason).toMatch(
      /^unable to parse namespace_label selector value: 'a in': couldn't parse the selector string "a in": /,
    );
  });

  it("watches pods only in the verified mode", async () => {
    const followed = async (lines: string, pods?: "verified" | "insecure"): Promise<number> => {
      let calls = 0;
      await buildPlugin(lines, { watchPods: () => calls++, podsMode: pods });
      return calls;
    };
    expect(await followed(withLines("pods verified"))).toBe(1);
    expect(await followed(withLines("pods insecure"))).toBe(0);
    // the command-line flag takes precedence
    expect(await followed(withLines("pods insecure"), "verified")).toBe(1);
    expect(await followed(withLines("pods verified"), "insecure")).toBe(0);
  });
});
