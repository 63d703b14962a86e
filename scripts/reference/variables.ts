/** The environment variables of mockube. test/docs/variables.test.ts checks that none is missing. */
import { blocks, code, table } from "./markdown.js";

const READ = {
  MOCKUBE_CODE_CACHE: "`off` turns off the per-user cache of compiled code.",
  MOCKUBE_COMMAND:
    "The command with which the Python, Go and Java packages start mockube. By default, they look in `node_modules` and then on the PATH, and a wheel falls back to its own copy.",
  MOCKUBE_CONTROLLERS: "The controllers that run under [envtest](../envtest.md), such as `gc,namespace` or `all`.",
  MOCKUBE_KEEP_ON_FAILURE:
    "With `1`, [the clusters of failed tests are saved](../testing.md#open-a-failed-tests-cluster).",
  MOCKUBE_KIND_CONFIG:
    "A mockube config file for the clusters that [mockube's `kind` command](../tools.md#replace-kind) creates.",
  MOCKUBE_KIND_IGNORE_UNSUPPORTED:
    "With `1`, mockube's `kind` command warns about unsupported settings, instead of refusing them.",
  MOCKUBE_LANGUAGE: "The default of `--language`, in place of the locale. A lab sets it in its terminal.",
  MOCKUBE_OWN_CLUSTER:
    "`allow` turns off [the guards](../guards.md) that keep tests and labs away from your own cluster.",
  MOCKUBE_REPLAY:
    "The seed and the start time of new clusters with a manual clock, to [replay a failed test](../clock.md#replay-a-failed-test).",
  MOCKUBE_START_TIMEOUT_MS:
    "How long the fixtures for Python, Go and Java wait for mockube to start, in milliseconds. Default: 30000, and 60000 in Java.",
  MOCKUBE_STATE: "The default of `--state`.",
  MOCKUBE_USER_KUBECONFIG:
    "In Java: the value of `KUBECONFIG` that [the build's setup](../../languages/java/README.md#your-own-cluster) has replaced.",
  MOCKUBE_WAIT_TIMEOUT_MS:
    "The default timeout of waits in JavaScript, Python, Go, Java and the control API, in milliseconds. Default: 4000.",
};

const SET = {
  MOCKUBE_URL: "By `mockube exec`: the URL of the API server.",
  MOCKUBE_TOKEN: "By `mockube exec`: the administrator's token.",
  MOCKUBE_DNS: "By `mockube exec`: the DNS server, as `host:port`.",
  MOCKUBE_EXEC_PATH: "By `mockube exec`: the path of the mockube that runs the cluster.",
  MOCKUBE_EXEC_VERSION: "By `mockube exec`: its version.",
  MOCKUBE_EXEC_KUBECONFIG: "By pytest's `mockube_redirect`, under `mockube exec`: the kubeconfig that it has replaced.",
  MOCKUBE_LEARNER_KUBECONFIG:
    "For a lab's [setup and checks](../writing-labs.md#where-commands-run): the learner's kubeconfig.",
  MOCKUBE_REDIRECTED: "By `mockube/register`: a child process that inherits the preload keeps its test's address.",
  MOCKUBE_ROOT: "By `mockube run`: the folder that holds the volumes if they cannot be mounted.",
};

const INTERNAL = [
  "MOCKUBE_BRIDGE_FOLDER",
  "MOCKUBE_BRIDGE_PORT",
  "MOCKUBE_BRIDGE_SESSION",
  "MOCKUBE_COURSE",
  "MOCKUBE_DETACHED_LOG",
  "MOCKUBE_DIAGNOSIS_KEY",
  "MOCKUBE_ENVTEST_LATENCY",
  "MOCKUBE_ENVTEST_VERSION",
  "MOCKUBE_GUARD_FD",
  "MOCKUBE_GUARD_FOLDER",
  "MOCKUBE_LAB_KUBECONFIG",
  "MOCKUBE_OWN_KUBECONFIGS",
  "MOCKUBE_PAGE_TERMINAL",
  "MOCKUBE_PARENT",
  "MOCKUBE_PASSED_CONFIG",
  "MOCKUBE_RUNNER_PID",
  "MOCKUBE_USER_BASH_ENV",
  "MOCKUBE_WATCHDOG",
  "MOCKUBE_WATCHED_FOLDER",
];

const rows = (variables: Readonly<Record<string, string>>): string[][] =>
  Object.entries(variables).map(([name, text]) => [code(name), text]);

export const renderVariables = (): string =>
  blocks(
    "## Environment variables",
    table(["mockube reads", "Effect"], rows(READ)),
    table(["mockube sets", "Value"], rows(SET)),
    `mockube's own processes pass these to each other, so do not set them: ${INTERNAL.map(code).join(", ")}. [test/README.md](../../test/README.md) describes the variables of mockube's test suite.`,
  );
