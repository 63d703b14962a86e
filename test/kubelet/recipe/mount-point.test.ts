import { describe, expect, it } from "vitest";
import { createContainers } from "../../../containers/runtime.js";
import { notMounted, validateMountpoints } from "../../../kubelet/inside/recipe/mount-point.js";
import { around, podWith } from "./around.js";

const images = createContainers({
  time: { now: () => 0, setTimeout() {}, clearTimeout() {} },
  state: "",
  ask: async () => new Uint8Array(),
  wake: async () => false,
});
const POD = "/var/lib/kubelet/pods/uid-0";
const [CONF, SITES] = ["/etc/nginx/nginx.conf", "/etc/nginx/conf.d"];
const said = (source: string, path: string): string =>
  `error mounting "${source}" to rootfs at "${path}": mount src=${source}, dst=${path}, dstFd=/proc/thread-self/fd/11, flags=MS_BIND|MS_REC: not a directory`;

describe("a volume in the place of something of another kind", () => {
  it("a place that cannot be made", () => {
    const pod = podWith(
      { volumeMounts: [{ name: "v", mountPath: "/a/b/" }] },
      { volumes: [{ name: "v", emptyDir: {} }] },
    );
    const told = notMounted(pod, pod.spec.containers[0], around(pod), "/a/b", "Read-only file system");
    const place = 'create mountpoint for /a/b mount: make mountpoint "/a/b": read-only file system';
    expect(told).toMatch(
      new RegExp(`error mounting "${POD}/volumes/kubernetes.io~empty-dir/v" to rootfs at "/a/b": ${place}$`),
    );
  });

  const config = { configMap: { name: "config" } };
  it.each<[string, object, object, string | undefined]>([
    ["a folder on a file", config, { mountPath: CONF }, said(`${POD}/volumes/kubernetes.io~configmap/v`, CONF)],
    [
      "a claim on a file",
      { persistentVolumeClaim: { claimName: "data" } },
      { mountPath: CONF },
      said(`${POD}/volumes/kubernetes.io~csi/v/mount`, CONF),
    ],
    ["a key on a file", config, { mountPath: CONF, subPath: "nginx.conf" }, undefined],
    [
      "a key that is not there on a file",
      config,
      { mountPath: CONF, subPath: "nginx.cnf" },
      said(`${POD}/volume-subpaths/v/c/0`, CONF),
    ],
    [
      "a key on a folder",
      config,
      { mountPath: `${SITES}/`, subPath: "nginx.conf" },
      said(`${POD}/volume-subpaths/v/c/0`, SITES),
    ],
    ["a folder on a folder", config, { mountPath: SITES }, undefined],
    ["a key where nothing is", config, { mountPath: `${SITES}/new`, subPath: "nginx.conf" }, undefined],
    ["a node's file on a folder", { hostPath: { path: "/x", type: "File" } }, { mountPath: SITES }, said("/x", SITES)],
    ["what a node may have on a file", { hostPath: { path: "/x" } }, { mountPath: CONF }, undefined],
    ["what a pod has written on a file", { emptyDir: {} }, { mountPath: CONF, subPath: "a" }, undefined],
  ])("%s", (_, volume, mount, expected) => {
    const pod = podWith({ volumeMounts: [{ name: "v", ...mount }] }, { volumes: [{ name: "v", ...volume }] });
    const world = around(pod);
    world.objects.set("ConfigMap/config", { metadata: {}, data: { "nginx.conf": "" } });
    const fault = validateMountpoints(pod, pod.spec.containers[0], world, images);
    expect(fault?.replace(/^.*during container init: /, "")).toBe(expected);
  });
});
