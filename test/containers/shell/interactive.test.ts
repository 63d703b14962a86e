import { describe, expect, it } from "vitest";
import { typed } from "./typing.js";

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
