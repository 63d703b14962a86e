import { describe, expect, it } from "vitest";
import { createContainers } from "../../../containers/runtime.js";
import { mountPointErrorMessage, validateMountpoints } from "../../../kubelet/programs/launch-config/mount-point.js";
import { podEnv, podWith } from "./around.js";

const images = createContainers({
  clock: { now: () => 0, setTimeout() {}, clearTimeout() {} },
  stateFolder: "",
  ask: async () => new Uint8Array(),
  wake: async () => false,
});
const POD = "/var/lib/kubelet/pods/uid-0";
const [CONF, SITES] = ["/etc/nginx/nginx.conf", "/etc/nginx/conf.d"];
const mountError = (source: string, path: string): string =>
  `error mounting "${source}" to rootfs at "${path}": mount src=${source}, dst=${path}, dstFd=/proc/thread-self/fd/11, flags=MS_BIND|MS_REC: not a directory`;

describe("mount point validation", () => {
  it("reports a mount point that cannot be created", () => {
    const pod = podWith(
      { volumeMounts: [{ name: "v", mountPath: "/a/b/" }] },
      { volumes: [{ name: "v", emptyDir: {} }] },
    );
    const message = mountPointErrorMessage(pod, pod.spec.containers[0], podEnv(pod), "/a/b", "Read-only file system");
    const place = 'create mountpoint for /a/b mount: make mountpoint "/a/b": read-only file system';
    expect(message).toMatch(
      new RegExp(`error mounting "${POD}/volumes/kubernetes.io~empty-dir/v" to rootfs at "/a/b": ${place}$`),
    );
  });

  const config = { configMap: { name: "config" } };
  it.each<[string, object, object, string | undefined]>([
    [
      "rejects a directory mounted on a file",
      config,
      { mountPath: CONF },
      mountError(`${POD}/volumes/kubernetes.io~configmap/v`, CONF),
    ],
    [
      "rejects a PVC mounted on a file",
      { persistentVolumeClaim: { claimName: "data" } },
      { mountPath: CONF },
      mountError(`${POD}/volumes/kubernetes.io~csi/v/mount`, CONF),
    ],
    ["accepts a ConfigMap key mounted on a file", config, { mountPath: CONF, subPath: "nginx.conf" }, undefined],
    [
      "rejects a missing ConfigMap key mounted on a file",
      config,
      { mountPath: CONF, subPath: "nginx.cnf" },
      mountError(`${POD}/volume-subpaths/v/c/0`, CONF),
    ],
    [
      "rejects a ConfigMap key mounted on a directory",
      config,
      { mountPath: `${SITES}/`, subPath: "nginx.conf" },
      mountError(`${POD}/volume-subpaths/v/c/0`, SITES),
    ],
    ["accepts a directory mounted on a directory", config, { mountPath: SITES }, undefined],
    [
      "accepts a ConfigMap key mounted on a new path",
      config,
      { mountPath: `${SITES}/new`, subPath: "nginx.conf" },
      undefined,
    ],
    [
      "rejects a hostPath file mounted on a directory",
      { hostPath: { path: "/x", type: "File" } },
      { mountPath: SITES },
      mountError("/x", SITES),
    ],
    ["accepts an untyped hostPath mounted on a file", { hostPath: { path: "/x" } }, { mountPath: CONF }, undefined],
    ["accepts an emptyDir subPath mounted on a file", { emptyDir: {} }, { mountPath: CONF, subPath: "a" }, undefined],
  ])("%s", (_, volume, mount, expected) => {
    const pod = podWith({ volumeMounts: [{ name: "v", ...mount }] }, { volumes: [{ name: "v", ...volume }] });
    const environment = podEnv(pod);
    environment.objects.set("ConfigMap/config", { metadata: {}, data: { "nginx.conf": "" } });
    const fault = validateMountpoints(pod, pod.spec.containers[0], environment, images);
    expect(fault?.replace(/^.*during container init: /, "")).toBe(expected);
  });
});
