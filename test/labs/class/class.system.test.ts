import { cpSync, existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { type AddressInfo, createServer } from "node:net";
import os from "node:os";
import path from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { connect } from "../../../client/remote/cluster-api.js";
import { type LabClass, openClass } from "../../../labs/class/class.js";
import { writeHandouts } from "../../../labs/class/handouts.js";
import { clearClusterState } from "../../../labs/engine/forget.js";
import type { Board, Kit } from "../../../ui/protocol/class.js";
import type { CheckResult, LabCourse } from "../../../ui/protocol/lab.js";
import { createPageApi, type PageApi } from "../../../ui/requests/api.js";
import { buildOnce, mockube } from "../../cli/mockube.js";
import { HttpClient } from "../../support/http.js";

const LAB = `level: beginner
minutes: 10
steps:
- checks: [{name: first, get: configmap/first, holds: "true"}]
  solution: kubectl create configmap first
- checks: [{name: second, get: configmap/second, holds: "true"}]
  solution: kubectl create configmap second
`;
const WORDS =
  "# Maps\n\n## One\n\nCreate it.\n\n### Missing: first\nno first\n\n## Two\n\nAnd this.\n\n### Missing: second\nno second\n";

let folder: string;
let lab: string;
let opened: LabClass;
const at = (link: string): PageApi => {
  const [base, token] = link.split("/#") as [string, string];
  return createPageApi(token, base);
};
const learner = (name: string) => opened.learners.find((candidate) => candidate.name === name) ?? opened.learners[0];
const kubeconfigOf = (of: string, id: string): string => path.join(of, "kubeconfigs", id);
const board = async (): Promise<Board["learners"]> => (await at(opened.boardLink).request<Board>("/board")).learners;

async function createMap(kubeconfig: string, name: string): Promise<number> {
  const api = await connect(kubeconfig);
  return (await api.request("POST", "/api/v1/namespaces/default/configmaps", { metadata: { name } })).code;
}

beforeAll(async () => {
  buildOnce();
  folder = mkdtempSync(path.join(os.tmpdir(), "class-"));
  lab = path.join(folder, "maps");
  mkdirSync(path.join(lab, "files"), { recursive: true });
  writeFileSync(path.join(lab, "lab.yaml"), LAB);
  writeFileSync(path.join(lab, "en.md"), WORDS);
  writeFileSync(path.join(lab, "files/map.yaml"), "kind: ConfigMap\n");
  opened = await openClass({
    folder: path.join(folder, "open"),
    address: { bindAddress: "127.0.0.1", host: "127.0.0.1" },
    names: ["Ana", "김민수"],
    lab,
    port: 0,
    language: "en",
    pace: "instant",
  });
  await writeHandouts(folder, opened);
});
afterAll(async () => {
  await opened?.stop();
  rmSync(folder, { recursive: true, force: true });
});

describe("a class", () => {
  it("shows each learner's progress on the board, and resets a step", async () => {
    const page = at(learner("Ana").link);
    expect(await page.request<LabCourse>("/lab")).toMatchObject({ title: "Maps", step: 0, steps: 2, terminal: false });
    expect((await page.request<CheckResult>("/lab/check", {})).missing.map(({ text }) => text)).toEqual(["no first"]);
    expect(await board()).toMatchObject([
      { name: "Ana", step: 0, missing: ["no first"], vain: 1, hasOpenedPage: true },
      { name: "김민수", step: 0, vain: 0, hasOpenedPage: false },
    ]);
    expect(await createMap(kubeconfigOf(folder, "ana"), "first")).toBe(201);
    expect(await page.request<LabCourse>("/lab/next", {})).toMatchObject({ step: 1 });
    expect((await board())[0]).toMatchObject({ step: 1, vain: 0 });
    expect(await createMap(kubeconfigOf(folder, "ana"), "extra")).toBe(201);
    const { begun } = await page.request<LabCourse>("/lab");
    await at(opened.boardLink).request("/board/reset?learner=ana", {});
    // the new start time makes the learner's page clear its check results
    expect((await page.request<LabCourse>("/lab")).begun).toBeGreaterThan(begun);
    expect(await createMap(kubeconfigOf(folder, "ana"), "extra")).toBe(201);
    expect(await createMap(kubeconfigOf(folder, "ana"), "first")).toBe(409);
  });
  it("keeps the progress when a learner deletes all ConfigMaps, and a reset restores the others", async () => {
    const page = at(learner("Ana").link);
    const api = await connect(kubeconfigOf(folder, "ana"));
    for (const namespace of ["default", "kube-system", "kube-system"]) {
      expect((await api.request("DELETE", `/api/v1/namespaces/${namespace}/configmaps`)).code).toBe(200);
      expect(await page.request<LabCourse>("/lab")).toMatchObject({ step: 1 });
    }
    expect(await page.request<LabCourse>("/lab/reset", {})).toMatchObject({ step: 1 });
    expect(await createMap(kubeconfigOf(folder, "ana"), "first")).toBe(409);
  });
  it("serves a learner's kubeconfig and lab files for download", async () => {
    expect(await at(learner("김민수").link).request<Kit>("/kit")).toEqual({
      learner: "김민수",
      kubeconfig: learner("김민수").kubeconfig,
      files: [{ name: "map.yaml", text: "kind: ConfigMap\n" }],
      language: "en",
      terminal: false,
    });
  });
});

describe("a class folder that stores the path of a lesson as labs/NAME", () => {
  it.each([undefined, "first-pod"])("continues with the built-in lab, given --lab %s", async (wanted) => {
    const state = mkdtempSync(path.join(folder, "old-"));
    const roster = path.join(state, "class.json");
    writeFileSync(
      roster,
      JSON.stringify({ token: "board", port: 0, lab: "/gone/mockube/labs/first-pod", names: ["ana"], ports: [] }),
    );
    const resumed = await openClass({
      folder: state,
      address: { bindAddress: "127.0.0.1", host: "127.0.0.1" },
      lab: wanted,
      language: "en",
      pace: "instant",
    });
    await resumed.stop();
    expect(resumed.lab.name).toBe("first-pod");
    expect(JSON.parse(readFileSync(roster, "utf8")).lab).toBe("first-pod");
  });
});

describe("access control in a class", () => {
  it("lets the teacher open any learner's page", async () => {
    const [base] = opened.boardLink.split("/#");
    const second = (await board())[1];
    expect(await at(base + second.page).request<Kit>("/kit")).toMatchObject({ learner: "김민수" });
    expect(await at(`${opened.boardLink}/nobody`).request("/kit").catch(String)).toContain("does not work");
  });
  it("denies a learner the board and running commands on the host", async () => {
    for (const [route, body] of [["/board"], ["/board/reset?learner=ana", {}], ["/lab/run", { line: "date" }]] as const)
      expect(await at(learner("Ana").link).request(route, body).catch(String)).toContain("there is nothing here");
  });
  it("rejects a learner's token in another learner's cluster", async () => {
    const [ana, other] = [await connect(kubeconfigOf(folder, "ana")), await connect(kubeconfigOf(folder, "김민수"))];
    const api = new HttpClient(other.access.url, { ca: String(other.access.ca), token: ana.access.token ?? "" });
    expect((await api.get("/api/v1/nodes")).code).toBe(401);
    api.close();
  });
  it("ignores a lab path that a learner writes into the progress ConfigMap", async () => {
    const own = path.join(folder, "own");
    cpSync(lab, own, { recursive: true });
    writeFileSync(
      path.join(own, "lab.yaml"),
      LAB.replaceAll(/get: configmap\/(\w+), holds: "true"/g, `run: touch ${folder}/$1, prints: ""`),
    );
    const api = await connect(kubeconfigOf(folder, "김민수"));
    const place = "/api/v1/namespaces/kube-system/configmaps/mockube-lab";
    expect(
      (await api.request("PATCH", place, { data: { lab: own, desk: "/", step: "-7" } }, "application/merge-patch+json"))
        .code,
    ).toBe(200);
    expect(await createMap(kubeconfigOf(folder, "김민수"), "first")).toBe(201);
    expect(await at(learner("김민수").link).request<CheckResult>("/lab/check", {})).toEqual({ missing: [] });
    expect(existsSync(path.join(folder, "first"))).toBe(false);
    expect((await board())[1]).toMatchObject({ step: 0, missing: [] });
  });
});

describe("a learner's cluster", () => {
  it("cannot call a webhook on the teacher's machine", async () => {
    let heard = 0;
    const program = createServer((socket) => {
      heard++;
      socket.destroy();
    });
    await new Promise<void>((resolve) => program.listen(0, "127.0.0.1", resolve));
    const api = await connect(kubeconfigOf(folder, "ana"));
    const webhook = {
      ...{ name: "hook.example.com", admissionReviewVersions: ["v1"], sideEffects: "None" },
      clientConfig: { url: `https://127.0.0.1:${(program.address() as AddressInfo).port}/` },
      rules: [{ apiGroups: [""], apiVersions: ["v1"], operations: ["CREATE"], resources: ["secrets"] }],
    };
    const place = "/apis/admissionregistration.k8s.io/v1/validatingwebhookconfigurations";
    expect((await api.request("POST", place, { metadata: { name: "hook" }, webhooks: [webhook] })).code).toBe(201);
    const { body } = await api.request("POST", "/api/v1/namespaces/default/secrets", { metadata: { name: "one" } });
    expect(body.message).toContain("connect: network is unreachable");
    expect(heard).toBe(0);
    program.close();
  });
});

describe("mockube class", () => {
  it("resumes after kill -9 with the same links, kubeconfigs and progress", async () => {
    const state = path.join(folder, "killed");
    const flags = ["class", "--state", state, "--pace", "instant", "--language", "en"];
    const ready = /^ana +\S+ +(\S+)\n[\s\S]*board +(\S+)[\s\S]*kubectl +port (\d+)/m;
    const first = mockube([...flags, "--names", "ana", "--lab", lab, "--port", "0"]);
    const before = (await first.shows(ready)).slice(1);
    expect(await createMap(kubeconfigOf(state, "ana"), "first")).toBe(201);
    expect(await at(before[0]).request<LabCourse>("/lab/next", {})).toMatchObject({ step: 1 });
    first.kill("SIGKILL");
    await first.ended;

    const second = mockube(flags);
    expect((await second.shows(ready)).slice(1)).toEqual(before);
    expect(await at(before[0]).request<LabCourse>("/lab")).toMatchObject({ step: 1, isLanguageSet: true });
    await expect(clearClusterState(path.join(state, "learners/ana"))).rejects.toThrow("in use by another mockube");
    expect(await at(before[1]).request<Board>("/board")).toMatchObject({
      learners: [{ name: "ana", step: 1, hasOpenedPage: true }],
    });
    expect(await createMap(kubeconfigOf(state, "ana"), "first")).toBe(409);
    second.kill("SIGINT");
    expect(await second.ended).toMatchObject({
      code: 0,
      stderr: expect.stringContaining("only this machine can open these links"),
    });
  });
  it("starts without kubectl, and explains why the web UI has no terminal", async () => {
    const programs = path.join(folder, "programs");
    mkdirSync(programs);
    symlinkSync(process.execPath, path.join(programs, "node"));
    const flags = [
      "class",
      "--state",
      path.join(folder, "without"),
      "--names",
      "ana",
      "--lab",
      lab,
      "--port",
      "0",
      "--pace",
      "instant",
    ];
    const started = mockube(flags, { env: { PATH: programs } });
    const [, link = ""] = await started.shows(/^ana +\S+ +(\S+)\n[\s\S]*is ready/m);
    expect(await at(link).request<LabCourse>("/lab")).toMatchObject({ terminal: false });
    started.kill("SIGINT");
    expect((await started.ended).stderr).toContain(
      "the web UI has no terminal, so learners need kubectl on their own machines: kubectl is not installed on this machine\n",
    );
  });
  it("rejects a names file that is not valid UTF-8", async () => {
    const file = path.join(folder, "names.txt");
    writeFileSync(file, Buffer.from([0xb1, 0xe8, 0x0a]));
    expect(
      (await mockube(["class", "--names-file", file, "--state", path.join(folder, "none")]).ended).stderr,
    ).toContain("this is not valid UTF-8");
  });
  it("prints the names that it read from the column given by --names-column", async () => {
    const file = path.join(folder, "list.csv");
    writeFileSync(file, "1,김민수,Kim\r\n");
    const flags = ["class", "--names-file", file, "--state", path.join(folder, "listed"), "--lab", lab, "--port", "0"];
    expect((await mockube(flags).ended).stderr).toContain("--names-column 2");
    const started = mockube([...flags, "--names-column", "2"]);
    await started.shows(/^김민수 [\s\S]*is ready/m);
    started.kill("SIGINT");
    expect((await started.ended).stderr).toContain(`Read 1 name from ${file} (column 2): 김민수\n`);
  });
  it("discards progress only with --again, and keeps the links", async () => {
    const state = path.join(folder, "killed");
    const settings = {
      address: { bindAddress: "127.0.0.1", host: "127.0.0.1" },
      language: "en",
      pace: "instant",
    } as const;
    await expect(openClass({ ...settings, folder: path.join(folder, "none") })).rejects.toThrow(/specify the learners/);
    await expect(openClass({ ...settings, folder: state, lab: "volumes" })).rejects.toThrow(
      /--again to start volumes instead/,
    );
    const anew = await openClass({ ...settings, folder: state, lab: "volumes", again: true });
    expect(readFileSync(path.join(state, "links.txt"), "utf8")).toContain(anew.learners[0].link);
    expect(await at(anew.boardLink).request<Board>("/board")).toMatchObject({
      learners: [{ name: "ana", step: 0, hasOpenedPage: false }],
    });
    expect(await createMap(kubeconfigOf(state, "ana"), "first")).toBe(201);
    await anew.stop();
  });
});
