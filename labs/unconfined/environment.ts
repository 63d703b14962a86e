/** The environment of an unconfined kubectl. Nothing in it leads to the user's own kubeconfig, cache or preferences. */
import path from "node:path";
import { CHECK_KUBECONFIG, DIFF_LAUNCHER, type SandboxedCommand } from "../sandbox/types.js";
import type { HostPaths } from "./paths.js";

/**
 * kubectl's editor and `diff`: a module that sends the request which ../terminal/bridge.ts expects. Node preloads it,
 * because KUBECTL_EXTERNAL_DIFF cannot hold a script's path, and a batch file would expose the paths to cmd.exe's quoting.
 * It does nothing in a kubectl plugin that is written for Node.
 */
const LAUNCHER = `import { get } from "node:http";
import { basename } from "node:path";
const [first, second, third] = process.argv.slice(1).map((arg) => basename(arg));
const { MOCKUBE_BRIDGE_PORT: port, MOCKUBE_BRIDGE_SESSION: session, MOCKUBE_BRIDGE_FOLDER: folder } = process.env;
if (first === "mockube-edit" || third === "mockube-diff") {
  const path = encodeURI(third ? "${DIFF_LAUNCHER}" : folder + "/" + second);
  const request = { host: "127.0.0.1", port, path, agent: false, headers: { "impersonate-user": session } };
  const response = await new Promise((resolve) => get(request, resolve).on("error", () => process.exit(2)));
  for await (const message of response) console.error(String(message));
  process.exit(response.statusCode === 200 ? 0 : 2);
}`;

interface EnvironmentSources {
  readonly paths: HostPaths;
  /** The home folder's path in the shell. */
  readonly home: string;
  /** The host paths of the checks' kubeconfig and of kubectl's cache. */
  readonly checkKubeconfig: string;
  readonly cache: string;
  readonly bridgePort: number;
}

export function unconfinedEnvironment(
  { env, isCheck }: SandboxedCommand,
  { paths, home, checkKubeconfig, cache, bridgePort }: EnvironmentSources,
): NodeJS.ProcessEnv {
  const shellHome = env.HOME || home;
  const hostHome = paths.absolute(shellHome);
  const temporary = paths.absolute(env.TMPDIR ?? "/tmp");
  const kubeconfigs = (env.KUBECONFIG || `${shellHome}/.kube/config`)
    .split(":")
    .map((file) => (isCheck && file === CHECK_KUBECONFIG ? checkKubeconfig : file && paths.absolute(file)));
  const node = path.basename(process.execPath);
  const own: NodeJS.ProcessEnv = {
    ...Object.fromEntries(Object.entries(env).filter(([name]) => name.startsWith("KUBE"))),
    KUBECONFIG: kubeconfigs.join(path.delimiter),
    KUBECACHEDIR: cache,
    ...(env.KUBERC && env.KUBERC !== "off" && { KUBERC: paths.absolute(env.KUBERC) }),
    // client-go's homedir.HomeDir tries all of these on Windows, and libuv adds the user's values for any that are missing.
    HOME: hostHome,
    USERPROFILE: hostHome,
    HOMEDRIVE: "",
    HOMEPATH: "",
    TMPDIR: temporary,
    TMP: temporary,
    PATH: [path.dirname(process.execPath), process.env.PATH].join(path.delimiter),
    // Otherwise Go finds a learner's node.js in the working directory, and refuses to start any program of that name.
    NODEFAULTCURRENTDIRECTORYINEXEPATH: "1",
    KUBE_EDITOR: `${node} mockube-edit`,
    KUBECTL_EXTERNAL_DIFF: `${node} mockube-diff`,
    NODE_OPTIONS: `--import=data:text/javascript;base64,${Buffer.from(LAUNCHER).toString("base64")}`,
    MOCKUBE_BRIDGE_PORT: String(bridgePort),
    MOCKUBE_BRIDGE_FOLDER: env.TMPDIR,
    MOCKUBE_BRIDGE_SESSION: env.MOCKUBE_BRIDGE_SESSION,
  };
  // A package manager's shim may need the other variables. Windows ignores the case of their names.
  const inherited = Object.entries(process.env).filter(
    ([name]) => !/^KUBE/i.test(name) && !(name.toUpperCase() in own),
  );
  return { ...Object.fromEntries(inherited), ...own };
}
