import { describe, expect, it } from "vitest";
import type { ProcessFiles } from "../../../../simulation/files/files.js";
import { readConfig } from "../../../../simulation/servers/redis/config.js";

const read = (args: string[]) => readConfig({} as ProcessFiles, args);

describe("the arguments of redis-server", () => {
  it.each<[string[], Record<string, string>]>([
    [["--port 7000", "--maxmemory 1kb"], { port: "7000", maxmemory: "1024" }],
    [["--save 30", "2", "--save", "90 1"], { save: "30 2 90 1" }],
    [['--save ""'], { save: "" }],
    [["--save", '""'], { save: "" }],
    [["--save", "--port", "7000"], { save: "", port: "7000" }],
    [["--sentinel", "--port", "7000"], { port: "7000" }],
    [['--requirepass "two words"'], { requirepass: "two words" }],
    [["--requirepass", '"quoted"'], { requirepass: '"quoted"' }],
    [["--requirepass", "--dashes"], { requirepass: "--dashes" }],
    [["--requirepass", ""], { requirepass: "" }],
    [["--port 7000\nappendonly yes\n"], { port: "7000", appendonly: "yes" }],
  ])("reads %j", (args, settings) => {
    const config = read(args);
    for (const [name, value] of Object.entries(settings)) expect(config.get(name)).toBe(value);
  });

  it.each([[["--port 7000 --appendonly yes"]], [["--requirepass", "--appendonly", "yes"]], [["--requirepass"]]])(
    "rejects %j",
    (args) => expect(() => read(args)).toThrow("wrong number of arguments"),
  );

  it("rejects a line break within the quotes of an option", () => {
    expect(() => read(["--requirepass 'abc\n'"])).toThrow(
      ">>> 'requirepass 'abc'\nUnbalanced quotes in configuration line",
    );
    expect(read(["--requirepass", "abc\n"]).get("requirepass")).toBe("abc\n");
  });
});

describe("the configuration file of redis-server", () => {
  const readFile = (text: string) =>
    readConfig({ folder: "/", read: () => Buffer.from(text) } as unknown as ProcessFiles, ["redis.conf"]);

  it.each([
    ['requirepass  "abc" # a comment', "wrong number of arguments"],
    ["requirepass", "wrong number of arguments"],
    ['requirepass ab"c', "Unbalanced quotes in configuration line"],
    ['requirepass "a"b', "Unbalanced quotes in configuration line"],
  ])("rejects %s", (line, error) => expect(() => readFile(line)).toThrow(`>>> '${line}'\n${error}`));

  it.each([
    ['requirepass a"b c"', "ab c"],
    ['requirepass "a\\" b"', 'a" b'],
    ["  # it's a comment\r\nrequirepass a#b\r\n", "a#b"],
  ])("reads %j", (text, password) => expect(readFile(text).get("requirepass")).toBe(password));
});
