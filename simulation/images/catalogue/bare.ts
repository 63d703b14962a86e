/** Images without a shell or standard commands. Each has one main program, which mockube usually does not simulate. */

import { executable, file, folder, nested } from "../../files/layer.js";
import type { Program } from "../../kernel/program.js";
import { unsimulatedStub } from "../../kernel/stubs.js";
import { trapStopSignals } from "../../lib/process/signals.js";
import { unsimulatedProgram } from "../base/missing-programs.js";
import type { Image, ImageCatalogue } from "../image.js";
import { coredns } from "./coredns.js";

const ACCOUNT_FILES = {
  etc: folder({
    group: file("root:x:0:\nnonroot:x:65532:\n"),
    passwd: file("root:x:0:0:root:/root:/sbin/nologin\nnonroot:x:65532:65532:nonroot:/home/nonroot:/sbin/nologin\n"),
  }),
};

const ETCD_TOOLS = nested(
  "bin",
  folder({ etcdctl: executable(unsimulatedStub), etcdutl: executable(unsimulatedStub) }),
).entries;

const createBareImage = (name: string): Image => ({
  entrypoint: [`/${name}`],
  layer: folder({
    ...ACCOUNT_FILES,
    ...(name === "etcd" && ETCD_TOOLS),
    tmp: folder({}, { mode: 0o1777 }),
    [name]: executable(unsimulatedProgram),
  }),
  unsimulatedPrograms: new Set([name]),
  isUnknown: true,
});

const COMPONENTS = [
  "etcd",
  "kube-apiserver",
  "kube-controller-manager",
  "kube-scheduler",
  "metrics-server/metrics-server",
];

const COREDNS_IMAGE: Image = {
  entrypoint: ["/coredns"],
  hasBindCapability: true,
  layer: folder({ ...ACCOUNT_FILES, coredns: executable(coredns) }),
};

const KUBE_PROXY = "/usr/local/bin/kube-proxy";
/**
 * Whether the command runs kube-proxy without flags. Such a container can stay idle, because Service routing is built
 * into every simulated node.
 */
const isDefaultProxy = (command: readonly string[]): boolean => command.length === 1 && command[0] === KUBE_PROXY;

/** A program that logs why it has nothing to do, and waits to be stopped. */
const idle =
  (reason: string): Program =>
  async (process) => {
    const waitForStopSignal = trapStopSignals(process);
    await process.stdout.write(`${reason}\n`);
    await waitForStopSignal();
    return 0;
  };

const idleProxy = idle("Service routing is built into mockube's nodes, so this container is idle");
const kubeProxy: Program = (process) =>
  isDefaultProxy(process.args) ? idleProxy(process) : unsimulatedProgram(process);

const placeholder = idle("This pod is a placeholder: the control plane runs in mockube's own process");
const PLACEHOLDER_IMAGE: Image = {
  entrypoint: ["/placeholder"],
  layer: folder({ ...ACCOUNT_FILES, placeholder: executable(placeholder) }),
};

function kubeProxyImage(): Image {
  const image = createBareImage("kube-proxy");
  const bin = nested("usr/local/bin", folder({ "kube-proxy": executable(kubeProxy) }));
  return { ...image, layer: folder({ ...image.layer.entries, ...bin.entries }), canRun: isDefaultProxy };
}

export const BARE_IMAGES: ImageCatalogue = {
  ...Object.fromEntries(COMPONENTS.map((path) => [path, () => createBareImage(path.slice(path.lastIndexOf("/") + 1))])),
  "kube-proxy": kubeProxyImage,
  "control-plane-placeholder": () => PLACEHOLDER_IMAGE,
  "coredns/coredns": () => COREDNS_IMAGE,
};

/** `gcr.io/distroless/static-debian12` and similar images. */
export const DISTROLESS = createBareImage("app");
