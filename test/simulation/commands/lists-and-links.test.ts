import { setImmediate } from "node:timers/promises";
import { describe, expect, it, onTestFinished } from "vitest";
import { cluster, execute } from "../containers.js";

function startDebian() {
  const { container } = cluster().start({ image: "docker.io/library/debian:12", command: ["sleep", "infinity"] });
  onTestFinished(() => container.kill());
  return { container, run: (script: string) => execute(container, ["bash", "-c", `cd /tmp; exec 2>&1; ${script}`]) };
}

describe("grep with a long list of patterns", () => {
  it("subtracts one list from another", async () => {
    expect((await startDebian().run("seq 30000 >a; seq 2 30001 | grep -vxFf a")).out).toBe("30001\n");
  });

  it.each(["", "-F", "-x", "-w", "-o", "-oiw", "-vi", "-x -e ''", "--color=always"])(
    "selects what a short list does with '%s'",
    async (flags) => {
      const { run } = startDebian();
      await run("printf '%s\\n' tea teapot c.p é >short; seq 200 >unused");
      const grep = `printf '%s\\n' tea 'a teapot, TEA' steam tea_ cup c.p '' é É | grep -n ${flags} -f short`;
      const { out } = await run(grep);
      expect(await run(`${grep} -f unused`)).toMatchObject({ code: 0, out });
    },
  );
});

describe("a command that follows links", () => {
  // The results are those of GNU's programs.
  it.each([
    ["grep -R x d", 0, "grep: d/a: warning: recursive directory loop\nd/f:x\n"],
    ["grep -Rs x d", 0, "d/f:x\n"],
    ["mkdir g; ln -s ../d g/1; ln -s ../d g/2; grep -Rs x g", 0, "g/1/f:x\ng/2/f:x\n"],
    ["find -L d", 1, "d\nfind: File system loop detected; 'd/a' is part of the same file system loop as 'd'.\nd/f\n"],
    ["ls -RL d", 2, "d:\na\nf\nls: d/a: not listing already-listed directory\n"],
    ["cp -rL d e", 1, "cp: cannot copy cyclic symbolic link 'd/a'\n"],
    ["cp -a d e; diff -r d e", 2, "diff: d/a: recursive directory loop\n"],
    ["ln -s l l; realpath l", 1, "realpath: l: Too many levels of symbolic links\n"],
  ])("stops at a loop: %s", async (command, code, out) => {
    expect(await startDebian().run(`mkdir d; echo x >d/f; ln -s . d/a; ${command}`)).toMatchObject({ code, out });
  });

  it.each(["grep -R x 1", "diff -r 1 1/"])("yields while it walks a billion paths: %s", async (command) => {
    const { container, run } = startDebian();
    await run("mkdir {1..31}; for i in {1..30}; do ln -s ../$((i+1)) $i/a; ln -s ../$((i+1)) $i/b; done");
    const walk = run(command);
    for (let turn = 0; turn < 10; turn++) await setImmediate();
    expect((await run("echo alive")).out).toBe("alive\n");
    container.kill();
    expect((await walk).code).toBe(137);
  });
});
