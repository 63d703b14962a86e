/**
 * A learner's simulated machine. It consists of a container that runs the terminals' shells, and a sandbox for kubectl
 * and Helm.
 */

import { connect } from "node:net";
import path from "node:path";
import type { Duplex } from "node:stream";
import { splitReference } from "../../api/machinery/image-reference.js";
import { renderKubeconfig } from "../../client/kubeconfig/render.js";
import type {
  ByteSink,
  ContainerConfig,
  Containers,
  RunningContainer,
  VolumeFile,
} from "../../containers/contract/index.js";
import { UserError } from "../../host/user-error.js";
import { tryCall } from "../../simulation/errors.js";
import type { ProcessFiles } from "../../simulation/files/files.js";
import { LAB_SCRIPTS_PATH } from "../../simulation/images/catalogue/laptop.js";
import { quoteForSh } from "../commands/run.js";
import type { LabFolder } from "../editor/folder.js";
import { BRIDGE_PORT, type OpenSandbox, type Sandbox } from "../sandbox/types.js";
import { createProgramBridge } from "./bridge.js";
import { makeHome } from "./home.js";
import { addNodesToHosts, connectLaptop, hostnameOf } from "./network.js";
import type { LaptopOwner } from "./owner.js";
import type { SandboxHost } from "./programs.js";
import { LearnerQuota, type LimitedFolder } from "./quota.js";
import { addMissingLinks, MAX_ROOT_BYTES, makeRoot, rootFileSystem, rootFolderOf, setImageModes } from "./root.js";
import { runScript } from "./script.js";

export interface Laptop extends SandboxHost {
  readonly owner: LaptopOwner;
  readonly limitedFolders: readonly LimitedFolder[];
  /** Connects to a port of `localhost`. Undefined if no program listens there. */
  connect(port: number): Promise<Duplex | undefined>;
  /** Returns the container, which starts with the first terminal. */
  container(): Promise<RunningContainer>;
  /**
   * Runs `use` with a second container, which has the learner's files and the lab's private scripts. The learner's
   * terminals see neither its processes nor the scripts.
   */
  withGrader<T>(scripts: readonly VolumeFile[], use: (grader: RunningContainer) => Promise<T>): Promise<T>;
  /** Returns the home folder as the container sees it, with nothing above it. */
  folder(): Promise<LabFolder>;
  /** Recreates `~/.kube/config` if it is missing or empty. An existing file is kept, with the learner's contexts. */
  restoreKubeconfig(): Promise<void>;
  close(): Promise<void>;
}

interface LaptopParts {
  /** The host path of the learner's home folder. */
  readonly folder: string;
  /** The IP address of the machine's container. */
  readonly address: string;
  readonly containers: Containers;
  readonly openSandbox: OpenSandbox;
}

const MAX_HOME_BYTES = 100 * 1024 * 1024;
/** Outside a class, the cluster's port changes with each start, but the learner's kubeconfig stays. */
const FIXED_API_PORT = 6443;
/** Discards the output of the container's idle main process. */
export const DISCARD: ByteSink = {
  write(_, done) {
    done(true);
    return () => {};
  },
};

/** Builds an NXDOMAIN response. Source: RFC 1035, 4.1.1. */
export function nxdomain(question: Uint8Array): Uint8Array {
  const answer = Uint8Array.from(question);
  // Turn the query into a response: set the QR bit, and set the low four bits of the flags (RCODE) to 3.
  answer[2] |= 0x80;
  answer[3] = (answer[3] & 0xf0) | 3;
  return answer;
}

/** The prompt has only the beginning of a long name, because the terminal is narrow. */
const MAX_PROMPT_NAME = 10;

/** Shortens a learner's ID, but not the number at its end, which tells namesakes and numbered learners apart. */
export function promptNameOf(id: string): string {
  const numberStart = id.search(/-[^-]*\d/);
  const [name, number] = numberStart === -1 ? [id, ""] : [id.slice(0, numberStart), id.slice(numberStart)];
  return [...name].slice(0, MAX_PROMPT_NAME).join("") + number;
}

/** Builds the system-wide bashrc. Learners customize their shell in `~/.bashrc`. */
const bashrc = (id: string): string => `PS1='${promptNameOf(id)}:\\W$ '
export EDITOR=nano
alias k=kubectl ls='ls --color=auto' grep='grep --color=auto'
complete -o default -F __start_kubectl kubectl k
if command -v helm >/dev/null; then complete -o default -F __start_helm helm; fi
`;

/** Builds a script that writes the kubeconfig to `<folder>/config`, unless a non-empty file is already there. */
const restoreScript = (folder: string, kubeconfig: string): string => `folder=${quoteForSh(folder)}
if [ -f "$folder/config" ] && [ -s "$folder/config" ]; then exit 0; fi
mkdir -p "$folder"
rm -f "$folder/config"
printf %s ${quoteForSh(kubeconfig)} > "$folder/config"
chmod 600 "$folder/config"
`;

/** An unconfined kubectl connects to the cluster's own port, which changes with each start. */
const updateServerScript = (kubeconfig: string, server: string): string =>
  `sed -i 's|server: https://127.0.0.1:[0-9]*|server: ${server}|' ${quoteForSh(kubeconfig)}`;

/** Proxies a connection to a port of this machine. */
function proxyTo(connection: Duplex, host: string, port: number): void {
  const server = connect(port, host);
  const end = (): void => {
    connection.destroy();
    server.destroy();
  };
  connection.on("error", end).on("close", end);
  server.on("error", end).on("close", end);
  connection.pipe(server).pipe(connection);
}

export function createLaptop(owner: LaptopOwner, { folder, address, containers, openSandbox }: LaptopParts): Laptop {
  const { learner, cluster, lab } = owner;
  const { isUnconfined } = openSandbox;
  if (lab.sandbox && isUnconfined) throw new Error("a lab with `sandbox: true` cannot use an unconfined kubectl");
  // Remove the brackets around an IPv6 address.
  const host = new URL(cluster.url).hostname.replace(/^\[(.*)\]$/, "$1");
  const [user, home] = lab.sandbox ? ["root", "/root"] : [learner.id, `/home/${learner.id}`];
  const apiPort = lab.sandbox ? FIXED_API_PORT : cluster.port;
  const bridge = createProgramBridge(`${home}/.kube/tmp`);
  const server = `https://127.0.0.1:${apiPort}`;
  const kubeconfig = renderKubeconfig({ server, ca: cluster.ca, token: cluster.token });
  let sandbox: Promise<Sandbox> | undefined;
  let container: Promise<RunningContainer> | undefined;

  const { promise: containerFiles, resolve: shareFiles } = Promise.withResolvers<ProcessFiles>();

  const graders = new Set<RunningContainer>();
  const root = rootFileSystem(rootFolderOf(folder));
  const closed = new AbortController();
  const limitedFolders = [
    { source: folder, path: home, maxBytes: MAX_HOME_BYTES },
    { source: rootFolderOf(folder), path: "/", maxBytes: MAX_ROOT_BYTES },
  ];

  function containerConfig(): ContainerConfig {
    return {
      image: splitReference("laptop"),
      env: new Map(Object.entries({ USER: user, TERM: "xterm-256color", LANG: "C.UTF-8" })),
      hostname: hostnameOf(owner),
      address,
      wrapNetwork: (own) => connectLaptop(own, owner),
      workingDir: home,
      rootFolder: root.rootFolder,
      mounts: [
        ...root.mounts,
        { path: home, source: { kind: "folder", folder, mode: 0o755, size: () => MAX_HOME_BYTES } },
        // The learner gets UID 0, because the files that kubectl writes appear to be owned by that UID.
        { path: "/etc/passwd", source: { kind: "file", content: () => `${user}:x:0:0::${home}:/bin/bash\n` } },
        { path: "/etc/bash.bashrc", source: { kind: "file", content: () => bashrc(learner.id) } },
      ],
      startedAt: Date.now(),
      stdout: DISCARD,
      stderr: DISCARD,
    };
  }

  async function startContainer(): Promise<RunningContainer> {
    await makeHome({ folder, labFilesFolder: path.join(lab.folder, "files"), kubeconfig });
    const isNew = await makeRoot(rootFolderOf(folder));
    const started = containers.start({
      ...containerConfig(),
      // The main process only lends its view of the files to the editor.
      externalProgram: () => (process) => {
        shareFiles(process.files);
        return process.until(new Promise<number>(() => {}));
      },
    });
    const files = await containerFiles;
    // On a full disk, the terminal starts with the host's modes.
    if (isNew) tryCall(() => setImageModes(files));
    tryCall(() => addNodesToHosts(files, owner));
    if (isNew) addMissingLinks(files);
    if (isUnconfined) await runScript(started, updateServerScript(`${home}/.kube/config`, server));
    return started;
  }

  return {
    owner,
    limitedFolders,
    quota: new LearnerQuota(containers, isUnconfined ? [] : limitedFolders, closed.signal),
    bridge,
    sandbox() {
      sandbox ??= openSandbox({
        root: rootFolderOf(folder),
        home: { source: folder, path: home },
        checkKubeconfig: kubeconfig,
        apiPort: cluster.port,
        ports: {
          [apiPort]: (connection) => proxyTo(connection, host, cluster.port),
          [BRIDGE_PORT]: (connection) => bridge.accept(connection),
        },
      });
      return sandbox;
    },
    container() {
      container ??= startContainer();
      return container;
    },
    async withGrader(scripts, use) {
      container ??= startContainer();
      await container;
      const config = containerConfig();
      const source = { kind: "files", files: () => scripts, isPlain: true } as const;
      const grader = containers.start({
        ...config,
        externalProgram: () => (process) => process.until(new Promise<number>(() => {})),
        // A learner's link to the expected answer must not count as the answer.
        mounts: [...config.mounts, { path: LAB_SCRIPTS_PATH, source, refusesLinks: true }],
      });
      graders.add(grader);
      return use(grader).finally(() => {
        graders.delete(grader);
        grader.kill();
      });
    },
    async folder() {
      container ??= startContainer();
      await container;
      return Object.assign((await containerFiles).below(home), { umask: 0 });
    },
    async restoreKubeconfig() {
      container ??= startContainer();
      // Write the file from inside the container. On the host, the learner's symlinks could escape the home folder.
      const { exitCode, stderr } = await runScript(await container, restoreScript(`${home}/.kube`, kubeconfig));
      if (exitCode !== 0)
        throw new UserError(`the step was reset, but ~/.kube/config could not be restored: ${stderr.trim()}`);
    },
    async connect(port) {
      if (port === apiPort) return connect(cluster.port, host);
      const openedSandbox = await sandbox?.catch(() => undefined);
      return openedSandbox?.connect(port).catch(() => undefined);
    },
    async close() {
      closed.abort();
      bridge.close();
      for (const grader of graders) grader.kill();
      const startedContainer = await container?.catch(() => undefined);
      startedContainer?.kill();
      const openedSandbox = await sandbox?.catch(() => undefined);
      await openedSandbox?.close();
    },
  };
}
