/** Unpacks the samples that releases wrote, and looks into their clusters. */
import { mkdtempSync, readFileSync, realpathSync } from "node:fs";
import os from "node:os";
import path from "node:path";
import { Readable } from "node:stream";
import { pipeline } from "node:stream/promises";
import { brotliDecompressSync } from "node:zlib";
import { unpackTar } from "modern-tar/fs";
import { connect, requireSuccess } from "../../../client/remote/cluster-api.js";
import { exec } from "../../support/exec.js";
import { waitFor } from "../../support/wait-for.js";

export const RELEASES = ["0.1.0", "1.11.0"];

/** Unpacks an archive of this folder into a new temporary folder, which the caller deletes. */
export async function unpackSample(name: string): Promise<string> {
  const folder = realpathSync(mkdtempSync(path.join(os.tmpdir(), "released-")));
  const archive = brotliDecompressSync(readFileSync(new URL(`${name}.tar.br`, import.meta.url)));
  await pipeline(Readable.from([archive]), unpackTar(folder));
  return folder;
}

export const readJson = <T>(...names: string[]): T => JSON.parse(readFileSync(path.join(...names), "utf8"));

const COLLECTIONS = {
  Pod: "namespaces/default/pods",
  PersistentVolumeClaim: "namespaces/default/persistentvolumeclaims",
  PersistentVolume: "persistentvolumes",
  ConfigMap: "namespaces/default/configmaps",
};

/** Lists the learner's objects with their UIDs, in the form in which the samples record them. */
export async function listObjects(stateFolder: string): Promise<string[]> {
  const api = await connect(path.join(stateFolder, "kubeconfig"), true);
  const lines: string[] = [];
  for (const [kind, collection] of Object.entries(COLLECTIONS)) {
    const { items } = await requireSuccess(api.request("GET", `/api/v1/${collection}`));
    for (const { metadata } of items)
      if (metadata.name !== "kube-root-ca.crt") lines.push(`${kind}/${metadata.name} ${metadata.uid}`);
  }
  return lines.sort();
}

/** Reads the file that the learner has written to the volume of the lab `volumes`, once its pod runs. */
export async function readDiary(stateFolder: string): Promise<string> {
  const { access } = await connect(path.join(stateFolder, "kubeconfig"), true);
  const cluster = { url: access.url, ca: String(access.ca), token: String(access.token) };
  return waitFor(async () => {
    // The container may restart when the cluster resumes, which kills the command.
    const { text, code } = await exec(cluster, "writer", ["cat", "/diary/entry"]).ended;
    if (code !== 0) throw new Error(`cat exited with code ${code}: ${text}`);
    return text;
  });
}

/** Solves a step of the labs `practice` and `quiz`. */
export async function createAnswer(stateFolder: string, name: string): Promise<void> {
  const api = await connect(path.join(stateFolder, "kubeconfig"), true);
  const configMap = { metadata: { name }, data: { answer: name } };
  await requireSuccess(api.request("POST", `/api/v1/${COLLECTIONS.ConfigMap}`, configMap));
}
