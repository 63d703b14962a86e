import { linkSync, mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import os from "node:os";
import path from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { findNamedKubeconfig } from "../../../testing/guard/named-in-command.js";

describe("the caller's kubeconfig in a command", () => {
  const home = mkdtempSync(path.join(os.tmpdir(), "mockube-named-"));
  const [own, spaced, standard] = ["own", "my own", ".kube/config"].map((name) => path.join(home, name));
  const env = { KUBECONFIG: ["/dev/null", own, spaced].join(path.delimiter), PRODUCTION: own, FOLDER: home };
  const find = (word: string, options = {}) =>
    findNamedKubeconfig(["operator", word.replaceAll("@", home)], [own, spaced, standard], { env, home, ...options });
  beforeAll(() => {
    mkdirSync(path.join(home, ".kube"));
    for (const file of [own, spaced, standard, `${own}.yaml`]) writeFileSync(file, "");
    symlinkSync(own, path.join(home, "link"));
    linkSync(own, path.join(home, "hard-link"));
    symlinkSync(path.join(home, ".kube"), path.join(home, "linked-folder"));
  });
  afterAll(() => rmSync(home, { recursive: true }));

  it.each([
    "@/own",
    "--kubeconfig=@/own",
    "-k@/own",
    "--set=config=@/own",
    "KUBECONFIG=/none:@/own",
    "--files=/none,@/own",
    "@/.kube/../own",
    "@/link",
    "@/hard-link",
    "exec operator --kubeconfig @/own; true",
    'operator --kubeconfig "$HOME"/own',
    "operator --kubeconfig ~/own",
    'operator --kubeconfig "$PRODUCTION"',
    // biome-ignore lint/suspicious/noTemplateCurlyInString: this is the shell's syntax
    "operator --kubeconfig=${FOLDER}/own",
    `operator --kubeconfig "$PWD/${path.relative(".", own)}"`,
    "cd @/.kube && operator --kubeconfig ../own",
    "cd @; cd .kube; operator --kubeconfig $(pwd)/../own",
    "(cd /none); cd ~ && operator --kubeconfig own",
  ])("is found in %s", (word) => expect(find(word)).toBe(own));

  it.each(["@/my own", "--kubeconfig=/none:@/my own", "operator --kubeconfig '@/my own'"])(
    "is found despite its space in %s",
    (word) => expect(find(word)).toBe(spaced),
  );

  it("is found at the end of a script with thousands of folder changes", () =>
    expect(find(`${"cd a; ".repeat(20_000)}operator --kubeconfig @/own`)).toBe(own));

  it("is found by a relative path", () =>
    expect([find(path.relative(".", own)), find("own", { cwd: home })]).toEqual([own, own]));

  it.each([
    "@/linked-folder/config",
    "~/.kube/config",
    "test -f ~/.kube/config && operator --kubeconfig ~/.kube/config",
    'cp "$KUBECONFIG" ~/.kube/config',
    "cat new >> ~/.kube/config",
    "sed -Ei s/a/b/ ~/.kube/config",
    "yq --inplace .a=1 ~/.kube/config",
    'echo "$(operator --kubeconfig ~/.kube/config)"',
  ])("includes ~/.kube/config in %s", (word) => expect(find(word)).toBe(standard));

  it.each([
    "if [ -f ~/.kube/config ]; then ls -l ~/.kube/config >/dev/null; fi",
    "cp ~/.kube/config backup",
    "chmod 600 ~/.kube/config && tar cf backup.tar ~/.kube/config",
    "sed -n 1p ~/.kube/config",
    "n=$(grep -c server @/own)",
    "echo 'export KUBECONFIG=~/.kube/config' >> ~/.bashrc",
    // biome-ignore lint/suspicious/noTemplateCurlyInString: this is the shell's syntax
    'operator --kubeconfig "${KUBECONFIG:-"${HOME}/.kube/config"}"',
    "MOCKUBE_OWN_CLUSTER=allow kubectl --kubeconfig ~/.kube/config get pods",
  ])("does not count in %s", (word) => expect(find(word)).toBeUndefined());

  it("does not count as the input of a program that only reads it", () => {
    const commands = [
      ["/bin/test", "-f", own],
      ["cp", own, "backup"],
      ["cp", "backup", own],
    ];
    expect(commands.map((command) => findNamedKubeconfig(command, [own], { env, home }))).toEqual([
      undefined,
      undefined,
      own,
    ]);
  });

  it.each(["@/own.yaml", "/other@/own", "@", "", 'operator --kubeconfig "$KUBECONFIG" >/dev/null', "a\0b"])(
    "is not found in %j",
    (word) => expect(find(word)).toBeUndefined(),
  );
});
