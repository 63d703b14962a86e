import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import os from "node:os";
import path from "node:path";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { createOperatorHome } from "../../../testing/explore/home.js";

describe("the operator's home folder", () => {
  let folder: string;
  beforeEach(() => {
    folder = mkdtempSync(path.join(os.tmpdir(), "explore-home-"));
  });
  afterEach(() => rmSync(folder, { recursive: true }));

  function save(name: string, text: string): string {
    const file = path.join(folder, name);
    mkdirSync(path.dirname(file), { recursive: true });
    writeFileSync(file, text);
    return file;
  }
  const create = (env = {}) => createOperatorHome(save("kubeconfig", "fork"), path.join(folder, "user"), env);

  it("has the fork's kubeconfig and the user's other files, which its removal leaves alone", async () => {
    const names = [".kube/config", ".venv/bin/python", ".netrc"];
    for (const name of names) save(`user/${name}`, "own");
    const read = (home = "") => names.map((name) => readFileSync(path.join(home, name), "utf8"));
    const { env, remove } = create();
    expect(read(env.HOME)).toEqual(["fork", "own", "own"]);
    await remove();
    expect(existsSync(env.HOME ?? folder)).toBe(false);
    expect(read(path.join(folder, "user"))).toEqual(["own", "own", "own"]);
  });

  it("keeps Go's folder where it is, even if the user's home does not exist", () => {
    expect(create().env.GOPATH).toBe(path.join(folder, "user/go"));
    expect(create({ GOPATH: "/opt/go" }).env.GOPATH).toBe("/opt/go");
    expect(create({ GOENV: save("go-env", "GOPATH=/opt/go\n") }).env).not.toHaveProperty("GOPATH");
  });
});
