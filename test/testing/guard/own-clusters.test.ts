import { execFileSync } from "node:child_process";
import { once } from "node:events";
import net from "node:net";
import path from "node:path";
import { describe, expect, it, onTestFinished } from "vitest";
import { dropStaleServers, findOwnClusters, hasOwnCluster, refusalOf } from "../../../testing/guard/own-clusters.js";
import { kubeconfigFor, OWN_SERVER, scratchHome } from "./scratch-home.js";

const serversOf = (env: NodeJS.ProcessEnv): string[] => [...findOwnClusters(env).servers.values()].sort();

describe("the user's clusters", () => {
  it("are none without a kubeconfig", () => {
    const { home } = scratchHome({ ".kube/cache/x": kubeconfigFor(OWN_SERVER), ".kube/config": "", ".bashrc": "ls" });
    expect(hasOwnCluster(findOwnClusters({ HOME: home, KUBECONFIG: "/missing" }))).toBe(false);
    expect(hasOwnCluster(findOwnClusters({ HOME: "/missing" }))).toBe(false);
  });

  it("come from ~/.kube, its subfolders and the variables", () => {
    const { home, write } = scratchHome({
      ".kube/config": kubeconfigFor("https://a"),
      ".kube/all/b": kubeconfigFor("https://b"),
    });
    const [c, d] = ["c", "d"].map((name) => write(name, kubeconfigFor(`https://${name}`)));
    const env = { HOME: home, KUBECONFIG: `/missing${path.delimiter}${c}`, KUBE_CONFIG_PATH: d };
    expect(serversOf(env)).toEqual(["https://a", "https://b", "https://c", "https://d"]);
  });

  const text = kubeconfigFor(OWN_SERVER);
  it.each([
    ["JSON", JSON.stringify({ clusters: [{ cluster: { server: OWN_SERVER } }] })],
    ["flow style", `clusters: [{cluster: {server: '${OWN_SERVER}'}}]`],
    ["CRLF", text.replaceAll("\n", "\r\n")],
    ["UTF-16", Buffer.from(`\ufeff${text}`, "utf16le")],
    ["no scheme", kubeconfigFor("work.example:6443")],
  ])("are found in a file with %s", (_, content) =>
    expect(serversOf({ HOME: scratchHome({ ".kube/config": content }).home })).toEqual([OWN_SERVER]),
  );

  it.each([
    [".zshrc", 'export KUBECONFIG="$KUBECONFIG:$HOME/clusters/work"'],
    [".config/fish/config.fish", "set -gx KUBECONFIG ~/clusters/work"],
    [".bash_login", 'export KUBE_CONFIG_PATH="$HOME"/clusters/work'],
    [".zlogin", "alias work='export KUBECONFIG=~/clusters/work'"],
    [".config/fish/conf.d/kube.fish", "set -l all ~/clusters\nset -x KUBECONFIG $all/work"],
  ])("include those that %s sets", (file, line) =>
    expect(serversOf({ HOME: scratchHome({ [file]: line, "clusters/work": text }).home })).toEqual([OWN_SERVER]),
  );

  const SETS = "export KUBECONFIG=~/clusters/work";
  // biome-ignore-start lint/suspicious/noTemplateCurlyInString: this is the shell's syntax
  it.each<[string, Record<string, string>, Record<string, string>?]>([
    ["an inherited ZDOTDIR", { "zsh/.zshenv": SETS }, { ZDOTDIR: "zsh" }],
    [
      "a ZDOTDIR that .zshenv sets",
      {
        ".zshenv": 'export ZDOTDIR="${XDG_CONFIG_HOME:-${HOME}/.config}/zsh"\n# ZDOTDIR=/old',
        ".config/zsh/.zshrc": SETS,
      },
    ],
    ["XDG_CONFIG_HOME", { "xdg/fish/config.fish": SETS }, { XDG_CONFIG_HOME: "xdg" }],
    ["a sourced file", { ".bashrc": '[ -f ~/a ] && . ~/a; source "$HOME/b c"', a: ". ~/.bashrc", "b c": SETS }],
    ["a sourced folder", { ".bashrc": 'for f in ~/.bashrc.d/*.sh; do\n. "$f"\ndone', ".bashrc.d/kube.sh": SETS }],
  ])("include those that are set through %s", (_, files, folders = {}) => {
    const { home } = scratchHome({ ...files, "clusters/work": text });
    const variables = Object.entries(folders).map(([name, folder]) => [name, path.join(home, folder)]);
    expect(serversOf({ HOME: home, ...Object.fromEntries(variables) })).toEqual([OWN_SERVER]);
  });
  // biome-ignore-end lint/suspicious/noTemplateCurlyInString: this is the shell's syntax

  it("include those of a universal variable of fish", () => {
    const { home, write } = scratchHome({ "my-work": text });
    write(".config/fish/fish_variables", `SETUVAR --export KUBECONFIG:/none\\x1e${home}/my\\x2dwork\n`);
    expect(serversOf({ HOME: home })).toEqual([OWN_SERVER]);
  });

  it("are not read from a pipe", () => {
    const { home } = scratchHome({});
    execFileSync("mkfifo", [`${home}/pipe`]);
    expect(serversOf({ HOME: home, KUBECONFIG: `${home}/pipe` })).toEqual([]);
  });

  it("stay the same in a child process, whose KUBECONFIG names a test's cluster", () => {
    const { home, write } = scratchHome({});
    const { variables } = findOwnClusters({ HOME: home, KUBECONFIG: write("own", text) });
    expect(serversOf({ ...variables, HOME: home, KUBECONFIG: write("fork", kubeconfigFor("https://fork")) })).toEqual([
      OWN_SERVER,
    ]);
  });

  it("lose a local server whose random port is free, without connecting to any", async () => {
    let connections = 0;
    const [live, gone] = [0, 1].map(() => net.createServer(() => connections++).listen(0, "127.0.0.1"));
    onTestFinished(() => void live.close());
    await Promise.all([once(live, "listening"), once(gone, "listening")]);
    const [liveUrl, goneUrl] = [live, gone].map(
      (server) => `https://localhost:${(server.address() as net.AddressInfo).port}`,
    );
    await once(gone.close(), "close");
    // A tunnel may open on a fixed port later.
    const tunnel = "https://127.0.0.1:16443";
    const own = findOwnClusters({
      HOME: scratchHome({ ".kube/config": [liveUrl, goneUrl, tunnel].map(kubeconfigFor).join("") }).home,
    });
    await dropStaleServers(own);
    expect([[...own.servers.values()], connections]).toEqual([[liveUrl, tunnel], 0]);
  });
});

describe("the fence", () => {
  const SERVERS = ["https://127.0.0.1:6443", "https://Work.example", "https://rancher.example/k8s/clusters/c-1/"];
  function refusal(url: string, kubeconfig?: (file: string) => string): string | undefined {
    const { home } = scratchHome({ ".kube/config": SERVERS.map(kubeconfigFor).join("") });
    return refusalOf(findOwnClusters({ HOME: home }), url, () => kubeconfig?.(`${home}/.kube/config`));
  }

  it.each([
    ["https://127.0.0.1:6443/api/v1/namespaces?watch=1", SERVERS[0]],
    ["https://localhost:6443//apis", SERVERS[0]],
    ["https://[::1]:6443/api?x", SERVERS[0]],
    ["https://work.example:443/apis/apps/v1", SERVERS[1]],
    ["https://rancher.example/k8s/clusters/c-1/api/v1/pods/api", SERVERS[2]],
  ])("refuses %s", (url, server) =>
    expect(refusal(url)).toBe(`mockube refused a request to your own cluster, ${server}.`),
  );

  it.each([
    "https://127.0.0.1:64430/api/v1",
    "http://work.example/api",
    "https://work.example/apidocs",
    "https://work.example/shop/api",
    "https://rancher.example/api/v1",
    "not a URL",
  ])("lets %s pass", (url) => expect(refusal(url)).toBeUndefined());

  it("opens for a cluster that KUBECONFIG names by an absolute path", () => {
    const url = "https://work.example/api";
    expect(refusal(url, (file) => file)).toBeUndefined();
    expect(refusal(url, (file) => path.relative(".", file))).toBeDefined();
  });
});
