/**
 * Simulates the Jobs that give ingress-nginx's webhook its certificate, with the permissions of their pods. The flags and
 * the Secret's keys are those of github.com/kubernetes/ingress-nginx, images/kube-webhook-certgen. The log is mockube's.
 */
import type { Secret } from "../../../api/kinds/schema/api/core.v1.js";
import { resultOrError } from "../../../api/machinery/unless-throws.js";
import { ProcessEnded } from "../../errors.js";
import { executable, folder } from "../../files/layer.js";
import type { Process, Program } from "../../kernel/program.js";
import { writeAndReturn } from "../../lib/io/write.js";
import { identityWithOwnCa } from "../../servers/agnhost/self-signed.js";
import { fetchFromApi } from "../../servers/agnhost/service-account.js";
import { FlagError, parseGoFlags } from "../../servers/go/flags.js";
import type { WebPage } from "../../servers/web/client.js";
import { debianSystem } from "../base/debian.js";
import { unsimulatedProgram } from "../base/missing-programs.js";
import { mergeLayers } from "../base/system.js";
import type { ImageCatalogue } from "../image.js";

const PROGRAM = "kube-webhook-certgen";
const NOT_FOUND = 404;
/** A simulated pod starts before the rest of its manifest is applied, so `patch` waits as long as a pull might take. */
const WAIT = { attempts: 20, intervalMs: 500 };

const COMMON_FLAGS = { namespace: "", "secret-name": "", "log-level": "", "log-format": "" };
const CREATE_FLAGS = { ...COMMON_FLAGS, host: "", "cert-name": "cert", "key-name": "key" };
const PATCH_FLAGS = {
  ...COMMON_FLAGS,
  "webhook-name": "",
  "patch-validating": true,
  "patch-mutating": true,
  "patch-failure-policy": "",
};

interface CertgenWebhooks {
  readonly webhooks?: readonly { readonly clientConfig: object }[];
}

function decodeResponse<T>({ status, text }: WebPage): T {
  const body = JSON.parse(text);
  if (status >= 300) throw new Error(body.message);
  return body;
}

async function awaitObject<T>(process: Process, path: string): Promise<T> {
  for (let attempt = 1; ; attempt++) {
    const page = await fetchFromApi(process, path);
    if (page.status !== NOT_FOUND || attempt === WAIT.attempts) return decodeResponse(page);
    await process.sleep(WAIT.intervalMs);
  }
}

const secretsPath = (namespace: string): string => `/api/v1/namespaces/${encodeURIComponent(namespace)}/secrets`;
const secretPath = (flags: typeof COMMON_FLAGS): string =>
  `${secretsPath(flags.namespace)}/${encodeURIComponent(flags["secret-name"])}`;

/** A Secret without a CA is a placeholder, or the user's substitute for these Jobs. They are skipped then. */
const hasCa = ({ data }: Secret): boolean => atob(data?.ca ?? "").includes("BEGIN CERTIFICATE");

async function createSecret(process: Process, flags: typeof CREATE_FLAGS): Promise<number> {
  const name = flags["secret-name"];
  const existing = await fetchFromApi(process, secretPath(flags));
  if (existing.status !== NOT_FOUND)
    return hasCa(decodeResponse(existing))
      ? writeAndReturn(process.stdout, `kept the existing Secret ${name}\n`)
      : unsimulatedProgram(process);

  const { ca, cert, key } = identityWithOwnCa(flags.host.split(","));
  const json = { metadata: { name }, stringData: { ca, [flags["cert-name"]]: cert, [flags["key-name"]]: key } };
  decodeResponse(await fetchFromApi(process, secretsPath(flags.namespace), { json }));
  return writeAndReturn(process.stdout, `created Secret ${name} with a certificate for ${flags.host}\n`);
}

async function patchWebhooks(process: Process, flags: typeof PATCH_FLAGS): Promise<number> {
  const secret = await awaitObject<Secret>(process, secretPath(flags));
  if (!hasCa(secret)) return unsimulatedProgram(process);

  // The real program accepts Ignore, but does not apply it.
  const policy = flags["patch-failure-policy"] === "Fail" && { failurePolicy: "Fail" };
  for (const type of ["validating", "mutating"] as const) {
    if (!flags[`patch-${type}`]) continue;
    const name = `${type}webhookconfigurations/${encodeURIComponent(flags["webhook-name"])}`;
    const path = `/apis/admissionregistration.k8s.io/v1/${name}`;
    const current = await awaitObject<CertgenWebhooks>(process, path);
    const webhooks = current.webhooks?.map((webhook) => ({
      ...webhook,
      ...policy,
      clientConfig: { ...webhook.clientConfig, caBundle: secret.data?.ca },
    }));
    // The manifest's role allows update, but not patch.
    decodeResponse(await fetchFromApi(process, path, { method: "PUT", json: { ...current, webhooks } }));
    await process.stdout.write(`set the caBundle of ${name}\n`);
  }
  return 0;
}

function parseCreate(args: readonly string[]): Program | undefined {
  const { flags } = parseGoFlags(args, CREATE_FLAGS);
  const isComplete = flags.namespace && flags["secret-name"] && flags.host;
  return isComplete ? (process) => createSecret(process, flags) : undefined;
}

function parsePatch(args: readonly string[]): Program | undefined {
  const { flags } = parseGoFlags(args, PATCH_FLAGS);
  const isComplete = flags.namespace && flags["secret-name"] && flags["webhook-name"];
  const hasTarget = flags["patch-validating"] || flags["patch-mutating"];
  const hasKnownPolicy = ["", "Fail", "Ignore"].includes(flags["patch-failure-policy"]);
  return isComplete && hasTarget && hasKnownPolicy ? (process) => patchWebhooks(process, flags) : undefined;
}

/** Returns undefined for a command line that is not simulated. */
function parseCommand([, subcommand, ...args]: readonly string[]): Program | undefined {
  const parse = { create: parseCreate, patch: parsePatch };
  if (subcommand !== "create" && subcommand !== "patch") return undefined;
  const parsed = resultOrError(FlagError, () => parse[subcommand](args));
  return parsed instanceof FlagError ? undefined : parsed;
}

const certgen: Program = async (process) => {
  const command = parseCommand(process.args) ?? unsimulatedProgram;
  try {
    return await command(process);
  } catch (error) {
    if (error instanceof ProcessEnded) throw error;
    return writeAndReturn(process.stderr, `error: ${(error as Error).message}\n`, 1);
  }
};

export const CERTGEN: ImageCatalogue = {
  [`ingress-nginx/${PROGRAM}`]: () => ({
    entrypoint: [`/${PROGRAM}`],
    layer: mergeLayers(debianSystem("12"), folder({ [PROGRAM]: executable(certgen) })),
    unsimulatedPrograms: new Set([PROGRAM]),
    canRun: (command) => parseCommand(command) !== undefined,
    // Only its program is described, not its user or its files.
    isUnknown: true,
  }),
};
