import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { describe, expect, it, onTestFinished } from "vitest";
import type { Mount } from "../../containers/contract/index.js";
import { type ContainerSettings, cluster } from "./containers.js";

type Settings = ContainerSettings & { readonly hasVolume?: boolean };

const FILES = [
  { path: "a", content: "a=1\n", mode: 0o644 },
  { path: "broken.sh", content: "tool\nif true; then\n", mode: 0o644 },
];
const CONFIG: Mount = { path: "/conf", source: { kind: "files", files: () => FILES } };
const READ_ONLY = { isRootReadOnly: true };
const USER = { uid: 1001, hasVolume: true };
const NO_CAPABILITIES = { capabilities: { drop: ["ALL"] }, hasVolume: true };
const NGINX = { image: "docker.io/library/nginx:1.27" };

/** Runs a script to its end, by default in an unknown image. `failure` is the reported message of an overridden error. */
async function run(script: string, { hasVolume, ...settings }: Settings = {}) {
  const state = mkdtempSync(join(tmpdir(), "certain-"));
  onTestFinished(() => rmSync(state, { recursive: true, force: true }));
  const data: Mount = { path: "/data", source: { kind: "folder", folder: join(state, "volumes", "data") } };
  let failure: string | undefined;
  const { container } = cluster(state).start({
    image: "example.com/shop:2",
    command: ["sh", "-c", script],
    mounts: hasVolume ? [CONFIG, data] : [CONFIG],
    isExpectedToExit: true,
    onSkipped: (_, message) => {
      failure ??= message;
    },
    ...settings,
  });
  return { hasFailed: (await container.exited) !== 0, failure };
}

describe("a failure that the spec or the script's text causes", () => {
  it.each<[string, Settings?]>([
    ["tool\nif true; then"],
    ["tool || true\nif true; then", { isExpectedToExit: false }],
    ["tool; bash /conf/broken.sh"],
    ["tool; . /conf/broken.sh"],
    ["set -e; tool; echo b >> /conf/a; tool", USER],
    ["set -e; tool; echo b >> /conf/a; exec tool", { isExpectedToExit: false }],
    ["tool; chmod +x /conf/a"],
    ["tool; rm /conf/a"],
    ["tool; mv /conf/a /tmp"],
    ["tool; touch /conf/a"],
    ["set -e; trap 'rm -f /tmp/x; exit 1' EXIT; tool; rm /conf/a"],
    ["die() { echo no; exit 1; }; tool; rm /conf/a || die"],
    ["cp /conf/a /opt/shop/a", READ_ONLY],
    ["sed -i s/a/b/ /opt/shop/a", READ_ONLY],
    ["chmod +x /opt/shop/run", READ_ONLY],
    ["tool; mkdir -p /tmp/a/b", READ_ONLY],
    ["echo $DEBUG > /tmp/a", { ...READ_ONLY, hasVolume: true }],
    ["chown -R 999 /data", USER],
    ["chown -R app:app /data", USER],
    ["set -u; echo $GOPATH", { image: "docker.io/library/debian:12" }],
    ["set -u; echo $GOPATH", { image: "docker.io/library/busybox:1.37" }],
    ["set -u; echo $typo", NGINX],
    ["set -u; echo $BACKEND_ULR", NGINX],
    ["set -u; echo $POSTGRES_PASWORD", { image: "docker.io/library/postgres:17" }],
    ["set -u; echo $REDIS_PASSWORD", { image: "docker.io/library/redis:7" }],
    ["mkdir $TYPO", NGINX],
    ["tool; chown -R 1001:1001 /data", USER],
    ["tool; chmod 700 /data", USER],
    ["chown 999 /data", { ...NO_CAPABILITIES, uid: 0 }],
    ["chgrp 999 /data", { ...NO_CAPABILITIES, ...NGINX }],
    ["cat /etc/ssl/shop/tls.crt", NGINX],
    ["cat /etc/ssl/certs/tls.crt", NGINX],
    ["cat /etc/ssl/certs/MyApp.crt", NGINX],
    ["cat /etc/ssl/certs/ca-shop.pem", NGINX],
    ["cat /etc/pki/tls/private/shop.key", NGINX],
  ])("stands: %j with %j", async (script, settings) => {
    expect(await run(script, settings)).toEqual({ hasFailed: true, failure: undefined });
  });

  it.each<[string, string, Settings?]>([
    ["set -u; tool $DB_URL", "DB_URL: parameter not set"],
    ["set -u; echo $GOPATH", "GOPATH", { image: "docker.io/library/golang:1.23" }],
    ["set -u; echo $NJS_VERSION", "NJS_VERSION", NGINX],
    ["set -eu; exec $JAVA_HOME/bin/java", "JAVA_HOME", { image: "docker.io/library/eclipse-temurin:21" }],
    ["tool; if true; then sed -i s/a/b/ /conf/a; fi", "sed: couldn't open temporary file /conf/sedXXXXXX: Read-only"],
    ["set -u; tool; echo $typo", "typo: parameter not set"],
    ["set -u; rm /conf/a || echo kept; tool $DB_URL", "DB_URL"],
    [`tool; : \${TOKEN:?is required}`, "TOKEN: is required"],
    ["v=$(tool)\nif true; then", "syntax error"],
    ["tool; if [ ! -f /tmp/done ]; then touch /conf/b; fi", "Read-only file system"],
    ["cp /conf/a /opt/shop/a", "/opt/shop/a", { ...READ_ONLY, hasVolume: true }],
    ["chown 999 /data", "Operation not permitted", NO_CAPABILITIES],
    ["chmod 700 /data", "Operation not permitted", { ...USER, isForeign: () => true }],
  ])("is overridden and reported if the real container may avoid it: %j", async (script, message, settings) => {
    expect(await run(script, settings)).toEqual({ hasFailed: false, failure: expect.stringContaining(message) });
  });
});

describe("a script that may well work in the real container", () => {
  it.each<[string, Settings?]>([
    ["tool\nlist=(a b)"],
    ["bash -uc '. /opt/shop/env.sh; echo $SHOP_HOME'"],
    ['eval "if $(cat /opt/shop/condition); then :; fi"'],
    ["chmod +x /conf/a; tool | grep ok"],
    ["rm /conf/a || true; cat /opt/shop/a"],
    ["mkdir -p /opt/shop/logs", READ_ONLY],
    ["cp /conf/a a", READ_ONLY],
    ["dir=$SHOP_HOME/etc; cp /conf/a $dir/a; exit $?", READ_ONLY],
    [`cp /conf/a \${SHOP_DATA:-/opt}/a`, READ_ONLY],
    ["touch ~/.history", READ_ONLY],
    ["tool; dir=$(cat /data/location); touch $dir/a", { ...READ_ONLY, ...USER }],
    ["touch /data/a; chown 1001:1001 /data/a", USER],
    ["chown 1001 /opt", USER],
    ["chown app /opt /opt/shop", USER],
    ["touch /data/a; chown app:app /data/a", USER],
    ["chown -R app:app /data", { hasVolume: true }],
    ["touch /data/a; chown 999 /data/a", NO_CAPABILITIES],
    ["chown 999 /data", { ...NGINX, hasVolume: true, capabilities: { drop: ["ALL"], add: ["CHOWN"] } }],
    ["cp /conf/a /etc/ssl/private/tls.key", NGINX],
    ["cat /etc/ssl/certs/ca-certificates.crt", NGINX],
    ["cat /etc/ssl/certs/ISRG_Root_X1.pem", NGINX],
    ["cat /etc/pki/tls/certs/ca-bundle.crt", NGINX],
    ["openssl req -out /etc/ssl/tls.crt; cat /etc/ssl/tls.crt", NGINX],
  ])("succeeds without a warning: %j with %j", async (script, settings) => {
    expect(await run(script, settings)).toEqual({ hasFailed: false, failure: undefined });
  });
});

describe("syntax that the real shell may accept", () => {
  it("fails an array under `sh` only in an image whose shell is known", async () => {
    const script = "parts=(1 2); echo done";
    expect((await run(script)).hasFailed).toBe(false);
    expect((await run(script, { image: "docker.io/library/debian:12" })).hasFailed).toBe(true);
  });

  it("does not take unsimulated syntax for a syntax error", async () => {
    const command = ["bash", "-c", "a[1 + 1]=x"];
    expect(await run("", { command, image: "docker.io/library/debian:12" })).toEqual({ hasFailed: false });
  });
});
