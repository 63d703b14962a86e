import { describe, expect, it } from "vitest";
import { apply, edited } from "./data/support.js";
import { NGINX, server, waitingFor } from "./network-support.js";
import { deployment, manifest, pod, problems, script, service, start, statefulSet } from "./support.js";

describe("an answer", () => {
  it.each([
    ["the first of them", "nslookup shop-0.shop"],
    ["the next of them", "nslookup shop-$(( ($(hostname | cut -d- -f2) + 1) % 3 )).shop"],
  ])("states once that the pods wait for the name of %s", async (_, lookup) => {
    const set = edited(statefulSet(NGINX, waitingFor(lookup, "busybox:1.28")), ({ spec }) =>
      Object.assign(spec, { replicas: 3, podManagementPolicy: "Parallel" }),
    );
    const cluster = await apply(await start({ dnsPort: 0 }), service({}, { clusterIP: "None" }), set);
    expect((await cluster.why("statefulset/shop")).text.match(/the wait is circular/g)).toHaveLength(1);
    expect(await problems(cluster, "within=0")).toHaveLength(1);
  });

  it("quotes a long start error once, with the path in the container", async () => {
    const mount = { name: "site", mountPath: "/etc/nginx/nginx.conf", subPath: "missing" };
    const web = deployment(
      { ...NGINX, volumeMounts: [mount] },
      { volumes: [{ name: "site", configMap: { name: "site" } }] },
    );
    const cluster = await apply(await start(), manifest("v1", "ConfigMap", "site"), web);
    expect((await cluster.why("deployment/shop")).text.match(/error mounting .*/g)).toEqual([
      'error mounting "…/volume-subpaths/site/main/0" to rootfs at "/etc/nginx/nginx.conf": …: not a directory',
    ]);
  });
});

describe("a container that runs again after several crashes", () => {
  it("is only a note once the cause has gone", async () => {
    const cluster = await apply(
      await start({ dnsPort: 0 }),
      pod("client", script("sleep 15; nc -z shop 80 && sleep 1d")),
    );
    await cluster.apply([service(), server()]);
    await cluster.time.advance(35_000);
    const { text, findings } = await cluster.why("pod/client");
    expect(
      findings?.map(({ code }) => code),
      text,
    ).toEqual(["Restarted"]);
  });

  it("is not said to keep restarting once it has outlasted its last run", async () => {
    const crashesTwice = script("echo >> /state/runs; [ $(wc -l < /state/runs) -gt 2 ] && sleep 1d");
    const container = { ...crashesTwice, volumeMounts: [{ name: "state", mountPath: "/state" }] };
    const cluster = await start();
    await cluster.apply(pod("shop", container, { volumes: [{ name: "state", emptyDir: {} }] }));
    await cluster.time.advance(16_000);
    expect((await cluster.why("pod/shop")).text).toContain("it has restarted 2 times, and has not yet run long enough");
  });
});
