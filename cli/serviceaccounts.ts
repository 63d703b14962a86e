import type { Command } from "commander";
import type { ServiceAccountOptions } from "../cluster/identity/service-accounts.js";

const several = (text: string, before: readonly string[] = []): readonly string[] => [...before, text];
const list = (text: string, before: readonly string[] = []): readonly string[] => [...before, ...text.split(",")];

/** Flags of kube-apiserver for service account tokens. */
export function addServiceAccountFlags(command: Command): Command {
  return command
    .option(
      "--service-account-issuer <name>",
      "who makes the tokens of service accounts; can be repeated, and tokens of all are accepted",
      several,
    )
    .option("--service-account-key-file <file>", "keys to check these tokens with, in PEM; can be repeated", several)
    .option(
      "--service-account-signing-key-file <file>",
      "private key that signs these tokens, in PEM (default: a key of the cluster's own)",
    )
    .option("--service-account-jwks-uri <url>", "where others find the public keys (default: at this server)")
    .option(
      "--api-audiences <names>",
      "whom these tokens must be for, separated by commas (default: the issuers)",
      list,
    );
}

/** The options for tokens among all flags. */
export const serviceAccountOptions = (flags: ServiceAccountOptions): ServiceAccountOptions => ({
  serviceAccountIssuer: flags.serviceAccountIssuer,
  serviceAccountKeyFile: flags.serviceAccountKeyFile,
  serviceAccountSigningKeyFile: flags.serviceAccountSigningKeyFile,
  serviceAccountJwksUri: flags.serviceAccountJwksUri,
  apiAudiences: flags.apiAudiences,
});
