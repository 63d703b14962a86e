import { appendFileSync, existsSync, lstatSync, mkdtempSync, readdirSync, rmSync, statSync } from "node:fs";
import os from "node:os";
import path from "node:path";
import { PassThrough } from "node:stream";
import { describe, expect, it, onTestFinished } from "vitest";
import type { RunningContainer } from "../../containers/contract/index.js";
import { Disks } from "../../simulation/files/disks.js";
import { ChangeStore } from "../../simulation/files/saved/store.js";
import { cluster, execute } from "./containers.js";

/** Each `resume` starts the container in a new runtime. As in a crash, the earlier one gets no notice. */
function useState(script = "sleep 9999", options = {}) {
  const state = mkdtempSync(path.join(os.tmpdir(), "saved-"));
  onTestFinished(() => rmSync(state, { recursive: true, force: true }));
  const changesFolder = path.join(state, "pods/a/changes");
  const volume = path.join(state, "volumes/a");
  async function resume() {
    const { start, clock } = cluster(state, options);
    const mounts = [{ path: "/volume", source: { kind: "folder", folder: volume } } as const];
    const { container } = start({ command: ["sh", "-ec", script], stdin: true, changesFolder, mounts });
    onTestFinished(() => container.kill());
    const advance = async (ms: number): Promise<void> => {
      await clock.advance(ms);
      await container.whenIdle();
      container.simulation?.restoreChanges();
    };
    await advance(0);
    return Object.assign(container, { advance });
  }
  function openStore(): ChangeStore {
    const store = new ChangeStore(changesFolder, new Disks(state, Date.now));
    store.load();
    return store;
  }
  return { changesFolder, volume, resume, openStore };
}

async function sh(container: RunningContainer, script: string): Promise<string> {
  const { out, error } = await execute(container, ["sh", "-ec", script]);
  return out + error;
}

describe("the saved changes of a container", () => {
  it.each([
    ["echo b >>/d/a; echo c >/c; truncate -s 1 /c", "cat /d/a /c", "a\nb\nc"],
    ["rm -r /d; mkdir /d; touch /d/b", "ls /d", "b\n"],
    ["mv /d /e; echo b >/d", "cat /e/a /d", "a\nb\n"],
    ["sed -i s/a/b/ /d/a; ln -s d/a /l", "cat /l; ls /d", "b\na\n"],
    ["ln /d/a /b; echo b >/b; chown 7:8 /b; chmod 600 /b", "stat -c '%a %u %g %h' /d/a; cat /d/a", "600 7 8 2\nb\n"],
    ["exec 3>/b 4>/d/a; mv /b /c; rm /d/a; echo c >&3; echo d >&4", "cat /c; ls /d", "c\n"],
    ["mkdir /e; mv /bin/seq /e; mv /e /f", "/f/seq 1; test -e /bin/seq || echo gone", "1\ngone\n"],
    ["mkfifo /p", "test -p /p; echo a >/p & cat /p", "a\n"],
    [": >/d/a; touch /b", "stat -c %s /d/a /b", "0\n0\n"],
    ["seq 30000 >/b", "wc -l </b", "30000\n"],
  ])("survive repeated crashes: %s", async (change, check, expected) => {
    const { resume } = useState("mkdir /d; echo a >/d/a; sleep 9999");
    const first = await resume();
    expect(await sh(first, change)).toBe("");
    expect(await sh(await resume(), `touch /other; ${check}`)).toBe(expected);
    const last = await resume();
    expect(await sh(last, check)).toBe(expected);
    expect(last.simulation?.rootFsUsedBytes()).toBe(first.simulation?.rootFsUsedBytes());
  });

  it("include those of an attached shell that is still open, but not those of the command or a probe", async () => {
    const { resume, changesFolder } = useState("touch /own; exec sh");
    const container = await resume();
    const stdin = new PassThrough();
    container.attach({ stdin });
    await container.exec(["touch", "/probed"], {}, undefined, () => {}).exited;
    await sh(container, "cat /own >/volume/a 2>/dev/null");
    expect(existsSync(changesFolder)).toBe(false);
    stdin.write("echo a >/a\n");
    await expect.poll(() => container.exec(["test", "-s", "/a"], {}, undefined, () => {}).exited).toBe(0);
    expect(await sh(await resume(), "cat /a")).toBe("a\n");
  });

  it.each(["sleep 5; mkdir /d; sleep 9999", "sleep 5; mkdir /d; echo old >/d/a; httpd -f"])(
    "are kept by a command that starts late: %s",
    async (script) => {
      const { resume } = useState(script);
      for (const command of ["echo new | tee /d/a", "cat /d/a"]) {
        const container = await resume();
        await container.advance(5000);
        expect(await sh(container, command)).toBe("new\n");
      }
    },
  );

  it("outlast a full disk and a torn journal, and leave nothing of temporary files", async () => {
    let hasRoom = true;
    const { resume, changesFolder } = useState(undefined, { hasDiskRoom: () => hasRoom });
    const container = await resume();
    await sh(container, "echo a >/a; for i in $(seq 260); do touch /$i; rm /$i; done");
    const journal = path.join(changesFolder, "journal");
    expect(statSync(journal).size).toBeLessThan(50_000);
    hasRoom = false;
    for (const change of ["echo b >>/a", "echo b >/a", "touch /c"])
      expect(await sh(container, change)).toContain("No space left");
    expect(readdirSync(changesFolder)).toHaveLength(2);
    appendFileSync(journal, 'null\n{"path":"/a","node":{"ki');
    const resumed = await resume();
    hasRoom = true;
    await sh(resumed, "echo d >/d");
    expect(await sh(await resume(), "cat /a /d")).toBe("a\nd\n");

    for (const name of readdirSync(changesFolder)) if (name !== "journal") rmSync(path.join(changesFolder, name));
    expect(await sh(await resume(), "cat /a")).toContain("No such file");
  });
});

describe("the limits of saved changes", () => {
  it("allow 10,000 paths, which can still be changed and removed", async () => {
    const { resume, changesFolder } = useState();
    await sh(await resume(), "touch /a");
    const removals = Array.from({ length: 9998 }, (_, i) => `${JSON.stringify({ path: `/${i}`, isNew: false })}\n`);
    appendFileSync(path.join(changesFolder, "journal"), removals.join(""));

    const container = await resume();
    expect(await sh(container, "touch /b")).toBe("");
    expect(await sh(container, "touch /c")).toContain("No space left");
    expect(await sh(container, "echo a >/a; rm /b; echo d >/d")).toBe("");
    expect(await sh(await resume(), "cat /a /d; test -e /c || echo unsaved")).toBe("a\nd\nunsaved\n");
  });

  it("allow 256 MiB, and free the space of a removed file", () => {
    const { openStore, changesFolder } = useState();
    const store = openStore();
    const byte = new Uint8Array(1);
    const limit = 256 * 1024 * 1024;
    const entry = { path: "/a", isNew: true, followsListen: false };
    const content = store.addContent(new Uint8Array());
    store.put({ ...entry, node: { kind: "file", content, mode: 0o644, uid: 0, gid: 0, modified: 0 } });

    // The file is sparse, so it takes almost no disk space.
    store.writeContent(content, limit - 1, byte);
    expect(() => store.writeContent(content, limit, byte)).toThrow("No space left");
    expect(() => store.addContent(byte)).toThrow("No space left");
    store.put(entry);
    expect(readdirSync(changesFolder)).toEqual(["journal"]);
    expect(store.readContent(store.addContent(byte))).toHaveLength(1);
  });
});

it("keeps a volume's named pipe as a regular file on the host", async () => {
  const { resume, volume } = useState();
  expect(await sh(await resume(), "cd /volume; mkfifo a; chmod 600 a; chown 7 a; mv a b; ln b c")).toBe("");
  const container = await resume();
  expect(await sh(container, "cd /volume; stat -c %A b; cat c & echo hi >b; wait")).toBe("prw-------\nhi\n");
  expect(lstatSync(path.join(volume, "b")).isFile()).toBe(true);
  expect(await sh(container, "cd /volume; rm b c; touch b; stat -c %A b")).toBe("-rw-r--r--\n");
});
