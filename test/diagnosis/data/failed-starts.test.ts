import { describe, expect, it } from "vitest";
import { claim, deployment, manifest, script, statefulSet } from "../support.js";
import { apply, dataFindings, remove, startWith, withMetadata } from "./support.js";

const DATA = "/var/lib/postgresql/data";
const mounting = (mountPath: string, subPath?: string) => ({ volumeMounts: [{ name: "data", mountPath, subPath }] });
const onClaim = (claimName: string) => ({ volumes: [{ name: "data", persistentVolumeClaim: { claimName } }] });
const password = (value: string) => manifest("v1", "Secret", "db", { stringData: { password: value } });
const postgres = (tag: string, mount: object, more: object = {}) => ({
  image: `postgres:${tag}`,
  env: [{ name: "POSTGRES_PASSWORD", valueFrom: { secretKeyRef: { name: "db", key: "password" } } }],
  ...mount,
  ...more,
});
const PROBE = { readinessProbe: { exec: { command: ["pg_isready", "-h", "127.0.0.1"] } } };
const FAILING = script("sleep 2; exit 1");
const WORKING = script("sleep 9999");

/** A StatefulSet does not replace a pod that is not ready. */
async function change(before: object, after: object, secrets = ["first-secret", "first-secret"]) {
  const cluster = await startWith([password(secrets[0]), statefulSet(before)], { environment: "gke" });
  await apply(cluster, password(secrets[1]), statefulSet(after));
  await remove(cluster, "pod/shop-0");
  return cluster;
}

describe("the repair of a program that never started", () => {
  it.each<[string, object, object]>([
    [
      "the mount of PostgreSQL 18",
      postgres("18", mounting(DATA)),
      postgres("18", mounting("/var/lib/postgresql", "pg")),
    ],
    ["a subPath that avoids lost+found", postgres("16", mounting(DATA)), postgres("16", mounting(DATA, "pg"))],
    ["the same with a probe", postgres("16", mounting(DATA), PROBE), postgres("16", mounting(DATA, "pg"), PROBE)],
    ["a script's subPath", FAILING, { ...WORKING, ...mounting("/data", "new") }],
    ["a misspelt command", { image: "busybox", command: ["/bin/slep"] }, { ...WORKING, ...mounting("/data", "new") }],
  ])("leaves nothing behind after %s", async (_, before, after) => {
    const cluster = await change(before, after);
    expect((await cluster.why("statefulset/shop")).text).toMatch(/ is ready/);
    expect(await dataFindings(cluster)).toBe("");
  });

  it("changes no password that a database has used", async () => {
    const secrets = ["first-secret", "second-secret"];
    expect(
      await dataFindings(await change(postgres("16", mounting(DATA)), postgres("16", mounting(DATA, "pg")), secrets)),
    ).toBe("");
  });

  it("strands nothing on the former claim", async () => {
    const app = (container: object, name: string) => deployment({ ...container, ...mounting("/data") }, onClaim(name));
    const cluster = await startWith([claim(), app(FAILING, "data")]);
    await apply(cluster, withMetadata(claim(), { name: "other" }), app(WORKING, "other"));
    expect(await dataFindings(cluster)).toBe("");
  });

  it("is not confused by the files of another subPath", async () => {
    const writer = { ...script("echo row > /data/rows; sleep 9999"), ...mounting("/data", "old") };
    const cluster = await change(writer, { ...FAILING, ...mounting("/data", "new") });
    expect(await dataFindings(cluster)).toMatch(/^warning HiddenData: the data in folder old /);
    await apply(cluster, statefulSet(writer));
    await remove(cluster, "pod/shop-0");
    expect(await dataFindings(cluster)).toBe("");
  });
});

it("hides nothing by giving a database the claim that it has never used", async () => {
  const redis = (mount: object) => ({ image: "redis:8", ...mount });
  const cluster = await change(redis(mounting("/mnt/redis")), redis(mounting("/data", "data")));
  expect(await dataFindings(cluster)).toBe("");
});

describe("a program that has failed after it started", () => {
  const HIDING = { ...WORKING, ...mounting("/data", "new") };

  it.each<[string, object]>([
    ["has written a file", { ...script("echo row > /data/rows; exit 1") }],
    ["has written a file to its subPath", { ...script("echo row > /data/rows; exit 1"), ...mounting("/data", "a/b") }],
    ["was ended by its probe", { ...WORKING, livenessProbe: { exec: { command: ["false"] }, periodSeconds: 1 } }],
    [
      "runs at its second attempt, although it is not ready",
      {
        ...script("[ -d /data/tried ] && exec sleep 9999; mkdir /data/tried; sleep 2; exit 1"),
        readinessProbe: { exec: { command: ["false"] } },
      },
    ],
  ])("still has data if it %s", async (_, before) => {
    expect(await dataFindings(await change(before, HIDING))).toMatch(/^warning HiddenData/);
  });

  it("still has the data of an earlier pod", async () => {
    const cluster = await change({}, FAILING);
    await apply(cluster, statefulSet(HIDING));
    await remove(cluster, "pod/shop-0");
    expect(await dataFindings(cluster)).toMatch(/^warning HiddenData/);
  });

  it("still has the data that the old major version wrote", async () => {
    const cluster = await change(postgres("17", mounting(DATA, "pg")), postgres("18", mounting(DATA, "pg")));
    await apply(cluster, statefulSet(postgres("18", mounting("/var/lib/postgresql", "new"))));
    await remove(cluster, "pod/shop-0");
    expect(await dataFindings(cluster)).toMatch(/^warning HiddenData/);
  });
});
