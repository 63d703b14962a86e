import { describe, expect, it } from "vitest";
import { file, folder, link } from "../../../simulation/files/layer.js";
import { boot } from "../boot.js";
import { cluster, typed } from "../containers.js";

const layer = folder({
  etc: folder({ debian_version: file("13\n") }),
  tmp: folder({ f: file("one two one\nthree\n"), folder: folder({}), link: link("f"), run: file("", { mode: 0o755 }) }),
});
const visible = (text: string): string => text.replaceAll("\x1b[", "^");

// as the real ones print them
describe("coloured output", () => {
  it.each([
    ["-n one f", "^32m^K1^m^K^36m^K:^m^K^01;31m^Kone^m^K two ^01;31m^Kone^m^K\n"],
    ["-H three f", "^35m^Kf^m^K^36m^K:^m^K^01;31m^Kthree^m^K\n"],
    ["-o two f", "^01;31m^Ktwo^m^K\n"],
    ["-v one f", "three\n"],
    ["-c one f", "1\n"],
  ])("matches GNU for grep --color=always %s", async (args, expected) => {
    expect(visible((await boot({ layer }).run(["sh", "-c", `cd /tmp; grep --color=always ${args}`])).out)).toBe(
      expected,
    );
  });

  it("is off for grep --color=auto without a terminal", async () => {
    expect((await boot({ layer }).run(["grep", "--color=auto", "three", "/tmp/f"])).out).toBe("three\n");
  });

  it("marks directories, symlinks and executables in ls", async () => {
    expect(visible((await boot({ layer }).run(["ls", "--color=always", "/tmp"])).out)).toBe(
      "f\n^01;34mfolder^0m\n^01;36mlink^0m\n^01;32mrun^0m\n",
    );
  });

  it.each([
    ["ubuntu", "^01;34mb^0m"],
    ["debian", "b"],
  ])("follows root's default ls alias in an interactive %s shell", async (image, shown) => {
    const { container } = cluster().start({ image: `docker.io/library/${image}`, command: ["sleep", "1000"] });
    const text = await typed(container, ["bash"], ["mkdir -p /srv/a/b", "ls /srv/a", "exit"]);
    expect(visible(text)).toContain(`ls /srv/a\n^?2004l\r${shown}\n`);
  });
});
