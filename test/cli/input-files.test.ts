import { mkdtemp, rm, writeFile } from "node:fs/promises";
import os from "node:os";
import path from "node:path";
import { gzipSync } from "node:zlib";
import { afterAll, beforeAll, describe, expect, it, onTestFinished, vi } from "vitest";
import { warn } from "../../cli/output/print.js";
import { commandsFor } from "../../cli/program.js";
import { openAuditLog } from "../../cluster/audit/flags.js";
import { createClientCaProvider } from "../../cluster/identity/client-ca.js";
import { loadTokenSettings } from "../../cluster/identity/service-accounts.js";
import { startCluster } from "../../cluster/index.js";
import { loadAdmissionSettings } from "../../cluster/options/admission-config.js";
import { readNodePools } from "../../cluster/options/node-pools.js";
import { describeError } from "../../host/user-error.js";
import { generateCertificates } from "../../server/auth/ca.js";
import { readDescription } from "../../testing/load/description.js";

let folder = "";
let count = 0;
beforeAll(async () => {
  folder = await mkdtemp(path.join(os.tmpdir(), "input-files-"));
});
afterAll(() => rm(folder, { recursive: true }));

async function saved(content: string | Uint8Array): Promise<string> {
  const file = path.join(folder, `${++count}.yaml`);
  await writeFile(file, content);
  return file;
}

const POD = "apiVersion: v1\nkind: Pod\n";
const ADMISSION = "apiVersion: apiserver.config.k8s.io/v1\nkind: AdmissionConfiguration\n";

interface InputFile {
  readonly name: string;
  readonly text: string;
  readonly read: (file: string) => Promise<unknown>;
  /** What text after the first document causes. It is a warning if kube-apiserver starts with such a file. */
  readonly extraText: "error" | "warning";
}

describe.each<InputFile>([
  { name: "--node-pools", text: "nodePools:\n- name: a\n", read: readNodePools, extraText: "error" },
  {
    name: "--audit-policy-file",
    text: "apiVersion: audit.k8s.io/v1\nkind: Policy\nrules:\n- level: Metadata\n",
    read: (auditPolicyFile) => openAuditLog({ auditPolicyFile } as never, warn),
    extraText: "warning",
  },
  {
    name: "--admission-control-config-file",
    text: `${ADMISSION}plugins: []\n`,
    read: (file) => loadAdmissionSettings(file, warn),
    extraText: "warning",
  },
  {
    name: "the configuration of an admission plugin",
    text: "apiVersion: pod-security.admission.config.k8s.io/v1\nkind: PodSecurityConfiguration\n",
    read: async (file) =>
      loadAdmissionSettings(
        await saved(`${ADMISSION}plugins: [{name: PodSecurity, path: ${JSON.stringify(file)}}]\n`),
        warn,
      ),
    extraText: "warning",
  },
  {
    name: "a load description",
    text: "objects:\n- template: {apiVersion: v1, kind: Pod}\n",
    read: readDescription,
    extraText: "error",
  },
  {
    name: "a load template",
    text: POD,
    read: async (file) => readDescription(await saved(`objects: [{template: ${JSON.stringify(file)}}]\n`)),
    extraText: "error",
  },
])("$name", ({ text, read, extraText }) => {
  const lines = text.split("\n").length - 1;
  const failure = (file: string): Promise<string> => read(file).then(() => "accepted", describeError);

  it.each<[string, string | Uint8Array]>([
    ["empty documents around it", `---\n# none\n---\n${text}---\n`],
    ["UTF-16 and CRLF", Buffer.from(`\ufeff${text.replaceAll("\n", "\r\n")}`, "utf16le")],
  ])("is read with %s", async (_, content) => expect(await failure(await saved(content))).toBe("accepted"));

  it.each<[string, string | Uint8Array, string]>([
    ["a second document", `${text}---\n${text}`, `, line ${lines + 2}: a second document begins here`],
    ["a second document after ...", `${text}...\n${text}`, `, line ${lines + 2}: a second document begins here`],
    [
      "text after the document",
      `${text.replace(/^(?=.)/gm, "  ")}more: 1\n`,
      `, line ${lines + 1}: unexpected text after the end of the document`,
    ],
  ])("reports %s, by file and line", async (_, content, message) => {
    const file = await saved(content);
    if (extraText === "error") return expect(await failure(file)).toContain(file + message);
    const stderr = vi.spyOn(process.stderr, "write").mockReturnValue(true);
    onTestFinished(() => stderr.mockRestore());
    expect(await failure(file)).toBe("accepted");
    expect(stderr).toHaveBeenCalledWith(expect.stringContaining(file + message));
  });

  it.each<[string, string | Uint8Array, string]>([
    ["gzip", gzipSync(text), ": this file is compressed with gzip"],
    ["UTF-16 without a byte order mark", Buffer.from(text, "utf16le"), ": this file contains NUL bytes"],
    ["Latin-1", Buffer.from(`${text}# café\n`, "latin1"), `, line ${lines + 1}: this is not valid UTF-8`],
  ])("is refused with %s, by file and cause", async (_, content, message) => {
    const file = await saved(content);
    expect(await failure(file)).toContain(file + message);
  });

  it("is refused by name if it is a folder", async () => expect(await failure(folder)).toBe(`${folder} is a folder`));
});

describe("PEM files in UTF-16, as PowerShell's > writes them", () => {
  const { ca } = generateCertificates([], [], Date.now());
  const utf16 = (pem: string): Promise<string> =>
    saved(Buffer.from(`\ufeff${pem.replaceAll("\n", "\r\n")}`, "utf16le"));

  it("are accepted by --client-ca-file", async () => {
    expect(createClientCaProvider("", await utf16(ca.cert), () => {})().certificates).toHaveLength(1);
  });
  it("are accepted by --service-account-signing-key-file", async () => {
    await expect(loadTokenSettings({ serviceAccountSigningKeyFile: await utf16(ca.key) }, "")).resolves.toHaveProperty(
      "keys",
    );
  });
});

describe("a repeated file option", () => {
  it.each([
    ["up", "--from", ["mockube: --from takes one path, so a is ignored\n"]],
    ["node add", "--node-pools", ["mockube: --node-pools takes one path, so a is ignored\n"]],
    ["up", "--service-account-key-file", []],
  ])("warns only if it takes a single path: %s %s", async (words, flag, warnings) => {
    const [name, subcommand] = words.split(" ");
    const [command] = await commandsFor(name);
    const write = vi.spyOn(process.stderr, "write").mockReturnValue(true);
    try {
      (command.commands.find((candidate) => candidate.name() === subcommand) ?? command).parseOptions([
        flag,
        "a",
        flag,
        "b",
        flag,
        "b",
      ]);
      expect(write.mock.calls.flat()).toEqual(warnings);
    } finally {
      write.mockRestore();
    }
  });
});

it("a cluster gives a notice if the file of --from has no objects", async () => {
  const from = await saved("# the export has failed\n");
  const notices: string[] = [];
  const cluster = await startCluster({ from, nodes: 1, onNotice: (notice) => notices.push(notice) });
  await cluster.stop();
  expect(notices).toEqual([`${from} contains no objects, so nothing was imported`]);
});
