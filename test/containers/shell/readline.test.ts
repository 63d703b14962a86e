import { describe, expect, it } from "vitest";
import { file, folder } from "../../../containers/files/layer.js";
import type { Program } from "../../../containers/program.js";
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

describe("a line in bash", () => {
  it.each<[string, string[], string]>([
    ["characters of two columns", ["echo 한글", LEFT, "x\r"], "$ echo 한x글\n한x글\n$"],
    [
      "they wrap together",
      ["echo 12345678901234567890123456789012한", LEFT, LEFT, "x"],
      "$ echo 1234567890123456789012345678901x2\n한",
    ],
    ["^K and ^Y", ["abc def", `${ALT}b`, "\x0b", "\x01", "\x19", " "], "$ def abc"],
    ["^W, twice, and ^Y", ["echo a-b c-d", "\x17", "\x17", "x ", "\x19"], "$ echo x a-b c-d"],
    ["^_ takes back", ["echo abc", "\x17", "x", "\x1f", "\x1f"], "$ echo abc"],
    ["^T", ["ab", "\x14", LEFT, LEFT, "c", RIGHT, "\x14"], "$ cab"],
    [
      "Alt+. goes back",
      ["echo a 'b c'\r", "echo d\r", `${ALT}.`, `${ALT}.`],
      "$ echo a 'b c'\na b c\n$ echo d\nd\n$ 'b c'",
    ],
    [
      "!! and !$",
      ["echo a b\r", 'echo !$ "x!"\r', "!!\r"],
      '$ echo a b\na b\n$ echo !$ "x!"\necho b "x!"\nb x!\n$ !!\necho b "x!"\nb x!\n$',
    ],
    ["no event after set +H", ["set +H\r", "echo !x\r"], "$ set +H\n$ echo !x\n!x\n$"],
    ["an event that is not there", ["!x\r"], "$ !x\nbash: !x: event not found\n$"],
    ["^R", ["echo one\r", "echo two\r", "\x12on", "\r"], "$ echo one\none\n$ echo two\ntwo\n$ echo one\none\n$"],
    ["^G leaves the search", ["echo one\r", "x", "\x12on", "\x07"], "$ echo one\none\n$ x"],
    [
      "what is pasted runs after Enter",
      ["\x1b[200~echo 1\r\techo 2\r\x1b[201~", "\r"],
      "$ echo 1\n        echo 2\n\n1\n2\n$",
    ],
    [
      "lines without the marks of a paste are shown once",
      ["echo 1\recho 2\rcat\rx\r"],
      "$ echo 1\n1\n$ echo 2\n2\n$ cat\nx",
    ],
    [
      "a command of several lines comes back as one",
      ["for i in 1\r", "do\r", "echo $i\r", "done\r", UP],
      "$ for i in 1\n> do\n> echo $i\n> done\n1\n$ for i in 1; do echo $i; done",
    ],
    ["history in a pipe", ["echo a\r", "history | grep -c echo\r"], "$ echo a\na\n$ history | grep -c echo\n2\n$"],
    [
      "^C after fg",
      ["sleep 1000 &\r", "fg\r", "\x03", "jobs\r"],
      "$ sleep 1000 &\n[1] 3\n$ fg\nsleep 1000\n^C\n$ jobs\n$",
    ],
    [
      "^Z and fg",
      ["cat\r", "\x1a", "echo b\r", "fg\r", "c\r", "\x04"],
      "$ cat\n^Z\n[1]+  Stopped                 cat\n$ echo b\nb\n$ fg\ncat\nc\nc\n$",
    ],
    ["a job in the background does not read", ["cat &\r", "echo b\r"], "$ cat &\n[1] 3\n$ echo b\nb\n$"],
    [
      "errors name no line",
      ["echo | x\r", "(x)\r"],
      "$ echo | x\nbash: x: command not found\n$ (x)\nbash: x: command not found\n$",
    ],
    ["^C at a program that reads", ["cat\r", "a", "\x03", "echo b\r"], "$ cat\na^C\n$ echo b\nb\n$"],
    ["history", ["echo a\r", "history 2\r"], "$ echo a\na\n$ history 2\n    1  echo a\n    2  history 2\n$"],
  ])("%s", async (_, keys, expected) => {
    expect((await seen(keys)).text).toBe(expected);
  });

  it.each<[string, string, string[], string]>([
    ["an error in it", "PS1='$ '\nnosuch\n", ["echo a\r"], "bash: nosuch: command not found\n$ echo a\na\n$"],
    [
      "a syntax error",
      "PS1='$ '\necho )\n",
      [],
      "bash: ~: line 2: syntax error near unexpected token `)'\nbash: ~: line 2: `echo )'\n$",
    ],
    ["^C", "PS1='$ '\nsleep 1000\necho no\n", ["\x03", "echo a\r"], "^C\n$ echo a\na\n$"],
    [
      "a command before each prompt",
      "PS1='$ '\nPROMPT_COMMAND='true'\n",
      ["false\r", "echo $?\r"],
      "$ false\n$ echo $?\n1\n$",
    ],
  ])("~/.bashrc with %s", async (_, text, keys, expected) => {
    const layer = folder({ home: folder({ you: folder({ ".bashrc": file(text) }) }) });
    expect((await typed(["bash"], keys, { ...options, layer })).screen.text.replaceAll("/home/you/.bashrc", "~")).toBe(
      expected,
    );
  });

  it("a stopped job writes again after bg", async () => {
    const command = "sh -c 'sleep 0.7; echo a'";
    const { text } = await seen([`${command}\r`, "\x1a", "\r", "bg\r"], { columns: 80, rows: 12 });
    expect(text).toBe(`$ ${command}\n^Z\n[1]+  Stopped                 ${command}\n$\n$ bg\n[1]+ ${command} &\na\n$`);
  });

  it("^X^E opens an editor, and runs what it leaves", async () => {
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

  it("lines are there in the next shell", async () => {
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

describe("TAB in bash", () => {
  it.each<[string, string[], string]>([
    ["a file", ["ls a\t"], "$ ls a\\ b.txt"],
    ["a file in quotes", ["ls 'a\t"], "$ ls 'a b.txt'"],
    ["a value", ["x --file=w\t"], "$ x --file=w.yaml"],
    ["the folder above", ["cd ..\t"], "$ cd ../"],
    ["a word before others", ["ls w b", LEFT, LEFT, "\t", "x"], "$ ls w.yamlx b"],
    ["folders for cd", ["cd \t", "s\t"], "$ cd sub/"],
    ["a variable", ["echo $HOM\t"], "$ echo $HOME"],
    ["a target", ["kube get po > w\t"], "$ kube get po > w.yaml"],
    ["the second one lists", ["ls \t", "\t"], "$ ls\na b.txt  many/    sub/     w.yaml\n$ ls"],
    [
      "it asks before it lists many",
      ["ls many/\t", "\t", "\t", "n", "x"],
      "$ ls many/n\nDisplay all 100 possibilities? (y or n)\n$ ls many/nx",
    ],
    ["words that `complete` names", ["serve st\t", "o\t"], "$ serve stop"],
    ["a program is asked", ["A=1 kube get po\t", "\t", "1\t"], "$ A=1 kube get pods web-1"],
    ["after a pipe, too", ["ls | k get po\t"], "$ ls | k get pods"],
    ["no space follows where the program says so", ["kube get pod/\t", "x"], "$ kube get pod/web-0x"],
    ["the value of a flag", ["kube -o=y\t"], "$ kube -o=yaml"],
    ["files with the program's endings", ["kube apply -f w\t"], "$ kube apply -f w.yaml"],
    [
      "what words mean",
      ["kube de\t", "\t"],
      "$ kube de\ndelete    (Delete things)\ndescribe  (Show things)\n$ kube de",
    ],
    ["^C ends the wait for a program", ["kube slow \t", "\x03", "x\r"], "$ kube slow x\ndid slow x\n$"],
  ])("%s", async (_, keys, expected) => {
    expect((await seen(keys)).text).toBe(expected);
  });
});
