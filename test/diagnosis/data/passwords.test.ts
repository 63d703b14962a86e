import { describe, expect, it } from "vitest";
import { formatReport } from "../../../diagnosis/check/report.js";
import {
  claim,
  deployment,
  job,
  manifest,
  pod,
  script,
  secretVariable,
  service,
  start,
  statefulSet,
} from "../support.js";
import { apply, dataFindings, edited, Release, remove, startWith, withMetadata } from "./support.js";

const secret = (password: string, name = "login") => manifest("v1", "Secret", name, { stringData: { password } });
const FROM_VARIABLE = statefulSet(secretVariable("login", "password"));
const FROM_FILE = statefulSet(
  { volumeMounts: ["data", "login"].map((name) => ({ name, mountPath: `/${name}` })) },
  { volumes: [{ name: "login", secret: { secretName: "login" } }] },
);
const CHANGED = /^warning StaleSecret: Secret \w+ \(keys: password\) no longer .* claim data-shop-0 was initialized\n/;

describe("a regenerated password", () => {
  it("offers a fresh start if the claims are older than the StatefulSet and the Secret", async () => {
    const cluster = await startWith([secret("first"), FROM_VARIABLE]);
    await remove(cluster, "statefulset/shop", "secret/login");
    const { text } = await (await apply(cluster, secret("second"), FROM_VARIABLE)).why("statefulset/shop");
    expect(text).toMatch(/an earlier installation has left it.*with an empty volume.*help deleted-claim/s);
  });

  it("says that a new pod ends the ephemeral volume of the old one", async () => {
    const ephemeral = { volumeClaimTemplate: { spec: Reflect.get(claim(), "spec") } };
    const app = deployment(secretVariable("login", "password"), { volumes: [{ name: "cache", ephemeral }] });
    const cluster = await apply(await startWith([secret("first"), app]), secret("second"));
    const { findings = [] } = await cluster.why("deployment/shop");
    expect(findings.find(({ code }) => code === "StaleSecret")?.fix).toMatch(
      /^copy .* are erased with it: cache; then/,
    );
  });

  it.each([
    ["a variable", FROM_VARIABLE],
    ["a file", FROM_FILE],
    ["a database that is not simulated", statefulSet({ image: "postgres:16", ...secretVariable("login", "password") })],
  ])("in %s is reported once, until it is restored or the data is deleted", async (_, set) => {
    const cluster = await startWith([secret("first"), set], { containers: "opaque" });
    const replacePod = async (password: string, ...others: string[]) => {
      await remove(await apply(cluster, secret(password)), ...others, "pod/shop-0");
      return dataFindings(cluster);
    };
    expect((await dataFindings(await apply(cluster, secret("second")))).match(/StaleSecret:/g)).toHaveLength(1);
    expect(await replacePod("second")).toMatch(CHANGED);
    expect(await replacePod("first")).toBe("");
    expect(await replacePod("third", "pvc/data-shop-0")).not.toContain("StaleSecret");
  });

  it.each([
    ["bitnami/openldap:2.6", CHANGED],
    ["example/wiki:1", /^$/],
  ])("for LDAP counts only in a directory server: %s", async (image, expected) => {
    const env = [{ name: "LDAP_ADMIN_PASSWORD", valueFrom: { secretKeyRef: { name: "login", key: "password" } } }];
    const cluster = await startWith([secret("first"), statefulSet({ image, env })], { containers: "opaque" });
    await remove(await apply(cluster, secret("second")), "pod/shop-0");
    expect(await dataFindings(cluster)).toMatch(expected);
  });

  it.each([
    ["MAIL_PASSWORD", /^$/],
    ["EMAIL_HOST_PASSWORD", /^$/],
    ["KEYDB_PASSWORD", /^$/],
    ["STRIPE_SECRET_KEY", /^$/],
    ["MAIL_ADMIN_PASSWORD", CHANGED],
    ["PROXYSQL_PASSWORD", CHANGED],
  ])("does not count for an outside service: %s", async (name, expected) => {
    const env = [{ name, valueFrom: { secretKeyRef: { name: "login", key: "password" } } }];
    const cluster = await startWith([secret("first"), statefulSet({ env })]);
    await remove(await apply(cluster, secret("second")), "pod/shop-0");
    expect(await dataFindings(cluster)).toMatch(expected);
  });

  it.each([
    ["ENCRYPTION_KEY", "shop:5432", true, CHANGED],
    ["ENCRYPTION_KEY", "shop.default.svc", false, CHANGED],
    ["SECRET_KEY", "shop", true, /^note StaleSecret/],
    ["ENCRYPTION_KEY", "elsewhere", true, /^$/],
    ["DB_PASSWORD", "shop", true, /^$/],
  ])("is judged as %s of an app without a claim that calls %s", async (name, host, isServerFirst, expected) => {
    const env = [
      { name, valueFrom: { secretKeyRef: { name: "login", key: "password" } } },
      { name: "DB_HOST", value: host },
    ];
    const app = (version: string) =>
      edited(deployment({ env }), ({ spec }) => {
        spec.selector.matchLabels = { app: "web" };
        spec.template.metadata.labels = { app: "web", version };
      });
    const [first, second] = isServerFirst ? [statefulSet(), app("1")] : [app("1"), statefulSet()];
    const cluster = await apply(await startWith([secret("first"), service(), first]), second);
    expect(await dataFindings(await apply(cluster, secret("second"), app("2")))).toMatch(expected);
    expect(await dataFindings(await apply(cluster, secret("first"), app("3")))).toBe("");
  });

  it.each([
    ["example/scanner:1", "example/web:1", "note"],
    ["example/wiki:1", "example/web:1", "warning"],
    ["example/scanner:1", "example/scanner:1", "warning"],
  ])("in the whole environment of %s and %s is a %s", async (image, otherImage, severity) => {
    const login = (value: string) => manifest("v1", "Secret", "login", { stringData: { WIKI_PASSWORD: value } });
    const envFrom = [{ secretRef: { name: "login" } }];
    const other = pod("web", { image: otherImage, envFrom });
    const cluster = await startWith([login("first"), statefulSet({ image, envFrom }), other]);
    await remove(await apply(cluster, login("second")), "pod/shop-0");
    expect(await dataFindings(cluster)).toContain(
      `${severity} StaleSecret: Secret login (keys: WIKI_PASSWORD) no longer`,
    );
  });

  it("is one cause for all workloads that read it", async () => {
    const cluster = await startWith([secret("first"), FROM_VARIABLE, withMetadata(FROM_VARIABLE, { name: "wiki" })]);
    const countPrinted = async () =>
      formatReport(await cluster.check({ timeoutMs: 0 }), "").filter((line) => line.endsWith("[StaleSecret]")).length;
    await apply(cluster, secret("second"));
    expect(await countPrinted()).toBe(1);
    await remove(cluster, "pod/shop-0", "pod/wiki-0");
    expect(await countPrinted()).toBe(1);
  });

  it("points to no variable while the pod still has the old value", async () => {
    const cluster = await startWith([secret("first"), FROM_VARIABLE], { containers: "opaque" });
    expect(await dataFindings(await apply(cluster, secret("second")))).toMatch(/may keep the old one$/);
  });

  it("is followed into a renamed Secret", async () => {
    const cluster = await startWith([secret("first"), FROM_VARIABLE]);
    await apply(cluster, secret("second", "auth"), statefulSet(secretVariable("auth", "password")));
    expect(await dataFindings(cluster)).toMatch(CHANGED);
  });

  it("is reported if a new installation finds the old claim", async () => {
    const cluster = await start();
    const release = new Release(cluster);
    await release.upgrade(secret("first"), FROM_VARIABLE);
    await release.uninstall();
    await release.upgrade(secret("second"), FROM_VARIABLE);
    expect(await dataFindings(cluster)).toMatch(CHANGED);
  });

  it.each([
    ["post-install", CHANGED],
    ["post-install,post-upgrade", /^$/],
  ])("is judged for a hook of %s", async (events, expected) => {
    const cluster = await start();
    const release = new Release(cluster);
    await release.upgrade(secret("first"), statefulSet());
    const hook = job("setup", { ...script("true"), ...secretVariable("login", "password") });
    await remove(await apply(cluster, withMetadata(hook, { annotations: { "helm.sh/hook": events } })), "job/setup");
    await release.upgrade(secret("second"), statefulSet());
    expect(await dataFindings(cluster)).toMatch(expected);
  });

  it.each(["-----BEGIN CERTIFICATE-----\n", "admin:$2a$10$", "$argon2id$v=19$"])(
    "is not assumed for %j",
    async (prefix) => {
      const cluster = await startWith([secret(`${prefix}a`), FROM_VARIABLE]);
      expect(await dataFindings(await apply(cluster, secret(`${prefix}b`)))).toBe("");
      await remove(cluster, "pod/shop-0");
      expect(await dataFindings(cluster)).toBe("");
    },
  );
});
