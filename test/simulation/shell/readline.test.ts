import { describe, expect, it } from "vitest";
import { file, folder } from "../../../simulation/files/layer.js";
import type { Program } from "../../../simulation/kernel/program.js";
import { typed } from "./typing.js";

const names = (count: number) =>
  folder(Object.fromEntries(Array.from({ length: count }, (_, i) => [`n${i}`, file("")])));
/** A program that completes its command line, as those made with cobra do. */
const kube: Program = async (process) => {
  const { args, stdout } = process;
  const words = args.slice(1).join(" ");
  if (words === "__complete slow ") await process.sleep(1e9);
  const answers: Readonly<Record<string, string>> = {
    "__complete get po": "pods\tGroups of containers\n:4\n",
    "__complete get pods ": "web-0\nweb-1\n:4\n",
    "__complete get pod/": "pod/web-0\n:6\n",
    "__complete -o=y": "yaml\n:4\n",
    "__complete apply -f w": "yaml\n:8\n",
    "__complete de": "delete\tDelete things\ndescribe\tShow things\n:4\n",
  };
  await stdout.write(answers[words] ?? (args[1] === "__complete" ? ":4\n" : `did ${words}\n`));
  return 0;
};
const RC = "PS1='$ '\ncomplete -o default -F __start_kube kube k\ncomplete -W 'start stop' serve\n";
const options = {
  env: { HOME: "/home/you", TERM: "xterm" },
  layer: folder({
    home: folder({ you: folder({ ".bashrc": file(RC) }) }),
    tmp: folder({ "a b.txt": file(""), "w.yaml": file(""), sub: folder({}), many: names(100) }),
  }),
  programs: { kube, k: kube },
};
const [LEFT, RIGHT, UP, ALT] = ["\x1b[D", "\x1b[C", "\x1b[A", "\x1b"];
const seen = async (keys: readonly string[], size = { columns: 40, rows: 12 }) =>
  (await typed(["bash"], keys, { ...options, size })).screen;

describe("bash line editing", () => {
  it.each<[string, string[], string]>([
    ["moves over double-width characters", ["echo 한글", LEFT, "x\r"], "$ echo 한x글\n한x글\n$"],
    [
      "wraps a double-width character as a whole",
      ["echo 12345678901234567890123456789012한", LEFT, LEFT, "x"],
      "$ echo 1234567890123456789012345678901x2\n한",
    ],
    ["kills and yanks with ^K and ^Y", ["abc def", `${ALT}b`, "\x0b", "\x01", "\x19", " "], "$ def abc"],
    ["yanks two words killed with ^W", ["echo a-b c-d", "\x17", "\x17", "x ", "\x19"], "$ echo x a-b c-d"],
    ["undoes with ^_", ["echo abc", "\x17", "x", "\x1f", "\x1f"], "$ echo abc"],
    ["transposes with ^T", ["ab", "\x14", LEFT, LEFT, "c", RIGHT, "\x14"], "$ cab"],
    [
      "cycles through last arguments with Alt+.",
      ["echo a 'b c'\r", "echo d\r", `${ALT}.`, `${ALT}.`],
      "$ echo a 'b c'\na b c\n$ echo d\nd\n$ 'b c'",
    ],
    [
      "expands !! and !$",
      ["echo a b\r", 'echo !$ "x!"\r', "!!\r"],
      '$ echo a b\na b\n$ echo !$ "x!"\necho b "x!"\nb x!\n$ !!\necho b "x!"\nb x!\n$',
    ],
    ["disables history expansion with set +H", ["set +H\r", "echo !x\r"], "$ set +H\n$ echo !x\n!x\n$"],
    ["reports an unknown history event", ["!x\r"], "$ !x\nbash: !x: event not found\n$"],
    [
      "searches the history with ^R",
      ["echo one\r", "echo two\r", "\x12on", "\r"],
      "$ echo one\none\n$ echo two\ntwo\n$ echo one\none\n$",
    ],
    ["cancels the search with ^G", ["echo one\r", "x", "\x12on", "\x07"], "$ echo one\none\n$ x"],
    [
      "runs a bracketed paste only after Enter",
      ["\x1b[200~echo 1\r\techo 2\r\x1b[201~", "\r"],
      "$ echo 1\n        echo 2\n\n1\n2\n$",
    ],
    ["echoes an unbracketed paste once", ["echo 1\recho 2\rcat\rx\r"], "$ echo 1\n1\n$ echo 2\n2\n$ cat\nx"],
    [
      "recalls a multi-line command as one line",
      ["for i in 1\r", "do\r", "echo $i\r", "done\r", UP],
      "$ for i in 1\n> do\n> echo $i\n> done\n1\n$ for i in 1; do echo $i; done",
    ],
    [
      "runs history in a pipeline",
      ["echo a\r", "history | grep -c echo\r"],
      "$ echo a\na\n$ history | grep -c echo\n2\n$",
    ],
    [
      "interrupts a job with ^C after fg",
      ["sleep 1000 &\r", "fg\r", "\x03", "jobs\r"],
      "$ sleep 1000 &\n[1] 3\n$ fg\nsleep 1000\n^C\n$ jobs\n$",
    ],
    [
      "suspends with ^Z and resumes with fg",
      ["cat\r", "\x1a", "echo b\r", "fg\r", "c\r", "\x04"],
      "$ cat\n^Z\n[1]+  Stopped                 cat\n$ echo b\nb\n$ fg\ncat\nc\nc\n$",
    ],
    ["does not give input to a background job", ["cat &\r", "echo b\r"], "$ cat &\n[1] 3\n$ echo b\nb\n$"],
    [
      "omits line numbers from errors",
      ["echo | x\r", "(x)\r"],
      "$ echo | x\nbash: x: command not found\n$ (x)\nbash: x: command not found\n$",
    ],
    ["interrupts a reading program with ^C", ["cat\r", "a", "\x03", "echo b\r"], "$ cat\na^C\n$ echo b\nb\n$"],
    [
      "lists recent commands with history",
      ["echo a\r", "history 2\r"],
      "$ echo a\na\n$ history 2\n    1  echo a\n    2  history 2\n$",
    ],
  ])("%s", async (_, keys, expected) => {
    expect((await seen(keys)).text).toBe(expected);
  });

  it.each<[string, string, string[], string]>([
    ["a failing command", "PS1='$ '\nnosuch\n", ["echo a\r"], "bash: nosuch: command not found\n$ echo a\na\n$"],
    [
      "a syntax error",
      "PS1='$ '\necho )\n",
      [],
      "bash: ~: line 2: syntax error near unexpected token `)'\nbash: ~: line 2: `echo )'\n$",
    ],
    ["a command interrupted by ^C", "PS1='$ '\nsleep 1000\necho no\n", ["\x03", "echo a\r"], "^C\n$ echo a\na\n$"],
    ["PROMPT_COMMAND", "PS1='$ '\nPROMPT_COMMAND='true'\n", ["false\r", "echo $?\r"], "$ false\n$ echo $?\n1\n$"],
  ])("shows a prompt after a ~/.bashrc with %s", async (_, text, keys, expected) => {
    const layer = folder({ home: folder({ you: folder({ ".bashrc": file(text) }) }) });
    expect((await typed(["bash"], keys, { ...options, layer })).screen.text.replaceAll("/home/you/.bashrc", "~")).toBe(
      expected,
    );
  });

  it("resumes a stopped job with bg", async () => {
    const command = "sh -c 'sleep 0.7; echo a'";
    const { text } = await seen([`${command}\r`, "\x1a", "\r", "bg\r"], { columns: 80, rows: 12 });
    expect(text).toBe(`$ ${command}\n^Z\n[1]+  Stopped                 ${command}\n$\n$ bg\n[1]+ ${command} &\na\n$`);
  });

  it("edits and runs the line with ^X^E", async () => {
    const vi: Program = ({ args, files }) => {
      files.write(args[1], "echo edited\n");
      return 0;
    };
    const { screen } = await typed(["bash"], ["echo", "\x18\x05"], {
      ...options,
      env: { ...options.env, EDITOR: "ed" },
      programs: { ed: vi },
    });
    expect(screen.text).toBe("$ echo edited\nedited\n$");
  });

  it("saves and loads ~/.bash_history", async () => {
    const { files } = await typed(
      ["bash"],
      ["echo a\r", " echo b\r", "HISTCONTROL=ignorespace\r", " echo c\r"],
      options,
    );
    expect(Buffer.from(files.read("/home/you/.bash_history")).toString()).toBe(
      "echo a\n echo b\nHISTCONTROL=ignorespace\n",
    );
    const layer = folder({ home: folder({ you: folder({ ".bash_history": file("echo before\n") }) }) });
    expect((await typed(["bash", "--norc"], [UP, "\r"], { ...options, layer })).screen.text).toContain("\nbefore\n");
  });
});

describe("bash tab completion", () => {
  it.each<[string, string[], string]>([
    ["completes a file name", ["ls a\t"], "$ ls a\\ b.txt"],
    ["completes a quoted file name", ["ls 'a\t"], "$ ls 'a b.txt'"],
    ["completes a file name after =", ["x --file=w\t"], "$ x --file=w.yaml"],
    ["completes the parent directory", ["cd ..\t"], "$ cd ../"],
    ["completes in the middle of a line", ["ls w b", LEFT, LEFT, "\t", "x"], "$ ls w.yamlx b"],
    ["completes only directories for cd", ["cd \t", "s\t"], "$ cd sub/"],
    ["completes a variable", ["echo $HOM\t"], "$ echo $HOME"],
    ["completes a redirection target", ["kube get po > w\t"], "$ kube get po > w.yaml"],
    ["lists candidates on the second Tab", ["ls \t", "\t"], "$ ls\na b.txt  many/    sub/     w.yaml\n$ ls"],
    [
      "asks before listing 100 candidates",
      ["ls many/\t", "\t", "\t", "n", "x"],
      "$ ls many/n\nDisplay all 100 possibilities? (y or n)\n$ ls many/nx",
    ],
    ["completes the words of complete -W", ["serve st\t", "o\t"], "$ serve stop"],
    ["asks a Cobra program for candidates", ["A=1 kube get po\t", "\t", "1\t"], "$ A=1 kube get pods web-1"],
    ["asks a Cobra program after a pipe", ["ls | k get po\t"], "$ ls | k get pods"],
    ["honours Cobra's no-space directive", ["kube get pod/\t", "x"], "$ kube get pod/web-0x"],
    ["completes a flag value", ["kube -o=y\t"], "$ kube -o=yaml"],
    ["honours Cobra's file extension filter", ["kube apply -f w\t"], "$ kube apply -f w.yaml"],
    [
      "shows descriptions of candidates",
      ["kube de\t", "\t"],
      "$ kube de\ndelete    (Delete things)\ndescribe  (Show things)\n$ kube de",
    ],
    ["cancels a slow completion with ^C", ["kube slow \t", "\x03", "x\r"], "$ kube slow x\ndid slow x\n$"],
  ])("%s", async (_, keys, expected) => {
    expect((await seen(keys)).text).toBe(expected);
  });
});
