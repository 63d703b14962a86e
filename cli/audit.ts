import { type Command, Option } from "commander";
import type { AuditPolicy, AuditSettings } from "../cluster/index.js";
import { CliError } from "../client/user-error.js";
import { number } from "./flags.js";
import { openLogFile } from "../server/audit/log-file.js";

/** Flags of the audit log, with kube-apiserver's names. */
export interface AuditFlags {
  readonly auditLogPath?: string;
  readonly auditPolicyFile?: string;
  readonly auditLogFormat: "json" | "legacy";
  readonly auditLogMode: "batch" | "blocking";
  readonly auditLogMaxsize: number;
  readonly auditLogMaxbackup: number;
  readonly auditLogMaxage: number;
}

const count = number(1_000_000);

export const addAuditFlags = (command: Command): Command =>
  command
    .option("--audit-log-path <file>", "write all requests to the API into this file, one JSON line each; - means standard output")
    .option("--audit-policy-file <file>", "which requests are written, and how much of them (default: the metadata of all)")
    .addOption(new Option("--audit-log-format <format>").choices(["json", "legacy"]).default("json").hideHelp())
    .addOption(new Option("--audit-log-mode <mode>").choices(["batch", "blocking"]).default("batch").hideHelp())
    .addOption(new Option("--audit-log-maxsize <megabytes>").argParser(count).default(100).hideHelp())
    .addOption(new Option("--audit-log-maxbackup <files>").argParser(count).default(100).hideHelp())
    .addOption(new Option("--audit-log-maxage <days>").argParser(count).default(366).hideHelp());

/** The audit log that the flags ask for. */
export interface AuditLog {
  readonly settings: AuditSettings | undefined;
  /** To be called when the cluster has stopped; resolves when the whole log is written. */
  close(): Promise<void>;
}

/**
 * `warn` is told which flags have no effect, and what fails later. Errors: a policy file that cannot be used, in kube-apiserver's words; a file that cannot be
 * written.
 */
export async function auditLog(flags: AuditFlags, warn: (line: string) => void): Promise<AuditLog> {
  const { auditLogPath: path, auditPolicyFile } = flags;
  const policy = auditPolicyFile === undefined ? undefined : await policyIn(auditPolicyFile, warn);
  if (path === undefined) {
    if (policy) warn("--audit-policy-file has no effect without --audit-log-path");
    return { settings: undefined, close: async () => {} };
  }
  const file = await openLogFile({
    path,
    mode: flags.auditLogMode,
    maxSize: flags.auditLogMaxsize,
    maxBackup: flags.auditLogMaxbackup,
    maxAge: flags.auditLogMaxage,
    onError: (error) => warn(`audit log: ${error.message}`),
  });
  return { settings: { policy, lines: { format: flags.auditLogFormat, write: file.write } }, close: file.close };
}

async function policyIn(file: string, warn: (line: string) => void): Promise<AuditPolicy> {
  const { readYamlText } = await import("../cluster/copies/import-export/documents.js");
  const text = await readYamlText(file, warn);
  const { readPolicy } = await import("../server/audit/index.js");
  return readPolicy(text, warn).catch((error: Error) => {
    throw new CliError(`loading audit policy file: ${error.message}: from file ${file}`);
  });
}
