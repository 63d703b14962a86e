import { execFile } from "node:child_process";
import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { setImmediate } from "node:timers/promises";
import { promisify } from "node:util";
import { describe, expect, it, onTestFinished } from "vitest";
import type { Cluster } from "../../../cluster/index.js";
import { container, DATA_MOUNT, DATA_VOLUME, exitOf, ONCE, pod, script, startPod, statusOf } from "../fixtures.js";
import { podman, SERVING, SMALL, shell, startWithImages } from "./fixtures.js";

const waitingOf = async (cluster: Cluster, name: string) =>
  JSON.stringify((await statusOf(cluster, name))?.state?.waiting) ?? "";
const eventsOf = async (cluster: Cluster, name: string) =>
  (await cluster.events(`pod/${name}`)).map(({ message }) => message).join("\n");
const onHost = async (cluster: Cluster, text: string) =>
  (
    await promisify(execFile)("bash", ["-c", `exec 2>&1; ${text}; true`], {
      env: { ...process.env, KUBECONFIG: cluster.kubeconfigFile },
    })
  ).stdout;

describe("a real image", () => {
  it("is pulled once, and must match its digest and policy", async () => {
    podman("rmi", "docker.io/library/small:1");
    const cluster = await startWithImages({ realImages: ["*"] });
    await startPod(cluster, "first", SERVING);
    expect(await eventsOf(cluster, "first")).toMatch(/Pulling image.*Successfully pulled/s);
    const { imageID = "" } = (await statusOf(cluster, "first")) ?? {};
    expect(imageID).toContain(podman("image", "inspect", "--format={{.Digest}}", "docker.io/library/small:1"));

    podman("tag", "docker.io/library/small:1", "localhost/built:2");
    await cluster.apply([
      pod("never", { image: "small:2", imagePullPolicy: "Never" }),
      pod("absent", { image: "small:2" }),
      pod("other", { image: `small:1@sha256:${"1".repeat(64)}` }),
    ]);
    await startPod(cluster, "pinned", { ...SERVING, image: imageID });
    await startPod(cluster, "built", { ...SERVING, image: "built:2", imagePullPolicy: "Always" });
    await expect.poll(() => waitingOf(cluster, "never")).toContain("ErrImageNeverPull");
    for (const name of ["absent", "other"])
      await expect.poll(() => waitingOf(cluster, name)).toMatch(/ImagePull.*manifest unknown/);
    await cluster.patch("pod/absent", { spec: { containers: [container(SMALL)] } }, { type: "strategic" });
    await expect.poll(() => statusOf(cluster, "absent")).toMatchObject({ ready: true });
  });

  it("runs with the image's settings, and with nothing of the host", async () => {
    const cluster = await startWithImages();
    await startPod(cluster, "app", { ...SERVING, resources: { limits: { memory: "1Gi" } } });
    expect(await cluster.logs("pod/app")).toBe("entered\n");
    expect(
      await shell(
        cluster,
        "app",
        "echo $(id -u; id -G; pwd; hostname; cat /proc/1/comm /seeded/file) $HOME $FROM_IMAGE $VITEST; ls /usr",
      ),
    ).toBe("1001 1002 1003 /srv app sh seed /var/app yes\nls: /usr: No such file or directory\n");
    expect((await cluster.why("pod/app")).text).toMatch(/runs its real image.*ignores its resources.limits/s);
    await cluster.patch("pod/app", { metadata: { finalizers: ["example.com/keep"] } });
    await cluster.delete("pod/app", { wait: false });
    expect(await exitOf(cluster, "app")).toMatchObject({ exitCode: 5 });
  });

  it("obeys its security context", async () => {
    const cluster = await startWithImages();
    const securityContext = { runAsUser: 0, readOnlyRootFilesystem: true, capabilities: { drop: ["CHOWN"] } };
    const text = "! touch /tmp/a; touch /seeded/a; ! chown 7 /seeded/a; echo why >/dev/termination-log; exit 3";
    await cluster.apply(pod("app", { ...SMALL, securityContext, ...script(text) }, ONCE));
    expect(await exitOf(cluster, "app")).toMatchObject({ exitCode: 3, message: "why\n" });
    expect(await cluster.logs("pod/app")).toMatch(/^touch.*Read-only file system\nchown.*Operation not permitted\n$/);
  });

  it("names what keeps it from starting", async () => {
    const cluster = await startWithImages();
    await cluster.apply([
      pod("privileged", { ...SMALL, securityContext: { privileged: true } }, { hostPID: true }),
      pod("named", { ...SMALL, securityContext: { runAsNonRoot: true } }),
      pod("missing", { ...SMALL, command: ["absent"] }, ONCE),
    ]);
    await expect.poll(() => waitingOf(cluster, "privileged")).toContain("does not support hostPID");
    await expect.poll(() => waitingOf(cluster, "named")).toContain("non-numeric user (app)");
    expect(await exitOf(cluster, "missing")).toMatchObject({
      reason: "StartError",
      message: expect.stringContaining('"absent": executable file not found'),
    });
    expect(await cluster.logs("pod/missing")).toBe("");
  });

  it("gets no advice that suits only simulated pulls", async () => {
    const cluster = await startWithImages();
    await cluster.apply([
      pod("never", { image: "small:2", imagePullPolicy: "Never" }),
      pod("absent", { image: "small:2" }, { imagePullSecrets: [{ name: "login" }] }),
    ]);
    for (const [name, evidence] of [
      ["never", "Podman's store does not have"],
      ["absent", "manifest unknown"],
    ]) {
      await expect.poll(() => waitingOf(cluster, name)).toContain("Pull");
      const { text } = await cluster.why(`pod/${name}`);
      expect(text).toContain(evidence);
      expect(text).not.toMatch(/load the image|correct the image|for pulling it/);
    }
  });

  it("reports a registry's rate limit to each pod while Podman tries again, and then its last answer", async () => {
    let isLimited = true;
    const registry = createServer(({ url }, response) => {
      if (url === "/v2/") return response.end("{}");
      const [status, code] = isLimited ? [429, "TOOMANYREQUESTS"] : [404, "MANIFEST_UNKNOWN"];
      response.writeHead(status, { "content-type": "application/json" });
      response.end(JSON.stringify({ errors: [{ code, message: "ask the registry's owner" }] }));
    }).listen(0, "127.0.0.1");
    onTestFinished(() => void registry.close());
    await once(registry, "listening");
    const host = `127.0.0.1:${(registry.address() as AddressInfo).port}`;
    const cluster = await startWithImages({ realImages: ["*"] });
    for (const name of ["first", "joining"]) {
      await cluster.apply(pod(name, { image: `${host}/shop:1` }));
      await expect.poll(() => eventsOf(cluster, name)).toContain(`${host} answered 429 Too Many Requests`);
      expect((await cluster.why(`pod/${name}`)).text).toMatch(/waits for Podman to pull.*429 Too Many Requests/s);
    }
    isLimited = false;
    await expect.poll(() => waitingOf(cluster, "first")).toMatch(/ImagePull.*ask the registry's owner/);
    expect(await waitingOf(cluster, "first")).not.toContain("level=");
  });

  it("gets the fix for a script that is not executable", async () => {
    const cluster = await startWithImages();
    await cluster.apply({
      apiVersion: "v1",
      kind: "ConfigMap",
      metadata: { name: "script" },
      data: { run: "#!/bin/sh" },
    });
    const volumes = [{ name: "script", configMap: { name: "script" } }];
    const volumeMounts = [{ name: "script", mountPath: "/script" }];
    await cluster.apply(pod("app", { ...SMALL, command: ["/script/run"], volumeMounts }, { ...ONCE, volumes }));
    await exitOf(cluster, "app");
    expect((await cluster.why("pod/app")).text).toContain("defaultMode: 0755");
  });

  it("is mounted again after it was removed from the store", async () => {
    const cluster = await startWithImages();
    const succeeding = { ...SMALL, command: ["true"] };
    await cluster.apply(pod("before", succeeding, ONCE));
    await exitOf(cluster, "before");
    podman("rmi", "--force", podman("image", "inspect", "--format={{.Id}}", "docker.io/library/small:1"));
    await cluster.apply(["first", "second"].map((name) => pod(name, succeeding, ONCE)));
    for (const name of ["first", "second"]) expect(await exitOf(cluster, name)).toMatchObject({ exitCode: 0 });
    await cluster.stop();
    expect(podman("image", "mount")).toBe("");
  });

  it("gives way to a module and to a mapping", async () => {
    const cluster = await startWithImages({
      realImages: ["*"],
      programs: { module: () => 7 },
      run: [{ image: "mapped", command: ["sh", "-c", "exit 7"] }],
    });
    for (const image of ["module", "mapped"]) {
      await cluster.apply(pod(image, { image }, ONCE));
      expect(await exitOf(cluster, image)).toMatchObject({ exitCode: 7 });
    }
  });
});

describe("a command in a real container", () => {
  it("decides probes and hooks, and ends at its timeout", async () => {
    const cluster = await startWithImages();
    const readinessProbe = {
      exec: script("test -e /tmp/hooked; test -e /tmp/fast || exec sleep 777"),
      periodSeconds: 1,
    };
    await cluster.apply(
      pod("app", { ...SMALL, readinessProbe, lifecycle: { postStart: { exec: script("touch /tmp/hooked") } } }),
    );
    await expect.poll(() => eventsOf(cluster, "app")).toContain("timed out after 1s");
    await shell(cluster, "app", "touch /tmp/fast");
    await cluster.wait("pod/app", "ready");
    expect(await shell(cluster, "app", "ps | grep -c 'slee[p] 777'")).toBe("0\n");
  });

  it("serves kubectl exec, cp and attach", async () => {
    const cluster = await startWithImages();
    await startPod(cluster, "app", SERVING);
    expect(await onHost(cluster, "head -c 5000000 /dev/zero | kubectl exec -i app -- cat | wc -c")).toBe("5000000\n");
    expect(await onHost(cluster, "kubectl exec app -- sh -c 'exit 4'")).toContain("exit code 4");
    expect(await onHost(cluster, "kubectl exec app -- absent")).toMatch(/OCI runtime exec failed.*not found in \$PATH/);
    expect(
      await onHost(
        cluster,
        "kubectl cp /etc/passwd app:/tmp/copy; kubectl exec app -- cat /tmp/copy | cmp - /etc/passwd",
      ),
    ).toBe("");
    const inTerminal = (command: string) => `script -qec "stty rows 30 cols 99; ${command}" /dev/null`;
    const untilResized = "until stty size | grep 99; do :; done; tty";
    expect(await onHost(cluster, inTerminal(`kubectl exec -it app -- sh -c '${untilResized}'`))).toMatch(
      /30 99\r\n\/dev\/pts\/0\r\n/,
    );
    const draw = "kubectl exec -it app -- sh -c 'echo A; stty raw; echo B; echo C' | od -An -c";
    expect(await onHost(cluster, inTerminal(draw))).toMatch(/A +\\r +\\n +B +\\n +C/);

    await startPod(cluster, "shell", { ...SMALL, stdin: true, tty: true, ...script(`${untilResized}; exit 6`) }, ONCE);
    expect(await onHost(cluster, inTerminal("kubectl attach -it shell"))).toContain("/dev/pts/0");
    expect(await exitOf(cluster, "shell")).toMatchObject({ exitCode: 6 });
  });
});

describe("a pod with real containers", () => {
  it("reaches open ports, and gets no handshake from closed or denied ones", async () => {
    const cluster = await startWithImages();
    const ports = [
      { name: "open", port: 8080, targetPort: 80 },
      { name: "closed", port: 80, targetPort: 81 },
    ];
    await cluster.apply({
      apiVersion: "v1",
      kind: "Service",
      metadata: { name: "web" },
      spec: { selector: { app: "web" }, ports },
    });
    const [web] = await Promise.all(["web", "client"].map((name) => startPod(cluster, name, SERVING)));
    await expect.poll(() => shell(cluster, "client", "wget -qO- web:8080")).toBe("hello\n");
    for (const target of ["web 80", `${web} 8080`])
      expect(await shell(cluster, "client", `nc ${target}`)).toContain("Connection refused");
    expect(await shell(cluster, "client", "nc 169.254.1.1 5000")).toContain("No route to host");
    await cluster.apply({
      apiVersion: "networking.k8s.io/v1",
      kind: "NetworkPolicy",
      metadata: { name: "closed" },
      spec: { podSelector: {} },
    });
    expect(await shell(cluster, "client", `nc -w 1 ${web} 80`)).toContain("timed out");
  });

  it("shares its network, memory and processes, and ends each container's daemons", async () => {
    const cluster = await startWithImages();
    const daemon = "sleep 888 & echo shared >/dev/shm/note; until [ -e /dev/shm/stop ]; do sleep 0.1; done";
    const containers = [
      container(SERVING),
      container({ name: "side", ...SMALL, ...script(daemon) }),
      { name: "cache", image: "redis" },
    ];
    await startPod(cluster, "app", {}, { ...ONCE, containers, shareProcessNamespace: true });
    expect(await shell(cluster, "app", "wget -qO- 'http://[::1]'", "side")).toBe("hello\n");
    await expect
      .poll(() => shell(cluster, "app", "printf 'PING\\r\\nQUIT\\r\\n' | nc 127.0.0.1 6379", "main"))
      .toContain("PONG");
    const countDaemons = "ps -o args | grep -c '^sleep 888'";
    expect(await shell(cluster, "app", `cat /dev/shm/note; ${countDaemons}; touch /dev/shm/stop`, "main")).toBe(
      "shared\n1\n",
    );
    await expect.poll(() => shell(cluster, "app", countDaemons, "main")).toBe("0\n");
  });

  it("shows a debugger no file of the host through process 1", async () => {
    const cluster = await startWithImages();
    const securityContext = { runAsUser: 0, capabilities: { add: ["SYS_PTRACE"] } };
    await startPod(cluster, "app", { ...SERVING, securityContext }, { shareProcessNamespace: true });
    for (const folder of ["root", "root/..", "cwd"])
      expect(await shell(cluster, "app", `ls /proc/1/${folder}/; ls /proc/1/${folder}/empty`)).toBe("empty\n");
  });

  it("is not ready because a placeholder beside it answers", async () => {
    const cluster = await startWithImages();
    const containers = [
      container({ ...SMALL, readinessProbe: { tcpSocket: { port: 81 }, periodSeconds: 1 } }),
      container({ name: "unknown" }),
    ];
    await cluster.apply(pod("app", {}, { containers }));
    await expect.poll(() => eventsOf(cluster, "app")).toContain("connection refused");
  });

  it("has volumes with real owners, also for simulated containers and in copies", async () => {
    const cluster = await startWithImages();
    await cluster.apply({ apiVersion: "v1", kind: "Secret", metadata: { name: "key" }, stringData: { key: "1" } });
    const volumes = [...DATA_VOLUME.volumes, { name: "key", secret: { secretName: "key", defaultMode: 0o400 } }];
    const initContainers = [
      {
        name: "init",
        image: "busybox",
        ...DATA_MOUNT,
        ...script("cd /data; mkdir -m 700 locked; chown 7:8 locked; ln -s /etc link"),
      },
    ];
    const volumeMounts = [...DATA_MOUNT.volumeMounts, { name: "key", mountPath: "/key" }];
    await startPod(
      cluster,
      "app",
      { ...SERVING, volumeMounts },
      { volumes, initContainers, securityContext: { fsGroup: 2000 } },
    );
    expect(await shell(cluster, "app", "echo origin >/data/own; touch /tmp/layer /data/locked/a /key/a")).toMatch(
      /Permission denied.*Read-only/s,
    );

    const [fork, snapshot] = await Promise.all([cluster.fork(), cluster.snapshot()]);
    await fork.wait("pod/app", "ready");
    await shell(fork, "app", "echo fork >/data/own");
    expect(await shell(cluster, "app", "cat /data/own; rm /data/own")).toBe("origin\n");
    await cluster.restore(snapshot);
    for (const copy of [fork, cluster]) {
      await copy.wait("pod/app", "ready");
      expect(
        await shell(copy, "app", "ls /tmp; stat -c %u:%g /data/locked; stat -Lc '%u:%g %a' /data /data/own /key/key"),
      ).toBe("7:8\n0:2000 2777\n1001:2000 644\n0:2000 440\n");
    }
  });

  it("is never said to wait for a startup probe that it lacks", async () => {
    const cluster = await startWithImages();
    await cluster.apply(pod("app", SERVING));
    while (!(await statusOf(cluster, "app"))?.started) {
      expect((await cluster.why("pod/app")).text).not.toContain("startup probe");
      await setImmediate();
    }
  });

  it("leaves the mount of another program", async () => {
    const cluster = await startWithImages();
    await startPod(cluster, "app", SERVING);
    const folder = podman("image", "mount", "docker.io/library/small:1");
    await cluster.stop();
    expect(podman("image", "mount")).toContain(folder);
    podman("image", "unmount", "docker.io/library/small:1");
    expect(podman("image", "mount")).toBe("");
  });
});
