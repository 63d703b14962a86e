/** MOCKUBE_SEED=7 starts with that seed. MOCKUBE_MINUTES=30 goes on for half an hour, with larger inputs. */
import { mkdtempSync, rmSync } from "node:fs";
import os from "node:os";
import path from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { buildPackage, ServerProcess } from "../../support/built.js";
import { exec } from "../../support/exec.js";
import type { HttpClient } from "../../support/http.js";
import { cutIntoChunks, generateScript } from "./generate.js";

const FIRST_SEED = Number(process.env.MOCKUBE_SEED ?? 1);
const DURATION_MS = Number(process.env.MOCKUBE_MINUTES ?? 0) * 60_000;
const MIN_SCRIPTS = 8;
const SIZES = DURATION_MS > 0 ? [1000, 100_000, 900_000] : [1000, 20_000];
/** A script runs for this long, or until it ends. */
const RUN_SECONDS = DURATION_MS > 0 ? 5 : 0.3;
/** Only a frozen cluster takes this long. */
const PATIENCE = { timeout: 60_000 };
const PODS = "/api/v1/namespaces/default/pods";

const statusOf = async (api: HttpClient, method: string, url: string, options = {}): Promise<number> =>
  (await api.request(method, url, options)).code;

async function runAndDelete(api: HttpClient, name: string, image: string, script: string): Promise<void> {
  // The kubelet turns `$$` into `$`.
  const command = ["bash", "-c", script.replaceAll("$", () => "$$")];
  const containers = [
    { name: "script", image, command },
    { name: "neighbour", image: "busybox", command: ["sh", "-c", `sleep ${RUN_SECONDS}; echo done`] },
  ];
  const body = { metadata: { name }, spec: { containers, restartPolicy: "Never", terminationGracePeriodSeconds: 1 } };
  const hasEnded = async (): Promise<boolean> =>
    JSON.stringify((await api.get(`${PODS}/${name}`)).body.status).includes('"terminated"');

  await expect.poll(() => statusOf(api, "POST", PODS, { body }), PATIENCE).toBe(201);
  await expect.poll(hasEnded, PATIENCE).toBe(true);
  await expect.poll(() => statusOf(api, "DELETE", `${PODS}/${name}`), PATIENCE).toBe(404);
}

/** Netshoot has no dash, and the other images have no ash. */
const imagesByShell = (image: string): Record<string, string> => ({
  bash: image,
  dash: image === "nicolaka/netshoot" ? "debian" : image,
  ash: "nicolaka/netshoot",
});

/** Sends the script to each shell's standard input: first as a here-document that must come back whole, then to run. */
async function feedAndDelete(server: ServerProcess, api: HttpClient, seed: number, image: string, script: string) {
  const credentials = await server.credentials();
  const pods = [...Object.entries(imagesByShell(image)), ["neighbour", "busybox"]].map(([role, image]) => ({
    metadata: { name: `${role}-${seed}` },
    spec: {
      containers: [{ name: "idle", image, command: ["sh", "-c", "trap exit TERM; sleep 9999 & wait"] }],
      restartPolicy: "Never",
      terminationGracePeriodSeconds: 1,
    },
  }));
  const urls = pods.map(({ metadata }) => `${PODS}/${metadata.name}`);
  for (const body of pods) expect(await statusOf(api, "POST", PODS, { body })).toBe(201);
  for (const url of urls)
    await expect.poll(async () => (await api.get(url)).body.status.phase, PATIENCE).toBe("Running");

  const shells = Object.keys(imagesByShell(image));
  const feed = (text: string) =>
    shells.map((shell, i) => {
      const session = exec(credentials, `${shell}-${seed}`, [shell]);
      for (const chunk of cutIntoChunks(seed * shells.length + i, text)) session.type(chunk);
      session.endInput();
      return session;
    });
  const copies = feed(`cat <<'끝'\n${script}\n끝\necho 한글${seed % 2 === 0 ? "\n" : ""}`);
  expect(await Promise.all(copies.map(({ ended }) => ended))).toEqual(
    shells.map(() => ({ text: `${script}\n한글\n`, code: 0 })),
  );

  const sessions = feed(`${script}\n`);
  const ended = Promise.allSettled(sessions.map((session) => session.ended));
  expect((await exec(credentials, `neighbour-${seed}`, ["sleep", String(RUN_SECONDS)]).ended).code).toBe(0);
  for (const session of sessions) session.disconnect();
  await ended;
  for (const url of urls) await api.request("DELETE", url);
  for (const url of urls) await expect.poll(() => statusOf(api, "GET", url), PATIENCE).toBe(404);
}

it("keeps answering and deletes the pod, whatever its script does", { timeout: DURATION_MS + 300_000 }, async () => {
  const state = mkdtempSync(path.join(os.tmpdir(), "mockube-scripts-"));
  const env = { NODE_OPTIONS: "--max-old-space-size=1024" };
  const server = new ServerProcess(buildPackage(), state, ["--no-page", "--nodes", "1", "--strict"], env);
  onTestFinished(async () => {
    await server.child.kill();
    rmSync(state, { recursive: true });
  });
  const api = await server.ready();
  onTestFinished(() => api.close());

  const end = Date.now() + DURATION_MS;
  let seed = FIRST_SEED;
  for (; seed < FIRST_SEED + MIN_SCRIPTS || Date.now() < end; seed++) {
    const { image, script } = generateScript(seed, SIZES);
    try {
      await runAndDelete(api, `seed-${seed}`, image, script);
      await feedAndDelete(server, api, seed, image, script);
    } catch (cause) {
      throw new Error(`MOCKUBE_SEED=${seed}, in ${image}:\n${script}\n${server.child.stderr}`, { cause });
    }
  }
  if (DURATION_MS > 0) console.log(`ran the seeds from ${FIRST_SEED} to ${seed - 1}`);
});
