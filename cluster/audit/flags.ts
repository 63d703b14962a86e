/** Turns kube-apiserver's `--audit-*` flags into a cluster's audit settings. */
import { UserError } from "../../host/user-error.js";
import { openLogFile } from "../../server/audit/log-file.js";
import type { AuditPolicy } from "../../server/audit/policy.js";
import type { AuditSettings } from "./log.js";

export interface AuditFlags {
  readonly auditLogPath?: string;
  readonly auditPolicyFile?: string;
  readonly auditLogFormat: "json" | "legacy";
  readonly auditLogMode: "batch" | "blocking";
  readonly auditLogMaxsize: number;
  readonly auditLogMaxbackup: number;
  readonly auditLogMaxage: number;
}

export interface AuditLog {
  readonly settings: AuditSettings | undefined;
  /** Flushes and closes the log. Call it after the cluster has stopped. */
  close(): Promise<void>;
}

/**
 * Opens the audit log that the flags describe. Throws if the policy is invalid or the log cannot be opened. `warn`
 * reports ignored flags and later write errors.
 */
export async function openAuditLog(flags: AuditFlags, warn: (line: string) => void): Promise<AuditLog> {
  const { auditLogPath: path, auditPolicyFile } = flags;
  const policy = auditPolicyFile === undefined ? undefined : await readPolicyFile(auditPolicyFile, warn);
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

async function readPolicyFile(file: string, warn: (line: string) => void): Promise<AuditPolicy> {
  const { readYamlText } = await import("../manifests/documents.js");
  const text = await readYamlText(file, warn);
  const { readPolicy } = await import("../../server/audit/policy-file.js");
  return readPolicy(text, warn).catch((error: Error) => {
    throw new UserError(`loading audit policy file: ${error.message}: from file ${file}`);
  });
}
