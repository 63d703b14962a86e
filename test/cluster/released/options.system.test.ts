import { mkdirSync, readFileSync, renameSync, writeFileSync } from "node:fs";
import path from "node:path";
import { pathToFileURL } from "node:url";
import { expect, it, onTestFinished } from "vitest";
import { readContexts } from "../../../client/kubeconfig/contexts.js";
import { readKubeconfig } from "../../../client/kubeconfig/server-access.js";
import { readUpOptions, UP_OPTIONS_FILE } from "../../../cluster/state/up-options.js";
import { mockube } from "../../cli/mockube.js";
import { HttpClient } from "../../support/http.js";
import { CORE } from "../parity/target.js";
import { unpackState } from "./samples.js";

const SAMPLE_HOME = "file:///tmp/sample";

const savedOptions = (home: string) => ({
  pace: "instant",
  images: "any",
  page: false,
  san: ["shop.example"],
  program: { "example.com/greeter": `${home}/greeter.mjs` },
});

it.each(["4cdf17e", "1.11.0"])("resumes a named cluster of %s with its options and its module", async (release) => {
  const { folder: home, state: unpacked } = await unpackState(release);
  const state = path.join(home, ".mockube/clusters/shop");
  mkdirSync(path.dirname(state), { recursive: true });
  renameSync(unpacked, state);
  // The module's path is absolute, so it has to follow the home folder.
  const [file, homeUrl] = [path.join(state, UP_OPTIONS_FILE), pathToFileURL(home).href];
  writeFileSync(file, readFileSync(file, "utf8").replaceAll(SAMPLE_HOME, homeUrl));

  const up = mockube(["up", "--name", "shop"], { cwd: home, env: { HOME: home } });
  onTestFinished(async () => {
    up.kill("SIGKILL");
    await up.ended;
  });
  await up.shows(/export KUBECONFIG=/);
  // The context keeps its name, although the folder is now in another home.
  const kubeconfig = path.join(state, "kubeconfig");
  expect(readContexts(kubeconfig).current).toBe("mockube-shop");
  const { url, ca, token = "" } = await readKubeconfig(kubeconfig);
  const api = new HttpClient(url, { ca: String(ca), token });
  onTestFinished(() => api.close());
  expect((await api.get(`${CORE}/pods/greeter:8080/proxy/`)).text).toBe("hello from the module");

  const { lastStart, saved } = JSON.parse(readFileSync(file, "utf8"));
  expect([lastStart, saved]).toEqual([savedOptions(homeUrl), savedOptions(homeUrl)]);
});

it("reads the settings of 1.11.0 that `up --if-not-running` compares", async () => {
  const { state } = await unpackState("1.11.0");
  expect(readUpOptions(state)?.settings).toEqual({
    options: { ...savedOptions(SAMPLE_HOME), nodes: 1 },
    digests: { program: expect.stringMatching(/^[0-9a-f]{64}$/) },
  });
});
