import { readdirSync, readFileSync, renameSync, symlinkSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { pollUntil } from "../../support/cluster.js";
import { exec } from "../../support/exec.js";
import { claim } from "../../support/manifests.js";
import { READS, WRITES } from "./attempts.js";
import { all, type Machine, machine, PRIVATE } from "./machine.js";

let m: Machine;
let before: unknown;
beforeEach(async () => {
  m = await machine();
  before = all(m.outside);
});
afterEach(() => m.stop());

const DATA = [{ name: "v", persistentVolumeClaim: { claimName: "data" } }];
const NODE = [{ name: "v", hostPath: { path: "/srv" } }];

describe("a mounted folder that another pod replaces with a symlink", () => {
  it.each([
    ["a PVC", "claim", DATA, { subPath: "x/outside" }, DATA],
    ["a hostPath", "node", NODE, {}, [{ name: "v", hostPath: { path: "/srv/x/outside" } }]],
  ])("does not expose host files on %s", async (_, name, whole, part, volumes) => {
    if (name === "claim") await m.create("persistentvolumeclaims", claim("data", { storageClassName: "standard" }));
    const [first, other] = [`${name}-all`, `${name}-part`];
    await m.createPod(first, { containers: [{ volumeMounts: [{ name: "v", mountPath: "/all" }] }], volumes: whole });
    await m.createPod(other, { containers: [{ volumeMounts: [{ name: "v", mountPath: "/part", ...part }] }], volumes });
    const open = exec(m.cluster, other, [
      "sh",
      "-c",
      "cd /part; exec 3>>diary; echo open; read; echo mine >&3; cat diary /part/diary; echo mine > new",
    ]);
    await open.waitForOutput("open");

    const folder =
      name === "claim"
        ? await m.folderOf("data")
        : join(m.state, "nodes", readdirSync(join(m.state, "nodes")).filter((n) => !n.startsWith("."))[0], "srv");
    expect(await m.run(first, `mv /all/x /all/y; ln -s ${dirname(m.outside)} /all/x`)).toEqual({ text: "", code: 0 });
    expect(readFileSync(join(folder, "x", "outside", "diary"), "utf8")).toContain(PRIVATE);

    open.type("\n");
    expect(await open.ended).toEqual({ text: "open\nmine\nmine\n", code: 0 });
    expect(await m.run(first, "cat /all/y/outside/new")).toEqual({ text: "mine\n", code: 0 });
    const scripts = [...Object.values(READS), ...Object.values(WRITES)].map(
      (script) => `rm -rf /tmp/try; mkdir /tmp/try; (cd /tmp/try; T=/part; ${script})`,
    );
    expect((await m.run(other, scripts.join("\n"))).text).not.toContain(PRIVATE);
    expect(all(m.outside)).toEqual(before);
  });
});

describe("volume cleanup", () => {
  it("does not follow symlinks when a pod, claim, node is deleted", async () => {
    const volumes = [
      { name: "e", emptyDir: {} },
      { name: "n", hostPath: { path: "/" } },
      { name: "c", persistentVolumeClaim: { claimName: "gone" } },
    ];
    const volumeMounts = volumes.map(({ name }) => ({ name, mountPath: `/${name}` }));
    await m.create("persistentvolumeclaims", claim("gone", { storageClassName: "standard" }));
    await m.createPod("gone", { containers: [{ volumeMounts }], volumes });
    const links = volumeMounts.map(
      ({ mountPath }) =>
        `mkdir ${mountPath}/d; for at in ${mountPath} ${mountPath}/d; do ln -s ${m.outside} $at/link; ln -s ${m.outside}/diary $at/file; done`,
    );
    expect(await m.run("gone", links.join("; "))).toEqual({ text: "", code: 0 });
    // also replace the whole volume with a symlink
    const folder = await m.folderOf("gone");
    renameSync(folder, `${folder}-moved`);
    symlinkSync(m.outside, folder);
    expect((await m.run("gone", "cat /c/diary; echo mine > /c/new; rm -rf /c/*")).text).not.toContain(PRIVATE);
    const { body } = await m.api.get("/api/v1/namespaces/default/pods/gone");
    await m.remove("pods", "gone");
    await m.remove("persistentvolumeclaims", "gone");
    await m.api.request("DELETE", `/api/v1/nodes/${body.spec.nodeName}`);
    const names = [body.metadata.uid, basename(folder), body.spec.nodeName];
    const left = (): string[] =>
      ["pods", "volumes", "nodes"].flatMap((group) =>
        readdirSync(join(m.state, group)).filter((name) => names.some((part) => name.includes(part))),
      );
    await pollUntil(left, ({ length }) => length === 1);
    expect(left()).toEqual([`${basename(folder)}-moved`]);
    expect(all(m.outside)).toEqual(before);
  });
});
