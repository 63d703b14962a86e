import { describe, expect, it } from "vitest";
import { judgeClusterNames } from "../../../dns/corefile/cluster-names.js";
import { clusterZonesBlock, defaultCorefile, forwardBlock } from "../../../dns/corefile/default.js";
import { parseCorefile } from "../../../dns/corefile/parse.js";

const DOMAIN = "cluster.local";
const root = (...lines: string[]) => `. {\n${lines.join("\n")}\n}\n`;

describe("the cluster's names in a Corefile", () => {
  it.each([
    ["served", defaultCorefile(DOMAIN)],
    ["served", clusterZonesBlock(DOMAIN) + forwardBlock("127.0.0.1")],
    ["served", `${root("log", "kubernetes cluster.local", "cache 30")}example.com {\nhosts\n}`],
    ["served", "cluster.local {\nkubernetes\n}"],
    ["not-served", defaultCorefile("corp.local")],
    ["not-served", root("errors")],
    ["not-served", "example.com {\nkubernetes cluster.local\n}"],
    ["customized", root("rewrite name web.default.svc.cluster.local gone.example", "kubernetes cluster.local")],
    ["customized", root("kubernetes cluster.local {", "namespaces shop", "}")],
    ["customized", `${root("kubernetes cluster.local")}default.svc.cluster.local {\nerrors\n}`],
  ])("are %s in %j", (expected, text) => expect(judgeClusterNames(parseCorefile(text), DOMAIN)).toBe(expected));
});
