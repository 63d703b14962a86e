import { execFile } from "node:child_process";
import { chmodSync, writeFileSync } from "node:fs";
import path from "node:path";
import { promisify } from "node:util";
import { describe, expect, it, onTestFinished } from "vitest";
import { buildOnce } from "../../cli/mockube.js";
import { countProcesses, DATA_MOUNT, DATA_VOLUME, ONCE, pod, script } from "../fixtures.js";
import { SERVING, SMALL } from "./fixtures.js";

const HOME = path.join(process.env.MOCKUBE_TEST_IMAGES ?? "", "nobody");
const READY = "kubectl wait --for=condition=Ready pod/app --timeout=90s >/dev/null";

/** Runs a script as the user for whom isolate.sh has prepared a store. Returns its output and its errors. */
async function asUser(text: string): Promise<string> {
  const { CONTAINERS_REGISTRIES_CONF, MOCKUBE_CODE_CACHE, KUBECTL_REMOTE_COMMAND_WEBSOCKETS, PATH } = process.env;
  chmodSync(path.dirname(buildOnce()), 0o755);
  const env = {
    ...{ HOME, CONTAINERS_REGISTRIES_CONF, MOCKUBE_CODE_CACHE, KUBECTL_REMOTE_COMMAND_WEBSOCKETS },
    PATH: `${buildOnce()}:${PATH}`,
    CONTAINERS_STORAGE_CONF: `${HOME}/storage.conf`,
    CONTAINERS_CONF: `${HOME}/containers.conf`,
    XDG_RUNTIME_DIR: `${HOME}/run`,
    TMPDIR: `${HOME}/tmp`,
    KUBECONFIG: `${HOME}/state/kubeconfig`,
  };
  const args = [
    "--reuid=nobody",
    "--regid=nogroup",
    "--clear-groups",
    "bash",
    "-c",
    `exec 2>&1; mkdir -p tmp; ${text}; true`,
  ];
  return (await promisify(execFile)("setpriv", args, { env, cwd: HOME })).stdout;
}

const save = (name: string, object: object): void => writeFileSync(path.join(HOME, name), JSON.stringify(object));

describe("real images for an unprivileged user", () => {
  it("keep their data through kill -9, leave nothing behind, and can be deleted", async () => {
    save("app.json", pod("app", { ...SERVING, ...DATA_MOUNT }, DATA_VOLUME));
    const up = "mockube up --detach --json --state state --port 0 --dns-port 0 --no-page --pace instant";
    const { pid } = JSON.parse(await asUser(`${up} --real-images small --from app.json`));
    expect(
      await asUser(
        `${READY}; kubectl exec app -- sh -c 'mkdir -m 700 /data/own; echo kept >/data/own/file'; mockube snapshot save a --state state`,
      ),
    ).toBe("a saved\n");

    expect(await asUser("mockube image load small:2 --state state")).toContain("must be in Podman's store");

    process.kill(pid, "SIGKILL");
    await expect.poll(() => countProcesses("httpd -p 80")).toBe(0);
    await expect.poll(() => asUser("ls -A tmp state | grep mockube-; podman unshare podman image mount")).toBe("");
    expect(await asUser(up)).toContain("Start mockube with --real-images 'small'");
    expect(await asUser(`${up} --real-images small >/dev/null; ${READY}; kubectl exec app -- cat /data/own/file`)).toBe(
      "kept\n",
    );
    expect(await asUser("mockube down --state state --delete --yes >/dev/null; test -e state || echo gone")).toBe(
      "gone\n",
    );
  });

  it("do not start on a volume that a plain copy of the state folder has left empty", async () => {
    const spec = { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1Gi" } } };
    const claim = { apiVersion: "v1", kind: "PersistentVolumeClaim", metadata: { name: "data" }, spec };
    const volumes = [{ name: "data", persistentVolumeClaim: { claimName: "data" } }];
    const app = pod("app", { ...SERVING, ...DATA_MOUNT }, { volumes, terminationGracePeriodSeconds: 0 });
    save("app.json", { apiVersion: "v1", kind: "List", items: [claim, app] });
    const up = "mockube up --detach --state state --port 0 --dns-port 0 --no-page --pace instant --real-images small";
    const discard = "mockube down --state state --delete --yes >/dev/null";
    onTestFinished(async () => void (await asUser(`${discard}; podman unshare rm -rf original`)));
    const write = "kubectl exec app -- sh -c 'mkdir -m 700 /data/own; echo kept >/data/own/file'";
    await asUser(`${up} --environment kind --from app.json; ${READY}; ${write}; mockube down --state state`);
    expect(await asUser("mv state original; cp -a original state")).toContain("Permission denied");

    const [, accept = ""] = /have lost their files.*run `([^`]+)`/s.exec(await asUser(up)) ?? [];
    await expect.poll(() => asUser("mockube why pod/app")).toContain("but has none now");
    const restart = `mockube down --state state >/dev/null 2>&1; ${up} >/dev/null 2>&1; ${READY}`;
    expect(await asUser(`${accept}; ${restart}; kubectl exec app -- ls /data`)).toBe("own\n");

    const copy = `podman unshare cp -a original state; ${up} >/dev/null 2>&1; ${READY}`;
    expect(await asUser(`${discard}; ${copy}; kubectl exec app -- cat /data/own/file`)).toBe("kept\n");
  });

  it("can be privileged, which changes only their node's settings", async () => {
    const tune = {
      ...{ name: "tune", ...SMALL, securityContext: { privileged: true, runAsUser: 0 } },
      ...script(
        "sysctl -qw vm.max_map_count=262145 net.ipv4.ip_local_port_range='1024 65000'; grep CapBnd /proc/self/status; ! sysctl -w kernel.panic=0",
      ),
    };
    save("app.json", pod("app", SERVING, { initContainers: [tune] }));
    const steps = `${READY}; kubectl logs app -c tune | sort; kubectl exec app -- cat /proc/sys/vm/max_map_count; mockube why pod/app`;
    expect(await asUser(`mockube exec --real-images small --from app.json -- sh -c '${steps}'`)).toMatch(
      /^CapBnd:\s+0+a80425fb\nsysctl: error.*\n262145\n.*privileged, but gains nothing/s,
    );
  });

  it("are waited for by down and SIGTERM, and named if they must be killed", async () => {
    const endless = script(
      "trap 'touch /data/signalled' USR1; touch /tmp/up; while :; do sleep 999 & wait || true; done",
    );
    const readinessProbe = { exec: { command: ["ls", "/tmp/up"] }, periodSeconds: 1, timeoutSeconds: 30 };
    const spec = { ...DATA_VOLUME, terminationGracePeriodSeconds: 999 };
    save("app.json", pod("app", { ...SMALL, ...DATA_MOUNT, ...endless, readinessProbe }, spec));
    const up = "mockube up --state state --port 0 --dns-port 0 --no-page --pace instant --real-images small";
    expect(
      await asUser(
        `${up} -d --shutdown-seconds 3 --from app.json >/dev/null; ${READY}; mockube down --state state; echo $?`,
      ),
    ).toMatch(/waiting up to 3 s .*default\/app\n.*default\/app was killed.*--shutdown-seconds.*stopped\n1\n$/s);

    const until = (condition: string) => `until ${condition}; do sleep 0.1; done`;
    const steps = [
      `${up} --shutdown-seconds 90 >log 2>&1 & ${until("grep -qs 'is ready' log")}; ${READY}; kill $!`,
      until("grep -q 'waiting up to 90 s' log"),
      // Signals in quick succession count as one.
      "kubectl get pod app -o name; sleep 0.6; kill $!; wait; tail -1 log; mockube down --state state --delete -y",
    ];
    expect(await asUser(steps.join("; "))).toMatch(/^pod\/app\n.*default\/app was killed.*within two seconds/);
  });

  it("save their data when the terminal is closed", async () => {
    const saving = script("trap 'sleep 3; touch /data/saved; exit' USR1; httpd -p 80; sleep 999 & wait");
    save("app.json", pod("app", { ...SERVING, ...DATA_MOUNT, ...saving }, DATA_VOLUME));
    const up = "mockube up --state state --port 0 --dns-port 0 --no-page --real-images small,hangup --from app.json";
    await asUser(
      `SHELL=/bin/sh script -qfc 'exec ${up}' screen >/dev/null 2>&1 & until grep -qs 'is ready' screen; do sleep 0.1; done; ${READY}; kill -9 $!`,
    );
    await expect.poll(() => countProcesses("small,hangup")).toBe(0);
    expect(await asUser("ls state/pods/*/volumes/data; mockube down --state state --delete -y")).toMatch(/^saved\n/);
  });

  it("stop gracefully if both of mockube's processes get SIGTERM, however late the first passes it on", async () => {
    const saving = script("trap 'sleep 4; touch /data/saved; exit' USR1; httpd -p 80; sleep 999 & wait");
    save("app.json", pod("app", { ...SERVING, ...DATA_MOUNT, ...saving }, DATA_VOLUME));
    const steps = `mockube up --json --state state --port 0 --dns-port 0 --no-page --real-images small --from app.json >both 2>&1 &
      until grep -qs '"pid"' both; do sleep 0.1; done; ${READY}
      kill $(grep -oP '"pid": *\\K\\d+' both); until grep -q 'waiting up to' both; do sleep 0.1; done
      sleep 0.6; kill $!; wait $!; echo $?; ls state/pods/*/volumes/data; mockube down --state state --delete -y`;
    expect(await asUser(steps)).toMatch(/^0\nsaved\n/);
  });

  it("leave the user's IDs to exec's command and to local programs, and name an ID beyond the range", async () => {
    save("config.json", { realImages: ["small"], run: [{ image: "app", command: ["id", "-u"], network: "pod" }] });
    save("local.json", pod("local", {}, ONCE));
    save("beyond.json", pod("beyond", SERVING, { securityContext: { runAsUser: 1_000_000 } }));
    const steps = `id -u; { kubectl create -f local.json -f beyond.json; kubectl wait --timeout=90s pod/local --for=jsonpath={..terminated.reason}
      kubectl wait --timeout=90s pod/beyond --for=jsonpath={..waiting.message}; } >/dev/null; kubectl logs local; kubectl get pod beyond -o jsonpath={..waiting.message}; exit 9`;
    expect(await asUser(`mockube exec --config <(cat config.json) -- sh -c '${steps}'; echo " $?"`)).toBe(
      "65534\n65534\nuser ID 1000000 is beyond your range in /etc/subuid 9\n",
    );
  });

  it.each([
    { event: "SIGTERM", end: "kill $!; wait" },
    { event: "kill -9", end: "kill -9 $!" },
    { event: "the end of the parent", end: "exit" },
  ])("stop after $event", async ({ end }) => {
    const up = "mockube up --memory --port 0 --dns-port 0 --no-page --end-with-parent --real-images ending";
    expect(await asUser(`rm -f out; mkfifo out; exec 3<>out; ${up} --json >&3 2>&3 & head -1 out; ${end}`)).toContain(
      "running",
    );
    await expect.poll(() => countProcesses("--real-images ending")).toBe(0);
  });

  it("make the library name the command to use", async () => {
    const library = path.join(buildOnce(), "../dist/cluster/index.js");
    writeFileSync(
      path.join(HOME, "start.mjs"),
      `import { startCluster } from "${library}"; await (await startCluster({ realImages: ["small"] })).stop()`,
    );
    const [, command] = /Run: (podman unshare node .*)/.exec(await asUser("node start.mjs")) ?? [];
    expect(await asUser(`${command} && echo works`)).toBe("works\n");
  });
});

describe("the advice to run a real image", () => {
  it("leads from a placeholder's log and page, and from a saved cluster's refusal, to the image", async () => {
    save("plain.json", pod("app", { ...SMALL, command: ["unsimulated-server"] }));
    save("real.json", pod("app", SERVING));
    const use = (name: string): string => `KUBECONFIG=$(mockube kubeconfig --path --name ${name}) || exit; ${READY}`;
    const output = await asUser(
      `mockube up -d --name saved --environment kind --pace instant --from plain.json >/dev/null; ${use("saved")}
      kubectl logs app; kubectl get --raw /api/v1/namespaces/default/pods/app:80/proxy/
      mockube down --name saved; mockube up -d --name saved --real-images small; mockube down --name saved --delete --yes`,
    );
    const [inLog, onPage, inRefusal] = [/`(mockube up .*)`/, /start mockube with (.*) \(/, /new cluster: (.*)/].map(
      (pattern) => pattern.exec(output)?.[1],
    );
    expect(`mockube up ${onPage}`, output).toBe(inLog);
    for (const [name, command] of Object.entries({ "real-small": inLog, kind: inRefusal })) {
      const result = await asUser(`${command} -d --from real.json; ${use(name)}`);
      try {
        await expect.poll(() => countProcesses("httpd -p 80"), { message: result }).toBeGreaterThan(0);
      } finally {
        await asUser(`mockube down --name ${name} --delete --yes`);
      }
      await expect.poll(() => countProcesses("httpd -p 80")).toBe(0);
    }
  });

  it("keeps the real images, and adds the placeholders and the database that a real driver needs", async () => {
    // The user's store has only what the registry has, so each part of the app is the small image.
    const names = ["example.com/back:1", "example.com/worker:1", "docker.io/library/postgres:15"];
    await asUser(`podman pull -q docker.io/library/small:1 && podman tag docker.io/library/small:1 ${names.join(" ")}`);
    const items = [
      pod("app", { ...SMALL, readinessProbe: { exec: { command: ["false"] } } }),
      ...["back", "worker"].map((name) => pod(name, { image: `example.com/${name}:1` })),
      pod("db", { image: "postgres:15", env: [{ name: "POSTGRES_PASSWORD", value: "example" }] }),
      pod("cache", { image: "redis" }),
    ];
    save("parts.json", { apiVersion: "v1", kind: "List", items });
    const started = "kubectl wait --for=jsonpath={.status.phase}=Running pod --all --timeout=90s >/dev/null";
    const steps = `kubectl apply -f parts.json 2>&1 | grep ^Warning | tail -1; ${started}
      kubectl logs back; kubectl get --raw /api/v1/namespaces/default/pods/worker:80/proxy/
      mockube why pod/worker; mockube why pod/app`;
    const output = await asUser(
      `mockube exec --environment local --pace instant --real-images small -- sh -c '${steps}'`,
    );
    const flags =
      "--name real-back --environment local --real-images small,example.com/back,example.com/worker,postgres";
    const advised = output.match(/--name \S+ --environment \S+ --real-images [^\s`]+/g);
    expect(advised, output).toEqual(Array(5).fill(flags));

    const result = await asUser(
      `mockube up ${advised?.[0]} -d --pace instant --from parts.json; KUBECONFIG=$(mockube kubeconfig --path --name real-back); ${started}`,
    );
    try {
      for (const name of ["app", "back", "worker", "db"])
        await expect
          .poll(() => asUser(`KUBECONFIG=$(mockube kubeconfig --path --name real-back) kubectl logs ${name}`), {
            message: result,
          })
          .toBe("entered\n");
    } finally {
      await asUser(
        `mockube down --name real-back --delete --yes; podman untag docker.io/library/small:1 ${names.join(" ")}`,
      );
    }
  });
});
