import { describe, expect, it } from "vitest";
import { inEnglish } from "../../client/explanations/phrase.js";
import { formatFinding } from "../../diagnosis/findings/finding.js";
import { check, type Manifest, manifest, service, start } from "./support.js";

const NGINX = "nginx.ingress.kubernetes.io/";
const SNIPPET = { [`${NGINX}server-snippet`]: "gzip on;" };
const CANARY = { [`${NGINX}canary`]: "true" };

function ingress(
  name: string,
  { annotations = {}, host = "a.example", spec = {}, ...path }: Record<string, unknown> = {},
) {
  const backend = { service: { name: "shop", port: { number: 80 } } };
  const rules = [{ host, http: { paths: [{ path: "/", pathType: "Prefix", backend, ...path }] } }];
  return {
    ...manifest("networking.k8s.io/v1", "Ingress", name, {
      spec: { ingressClassName: "nginx", rules, ...Object(spec) },
    }),
    metadata: { name, annotations },
  };
}
const NO_CLASS = { ingressClassName: undefined };
const ingressClass = (controller: string) => ({
  ...manifest("networking.k8s.io/v1", "IngressClass", "nginx", { spec: { controller } }),
  metadata: { name: "nginx", annotations: { "ingressclass.kubernetes.io/is-default-class": "true" } },
});
const settings = (data: object) => ({
  ...manifest("v1", "ConfigMap", "controller", { data }),
  metadata: { name: "controller", labels: { "app.kubernetes.io/name": "ingress-nginx" } },
});

async function findingsFor(code: string, objects: Manifest[]) {
  const cluster = await start();
  for (const object of [service(), ...objects]) await cluster.apply(object);
  return (await check(cluster)).findings.filter((finding) => finding.code === code);
}

describe("RefusedIngress", () => {
  it.each<[string, Manifest[], string]>([
    ["a snippet", [ingress("b", { annotations: SNIPPET })], "server-snippet"],
    ["a pattern of type Prefix", [ingress("b", { path: "/v[0-9]" })], "path /v[0-9] has special characters"],
    ["a forbidden path", [ingress("b", { path: "/etc/nginx" })], "path /etc/nginx"],
    ["a path that is taken", [ingress("a"), ingress("b", { pathType: "Exact" })], "default/a"],
    [
      "a taken path without a host",
      [ingress("a", { host: "" }), ingress("b", { host: "" })],
      "the same host and path: /",
    ],
    [
      "the legacy class annotation",
      [ingress("b", { spec: NO_CLASS, annotations: { ...SNIPPET, "kubernetes.io/ingress.class": "nginx" } })],
      "server-snippet",
    ],
    [
      "an Ingress that is older than the default class",
      [ingress("b", { spec: NO_CLASS, annotations: SNIPPET }), ingressClass("k8s.io/ingress-nginx")],
      "server-snippet",
    ],
    [
      "a snippet that is allowed but too risky",
      [settings({ "allow-snippet-annotations": "true" }), ingress("b", { annotations: SNIPPET })],
      "annotations-risk-level",
    ],
  ])("warns about %s", async (_, objects, text) => {
    expect(await findingsFor("RefusedIngress", objects)).toMatchObject([
      { severity: "warning", object: { name: "b" }, message: expect.stringContaining(text) },
    ]);
  });

  it.each<[string, Manifest[]]>([
    ["dots and dashes", [ingress("a", { path: "/.well-known/a_b" })]],
    ["a pattern of type ImplementationSpecific", [ingress("a", { path: "/(.*)", pathType: "ImplementationSpecific" })]],
    ["other hosts and paths", [ingress("a"), ingress("b", { host: "b.example" }), ingress("c", { path: "/c" })]],
    [
      "a canary, older or newer",
      [ingress("a", { annotations: CANARY }), ingress("b"), ingress("c", { annotations: CANARY })],
    ],
    ["another class", [ingress("a", { annotations: SNIPPET, spec: { ingressClassName: "traefik" } }), ingress("b")]],
    ["no class", [ingress("a", { annotations: SNIPPET, spec: NO_CLASS })]],
    ["another controller's class nginx", [ingressClass("nginx.org/ingress-controller"), ingress("a", { path: "/a+" })]],
    [
      "what the controller's ConfigMap allows",
      [
        settings({
          "allow-snippet-annotations": "true",
          "annotations-risk-level": "Critical",
          "strict-validate-path-type": "false",
        }),
        ingress("a", { annotations: SNIPPET, path: "/a+" }),
      ],
    ],
  ])("accepts %s", async (_, objects) => {
    expect(await findingsFor("RefusedIngress", objects)).toEqual([]);
  });
});

describe("IgnoredAnnotation", () => {
  const annotations = { [`${NGINX}auth-type`]: "basic", [`${NGINX}use-regex`]: "true", "example.com/team": "a" };

  it("lists the annotations of ingress-nginx that have no effect, without a fix", async () => {
    const [note, ...others] = await findingsFor("IgnoredAnnotation", [ingress("a", { annotations })]);
    expect(others).toEqual([]);
    expect(formatFinding(note, inEnglish)).toEqual([
      "note: ingress/a: mockube ignores these annotations of ingress-nginx: auth-type [IgnoredAnnotation]",
      "  field: metadata.annotations",
    ]);
  });

  it("leaves other classes alone", async () => {
    const other = ingress("a", { annotations, spec: { ingressClassName: "alb" } });
    expect(await findingsFor("IgnoredAnnotation", [other])).toEqual([]);
  });
});
