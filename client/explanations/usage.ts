/** Calls and options as each kind of caller writes them. A message that names one takes it from here. */
import { clusterCommandLine, formatKubeconfigFlag } from "./commands.js";
import { type Caller, inEnglish, type Phrase, verbatim } from "./phrase.js";

const spelled = ({
  cli,
  ...spellings
}: NonNullable<Phrase["spellings"]> & { readonly cli: string | Phrase }): Phrase => ({
  ...(typeof cli === "string" ? verbatim(cli) : cli),
  spellings,
});

/** The options of the pytest marker and the Java annotation. Other flags go in their `args`. */
const MARKER_OPTIONS = ["clock", "environment"];

/** A flag of `mockube up`, and the option of `startCluster` that it stands for. */
function option(
  flag: readonly [name: string, value?: string],
  javascript: string,
  cli = `--${flag.join(" ")}`,
): Phrase {
  const [name, ...value] = flag;
  const args = [`--${name}`, ...value].map((word) => `"${word}"`).join(", ");
  return spelled({
    cli,
    javascript: `startCluster({ ${javascript} })`,
    python: `pytest_mockube.start([${args}])`,
    pytest: `@pytest.mark.mockube(${MARKER_OPTIONS.includes(name) ? `${name}="${value}"` : `args=[${args}]`})`,
    go: `mockube.Origin{Args: []string{${args}}}`,
    java: `@Mockube(${MARKER_OPTIONS.includes(name) ? `${name} = "${value}"` : `args = {${args}}`})`,
  });
}

const call = (cli: string | Phrase, javascript: string, python: string, go: string, java: string): Phrase =>
  spelled({ cli, javascript, python, pytest: python, go, java });

export const USAGE = {
  advanceClock: (seconds: number): Phrase =>
    call(
      clusterCommandLine("mockube", "clock", "advance", `${seconds}s`),
      `await cluster.time.advance(${seconds}_000)`,
      `cluster.clock.advance(${seconds})`,
      `cluster.Advance(${seconds} * time.Second)`,
      `cluster.advance(Duration.ofSeconds(${seconds}))`,
    ),
  /** `cli` is the flag of a command, or the parameter of the control API. */
  timeout: (seconds: number, cli = `within=${seconds}s`): Phrase =>
    call(
      cli,
      `{ timeoutMs: ${seconds}_000 }`,
      `within=${seconds}`,
      `cluster.WithTimeout(${seconds} * time.Second)`,
      `Option.within(Duration.ofSeconds(${seconds}))`,
    ),
  waitByLabels: call(
    "POST wait/all with labels=app=web",
    '{ labels: { app: "web" } }',
    'labels={"app": "web"}',
    "cluster.WaitAll and its labels",
    'cluster.awaitAll and Option.labels("app=web")',
  ),
  allNotes: call("--all-notes", "report.findings", "report.findings", "report.Findings", "report.findings()"),
  manualClock: option(["clock", "manual"], 'clock: "manual"'),
  /** `cli` replaces the flag with a whole command. */
  kindEnvironment: (cli?: string): Phrase => option(["environment", "kind"], 'environment: "kind"', cli),
  kindFullEnvironment: option(["environment", "kind-full"], 'environment: "kind-full"'),
  certManager: option(["cert-manager"], "certManager: true"),
  failOnAssumption: option(["fail-on-assumption"], "failOnAssumption: true"),
  gatewayApi: option(["gateway-api"], "gatewayApi: true"),
  gatewayClass: (name: string): Phrase => option(["gateway-classes", name], `gatewayClasses: ["${name}"]`),
  placeholderSecrets: option(["placeholder-secrets"], "placeholderSecrets: true"),
  /** `cli` is the whole command. */
  realImages: (names: readonly string[], cli: string): Phrase =>
    option(["real-images", names.join()], `realImages: ${JSON.stringify(names)}`, cli),
  publishNodePorts: option(["publish-nodeports"], "publishNodePorts: true"),
  publishIngress: option(["publish-ingress", "PORT"], "publishIngress: { port: PORT }"),
};

/** Who reads a message about a cluster. */
export interface AdviceReader {
  /** Advice names calls and options as this caller would write them. */
  readonly caller: Caller;
  /** The file that commands must name to reach the cluster, or "" if they need none. It may be written on demand. */
  kubeconfig(): string;
}

function address(phrase: Phrase, caller: Caller, kubeconfig?: AdviceReader["kubeconfig"]): Phrase {
  if (phrase.spellings && caller !== "cli") return verbatim(phrase.spellings[caller]);
  if (phrase.selectsCluster && kubeconfig) return verbatim(formatKubeconfigFlag(kubeconfig()));
  const values = phrase.values.map((value) => (typeof value === "object" ? address(value, caller, kubeconfig) : value));
  return { ...phrase, values };
}

/** Makes a translator write calls and options as the caller would. Without this, they are the command line's. */
export const addressedTo =
  (caller: Caller, translate: (phrase: Phrase) => string) =>
  (phrase: Phrase): string =>
    translate(address(phrase, caller));

/** Like `addressedTo`, and makes commands select the cluster. No text is searched, so what users wrote stays as it is. */
export const translatorFor =
  ({ caller, kubeconfig }: AdviceReader, translate = inEnglish) =>
  (phrase: Phrase): string =>
    translate(address(phrase, caller, kubeconfig));
