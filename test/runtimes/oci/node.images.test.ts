import { readFileSync } from "node:fs";
import { describe, expect, it, onTestFinished } from "vitest";
import { container, DATA_VOLUME, exitOf, ONCE, pod, script, startPod, statusOf } from "../fixtures.js";
import { SERVING, SMALL, shell, startWithImages } from "./fixtures.js";

const AS_ROOT = { ...SMALL, securityContext: { runAsUser: 0 } };
const IDLE = { ...SMALL, command: ["sleep", "9999"] };

describe("a real pod", () => {
  it("shares /dev/shm and the files of /etc, also in a fork", async () => {
    const cluster = await startWithImages();
    const initContainers = [
      { name: "real", ...AS_ROOT, ...script("echo a >/dev/shm/a; echo '# real' | tee -a /etc/resolv.conf /etc/hosts") },
      { name: "simulated", image: "busybox", ...script("echo '# simulated' >>/etc/resolv.conf") },
    ];
    const containers = [container(SERVING), { name: "later", image: "busybox", command: ["sleep", "9999"] }];
    await startPod(cluster, "app", {}, { initContainers, containers });
    const text =
      "stat -fc %T /dev/shm; ls /dev/shm; grep -h '^# [rs]' /etc/resolv.conf /etc/hosts; grep -c app /etc/hosts";
    expect(await shell(cluster, "app", text)).toBe("tmpfs\na\n# real\n# simulated\n1\n");
    const fork = await cluster.fork();
    await fork.wait("pod/app", "ready");
    expect(await shell(fork, "app", text)).toBe("tmpfs\na\n# real\n# simulated\n1\n");
    await cluster.stop();
    expect(readFileSync("/proc/self/mountinfo", "utf8")).not.toMatch(/pod-\w+\/shm/);
  });

  it("gets a note for more than 64 MiB in /dev/shm, unless a volume is mounted there", async () => {
    const cluster = await startWithImages();
    const volumes = [{ name: "shm", emptyDir: {} }];
    const fill = (name: string, mebibytes: number) => ({
      name,
      ...SMALL,
      ...script(`dd if=/dev/zero of=/dev/shm/${name} bs=1M count=${mebibytes}`),
    });
    const initContainers = [fill("small", 60), fill("large", 5)];
    const containers = [container({ ...IDLE, volumeMounts: [{ name: "shm", mountPath: "/dev/shm" }] })];
    await startPod(cluster, "app", {}, { initContainers, containers, volumes });
    const { findings = [] } = await cluster.why("pod/app");
    expect(findings.filter(({ code }) => code === "Assumed").map(({ message }) => message)).toEqual([
      expect.stringContaining("/dev/shm of container large has held more than 64 MiB"),
    ]);
  });

  it("has the input, groups and modes of a node, whatever the umask", async () => {
    const umask = process.umask(0o077);
    onTestFinished(() => void process.umask(umask));
    const notices: string[] = [];
    const cluster = await startWithImages({ onNotice: (notice) => notices.push(notice) });
    const items = [{ path: "in/name", fieldRef: { fieldPath: "metadata.name" } }];
    const volumes = [
      ...DATA_VOLUME.volumes,
      { name: "info", downwardAPI: { items } },
      { name: "node", hostPath: { path: "/srv/a/b", type: "DirectoryOrCreate" } },
    ];
    const volumeMounts = [
      { name: "info", mountPath: "/v/a/info" },
      { name: "info", mountPath: "/v/absent", subPath: "absent" },
      { name: "data", mountPath: "/v/a/info/x/y" },
      { name: "data", mountPath: "/v/sub", subPath: "p/q" },
      { name: "node", mountPath: "/v/node" },
    ];
    const resources = { limits: { memory: "1Gi" } };
    await startPod(cluster, "app", { ...SERVING, volumeMounts, resources, workingDir: "/srv" }, { volumes });
    expect(await shell(cluster, "app", "umask; find /v /var /etc /seeded ! -perm -004")).toBe("0022\n");
    expect(await shell(cluster, "app", "readlink /proc/1/fd/0; readlink /proc/self/fd/0 >/dev/stdout")).toBe(
      "/dev/null\n/dev/null\n",
    );
    expect(await shell(cluster, "app", "cat /proc/sys/net/ipv4/ping_group_range")).toBe("0\t2147483647\n");
    expect((await statusOf(cluster, "app"))?.user).toEqual({
      linux: { uid: 1001, gid: 1002, supplementalGroups: [1002, 1003] },
    });
    await startPod(cluster, "second", { ...SERVING, resources });
    expect(notices).toEqual([expect.stringContaining("--enforce-limits")]);
  });

  it("mounts images read-only, and names what is missing", async () => {
    const cluster = await startWithImages();
    const mounting = (reference: string, subPath?: string) =>
      [
        { ...IDLE, ...AS_ROOT, volumeMounts: [{ name: "files", mountPath: "/files/", subPath }] },
        { ...ONCE, volumes: [{ name: "files", image: { reference } }] },
      ] as const;
    await cluster.apply([pod("image", ...mounting("absent:1")), pod("folder", ...mounting("small:1", "none"))]);
    await startPod(cluster, "app", ...mounting("small:1", "srv"));
    expect(await shell(cluster, "app", "cat /files/index.html; touch /files/a")).toMatch(/^hello\n.*Read-only/);
    expect((await exitOf(cluster, "folder"))?.message).toContain("subPath none of volume files is not in small:1");
    await expect.poll(async () => (await statusOf(cluster, "image"))?.state?.waiting?.message).toContain("absent:1");
  });

  // Real privileged containers are tested without root, in commands.images.test.ts.
  it("sees the kernel settings that a simulated container has raised on its node", async () => {
    const cluster = await startWithImages();
    const tuning = script("sysctl -w vm.max_map_count=262145 fs.file-max=1e+06");
    await cluster.apply(pod("tune", { image: "busybox", securityContext: { privileged: true }, ...tuning }, ONCE));
    await exitOf(cluster, "tune");
    const fork = await cluster.fork();
    await startPod(fork, "app", SERVING);
    expect(await shell(fork, "app", "cat /proc/sys/vm/max_map_count")).toBe("262145\n");
    const real = readFileSync("/proc/sys/vm/max_map_count", "utf8").trim();
    expect((await fork.why("pod/app")).text).toMatch(new RegExp(`was set to 262145.*machine has\\s+${real}`, "s"));
    expect((await fork.check()).findings).toContainEqual(
      expect.objectContaining({
        severity: "warning",
        message: expect.stringContaining("1e+06, which a real node refuses"),
      }),
    );
  });
});

describe("hostNetwork", () => {
  const ON_NODE = { hostNetwork: true, dnsPolicy: "ClusterFirstWithHostNet" };
  const ON_8080 = {
    ...SMALL,
    command: ["httpd", "-fp", "8080"],
    readinessProbe: { ...SERVING.readinessProbe, httpGet: { host: "127.0.0.1", port: 8080 } },
  };

  it("is shared by the pods of a node, with its node ports and host ports", async () => {
    const cluster = await startWithImages();
    const node = await startPod(cluster, "server", ON_8080, { hostNetwork: true });
    await startPod(cluster, "client", IDLE, ON_NODE);
    await startPod(cluster, "app", { ...SERVING, ports: [{ containerPort: 80, hostPort: 81, hostIP: "127.0.0.1" }] });
    const spec = { type: "NodePort", selector: { app: "app" }, ports: [{ port: 80, nodePort: 30080 }] };
    await cluster.apply({ apiVersion: "v1", kind: "Service", metadata: { name: "app" }, spec });
    await cluster.settle();

    const targets = ["127.0.0.1:8080", "app", `${node}:30080`, "127.0.0.1:30080", "127.0.0.1:81"];
    const fetchAll = `for to in ${targets.join(" ")}; do wget -qO- $to; done`;
    expect(await shell(cluster, "client", fetchAll)).toBe("hello\n".repeat(targets.length));
    expect(await shell(cluster, "client", `wget -qO- ${node}:81; ls /sys/class/net`)).toMatch(/refused\neth0\nlo\n$/);
    expect(await shell(cluster, "app", `wget -qO- ${node}:8080`)).toBe("hello\n");

    for (const [name, image] of Object.entries({ real: SMALL.image, simulated: "busybox" })) {
      await cluster.apply(pod(name, { ...ON_8080, image }, { ...ON_NODE, ...ONCE }));
      await exitOf(cluster, name);
      expect(await cluster.logs(`pod/${name}`)).toMatch(/Address (already )?in use/);
    }
    await cluster.apply(pod("deaf", { ...SERVING, ...IDLE }, ON_NODE));
    await expect.poll(async () => (await cluster.why("pod/deaf")).text).toContain("node-0 listens on 8080");
    await cluster.delete("pod/app");
    await cluster.settle();
    expect(await shell(cluster, "client", `wget -qO- ${node}:30080`)).toContain("refused");
  });

  it("is separate in a fork, and comes back after a power-off", async () => {
    const cluster = await startWithImages();
    await startPod(cluster, "server", ON_8080, ON_NODE);
    const fork = await cluster.fork();
    await fork.wait("pod/server", "ready");
    await (await fork.fault({ powerOff: "pod/server" })).end();
    await expect.poll(() => statusOf(fork, "server")).toMatchObject({ ready: true, restartCount: 1 });
    expect(await statusOf(cluster, "server")).toMatchObject({ ready: true, restartCount: 0 });
  });
});
