import { existsSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import os from "node:os";
import path from "node:path";
import type { Command } from "commander";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { commandsFor } from "../../cli/program.js";
import { type Cluster, startCluster } from "../../cluster/index.js";
import { STOPPED_ANNOTATION } from "../../kubelet/node/status.js";
import { clearLabState } from "../../labs/engine/forget.js";

let home: string;
let cluster: Cluster;
beforeAll(async () => {
  home = mkdtempSync(path.join(os.tmpdir(), "empty-names-"));
  cluster = await startCluster({ environment: "none", dnsPort: false, kubeconfig: path.join(home, "kubeconfig") });
});
afterAll(async () => {
  await cluster.stop();
  rmSync(home, { recursive: true, force: true });
});

const withSubcommands = (command: Command, above: string[] = []): [string, Command][] => {
  const words = [...above, command.name()];
  return [[words.join(" "), command], ...command.commands.flatMap((subcommand) => withSubcommands(subcommand, words))];
};
const ALL = (await commandsFor()).flatMap((command) => withSubcommands(command));

/** `isDry`: the command's action is replaced, so that nothing happens if its arguments are accepted. */
async function run([first, ...rest]: string[], isDry = false) {
  const [command] = await commandsFor(first);
  for (const [, subcommand] of withSubcommands(command)) {
    subcommand.exitOverride();
    if (isDry && subcommand.commands.length === 0) subcommand.action(() => {});
    if (isDry) for (const option of subcommand.options) option.makeOptionMandatory(false);
  }
  await command.parseAsync(rest, { from: "user" });
}
const required = (command: Command) => command.registeredArguments.filter((argument) => argument.required);

describe("an empty argument", () => {
  it.each(
    ALL.flatMap(([words, command]) =>
      required(command)
        .filter((argument) => argument.name() !== "command" && !argument.argChoices)
        .map(
          (argument) =>
            [words, argument.name(), required(command).map((other) => (other === argument ? "" : "x"))] as const,
        ),
    ),
  )("is refused by `%s` as <%s>", async (words, name, args) => {
    await expect(run([...words.split(" "), ...args], true)).rejects.toThrow(`<${name}> may not be empty`);
  });

  it.each(ALL.filter(([, { options }]) => options.some(({ long }) => long === "--state")))(
    "is refused by `%s` as --state",
    async (words, command) => {
      await expect(
        run([...words.split(" "), "--state", "", ...required(command).map(() => "x")], true),
      ).rejects.toThrow("--state may not be empty");
    },
  );

  it("may be an argument of the user's own command", async () => {
    await expect(run(["exec", "--", "echo", ""], true)).resolves.toBeUndefined();
  });
});

it.each(
  ["remove", "stop", "start"].flatMap((verb) =>
    [
      ["", "may not be empty"],
      [".", `invalid resource name ".": [may not be '.']`],
      ["..", `invalid resource name "..": [may not be '..']`],
      ["node-1/status", "may not contain '/'"],
      ["node%2D1", "may not contain '%'"],
      ["node-1?x", "no node node-1?x"],
      ["#", "no node #"],
    ].map((row) => [verb, ...row]),
  ),
)("rejects `node %s node-0 '%s'` without changing any node", async (verb, name, message) => {
  await expect(run(["node", verb, "node-0", name, "--kubeconfig", path.join(home, "kubeconfig")])).rejects.toThrow(
    message,
  );
  const nodes = await cluster.list("nodes");
  expect(nodes.map(({ metadata }) => metadata.annotations?.[STOPPED_ANNOTATION])).toEqual([
    undefined,
    undefined,
    undefined,
  ]);
});

it.each([
  ["a lab's", ["credentials.json", "thesis.tex"], ["files", "bin", "volumes", ".restore-1"]],
  ["another", ["thesis.tex", "files", "bin", "volumes"], []],
])("`lab start --again` removes only the lab from %s folder", async (_which, kept, removed) => {
  const folder = mkdtempSync(path.join(home, "lab-"));
  for (const name of [...kept, ...removed]) {
    if (/\w\./.test(name)) writeFileSync(path.join(folder, name), "");
    else mkdirSync(path.join(folder, name));
  }
  await clearLabState(folder);
  expect([...kept, ...removed].filter((name) => existsSync(path.join(folder, name)))).toEqual(kept);
});
