/** Images that contain only a program that mockube does not have: no shell, no commands. */
import { executable, file, folder, nested } from "../files/layer.js";
import { unsimulatedStub } from "../kernel/unsimulated.js";
import { coredns } from "./coredns.js";
import type { Image, ImageCatalogue } from "./image.js";
import { simulated } from "./simulated.js";

const files = {
  etc: folder({
    group: file("root:x:0:\nnonroot:x:65532:\n"),
    passwd: file("root:x:0:0:root:/root:/sbin/nologin\nnonroot:x:65532:65532:nonroot:/home/nonroot:/sbin/nologin\n"),
  }),
};

const ETCD_TOOLS = nested(
  "bin",
  folder({ etcdctl: executable(unsimulatedStub), etcdutl: executable(unsimulatedStub) }),
).entries;

const bare = (name: string): Image => ({
  entrypoint: [`/${name}`],
  layer: folder({
    ...files,
    ...(name === "etcd" && ETCD_TOOLS),
    tmp: folder({}, { mode: 0o1777 }),
    [name]: executable(simulated),
  }),
  unsimulatedPrograms: new Set([name]),
  isUnknown: true,
});

const COMPONENTS = [
  "etcd",
  "kube-apiserver",
  "kube-controller-manager",
  "kube-proxy",
  "kube-scheduler",
  "metrics-server/metrics-server",
];

const withCoredns: Image = {
  entrypoint: ["/coredns"],
  layer: folder({ ...files, coredns: executable(coredns) }),
  servers: new Set(["coredns"]),
  settings: "/etc/coredns",
};

export const BARE: ImageCatalogue = {
  ...Object.fromEntries(COMPONENTS.map((path) => [path, () => bare(path.slice(path.lastIndexOf("/") + 1))])),
  "coredns/coredns": () => withCoredns,
};

/** `gcr.io/distroless/static-debian12` and similar images. */
export const DISTROLESS = bare("app");
