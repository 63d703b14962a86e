import { describe, expect, it } from "vitest";
import { typed } from "./typing.js";

// Each screen is that of bash 5.2. The text after its prompts is typed, one line at a time.
describe("a continued line", () => {
  const screenAfter = async (keys: readonly string[]): Promise<string> =>
    (await typed(["bash", "--norc"], keys, { env: { PS1: "$ ", TERM: "xterm" } })).screen.text.trimEnd();

  it.each([
    ["a backslash", "$ echo a; echo b \\\n> c\na\nb c"],
    ["backslashes within words", "$ ec\\\n> ho a\\\n> \\\n> b\nab"],
    ["an escaped backslash", "$ echo a\\\\\na\\"],
    ["a backslash in a comment", "$ echo a # b \\\na"],
    ["a backslash before a pipe", "$ echo a \\\n> | tr a b\nb"],
    ["a pipe", "$ echo a |\n>\n> tr a b\nb"],
    ["a double quote", '$ echo "a\\\n> b"\nab'],
    ["an exclamation mark in a single quote", "$ echo 'a\n> !b'\na\n!b"],
    ["an exclamation mark in a here-document", "$ cat <<E\n> #!/bin/sh\n> a!b\n> E\n#!/bin/sh\na!b"],
    ["a backslash in a here-document", "$ cat <<E\n> a\\\n> E\n> E\naE"],
    ["a backslash in a quoted here-document", "$ cat <<'E'\n> a\\\n> E\na\\"],
  ])("handles %s", async (_name, screen) => {
    const keys = [...screen.matchAll(/^[$>] ?(.*)/gm)].map(([, line]) => `${line}\r`);
    expect(await screenAfter(keys)).toBe(`${screen}\n$`);
  });

  it.each([
    ["is dropped by ^C", ["echo a \\\r", "\x03"], /^\$ echo a \\\n> \^C\n\$$/],
    ["ends a here-document at ^D", ["cat <<E\r", "a\r", "\x04"], /\na\n\$$/],
    ["ends at a here-document with an error", ["cat <<E\r", "a`b\r", "E\r"], /\nbash: .*\n\$$/],
    ["is recalled as one line", ["echo a\\\r", " b\r", "\x1b[A"], /\n\$ echo a b$/],
    ["is recalled without breaking an array", ["x=(a\r", "b); echo $x\r", "\x1b[A\r"], /\na\n\$$/],
    [
      "runs the pasted lines before it only once",
      ["\x1b[200~echo a\recho b |\x1b[201~\r", "cat\r"],
      /\na\n> cat\nb\n\$$/,
    ],
    ["keeps ! in a pasted here-document", ["\x1b[200~cat <<E\ra!b\rE\x1b[201~\r"], /\nE\na!b\n\$$/],
  ])("%s", async (_name, keys, screen) => expect(await screenAfter(keys)).toMatch(screen));

  it.each(["bash", "dash", "ash"])("is also joined when %s reads a pipe", async (shell) => {
    const { shown } = await typed(["sh", "-c", `(echo 'echo a \\'; sleep 0.1; echo b) | ${shell}`], [""]);
    expect(shown).toBe("a b\n");
  });
});

describe("a shell on a terminal", () => {
  const [UP, END, STOP] = ["\x1b[A", "\x04", "\x03"];
  it.each([
    [
      "numbers error lines in dash",
      "dash",
      ["nosuch\r", "x=1\r", "nosuch\r"],
      "# nosuch\ndash: 1: nosuch: not found\n# x=1\n# nosuch\ndash: 3: nosuch: not found\n# ",
    ],
    [
      "shows the working directory in ash's prompt",
      "ash",
      ["nosuch\r", "cd /\r"],
      "/tmp # nosuch\nash: nosuch: not found\n/tmp # cd /\n/ # ",
    ],
    [
      "continues after a syntax error in bash",
      "bash",
      ["echo )\r", "cd /\r"],
      "root@web-0:/tmp# echo )\nbash: syntax error near unexpected token `)'\nroot@web-0:/tmp# cd /\nroot@web-0:/# ",
    ],
    [
      "does not mistake the word interrupted for ^C",
      "ash",
      ["interrupted\r"],
      "/tmp # interrupted\nash: interrupted: not found\n/tmp # ",
    ],
    [
      "interrupts sleep with ^C",
      "ash",
      ["sleep 9\r", STOP, "echo $?\r"],
      "/tmp # sleep 9\n^C\n/tmp # echo $?\n130\n/tmp # ",
    ],
    [
      "interrupts a busy loop with ^C",
      "ash",
      ["while :; do :; done\r", STOP, "echo $?\r"],
      "/tmp # while :; do :; done\n^C\n/tmp # echo $?\n130\n/tmp # ",
    ],
    [
      "shows a continuation prompt",
      "ash",
      ["if true\r", "then echo x; fi\r"],
      "/tmp # if true\n> then echo x; fi\nx\n/tmp # ",
    ],
    [
      "recalls history with the up arrow",
      "ash",
      ["echo a\r", `${UP}\r`],
      "/tmp # echo a\na\n/tmp # \r/tmp # echo a\x1b[J\na\n/tmp # ",
    ],
    [
      "lists and kills jobs in dash",
      "dash",
      ["sleep 9 &\r", "jobs\r", "kill %1\r", "\r"],
      "# sleep 9 &\n# jobs\n[1] + Running                    sleep 9\n# kill %1\n[1] + Terminated                 sleep 9\n# \n# ",
    ],
    [
      "reports finished jobs in bash",
      "bash",
      ["sleep 0.1 &\r", "\r"],
      "root@web-0:/tmp# sleep 0.1 &\n[1] 3\nroot@web-0:/tmp# \n[1]+  Done                    sleep 0.1\nroot@web-0:/tmp# ",
    ],
  ])("%s", async (_name, shell, texts, expected) => {
    const { shown, status } = await typed([shell], texts);
    expect([shown, status]).toEqual([expected, undefined]);
  });

  it.each([
    ["dash on exit", "dash", "exit 3\r", 3, "# exit 3\n"],
    ["bash on exit", "bash", "exit 3\r", 3, "root@web-0:/tmp# exit 3\nexit\n"],
    ["ash on ^D", "ash", END, 0, "/tmp # \n"],
    ["bash on ^D", "bash", END, 0, "root@web-0:/tmp# exit\n"],
  ])("exits %s", async (_name, shell, text, code, expected) => {
    expect(await typed([shell], [text])).toMatchObject({ shown: expected, status: code });
  });
});
