import type { Command } from "commander";
import type { ServiceAccountOptions } from "../cluster/identity/service-accounts.js";

const appendValue = (text: string, before: readonly string[] = []): readonly string[] => [...before, text];
const appendList = (text: string, before: readonly string[] = []): readonly string[] => [...before, ...text.split(",")];

/** Adds kube-apiserver's flags for service account tokens. */
export function addServiceAccountFlags(command: Command): Command {
  return command
    .option(
      "--service-account-issuer <name>",
      "issuer of service account tokens; if repeated, the first issues tokens and all are accepted",
      appendValue,
    )
    .option(
      "--service-account-key-file <file>",
      "PEM file with keys that verify service account tokens; can be repeated",
      appendValue,
    )
    .option(
      "--service-account-signing-key-file <file>",
      "PEM file with the private key that signs service account tokens (default: the cluster's own key)",
    )
    .option(
      "--service-account-jwks-uri <url>",
      "URL of the public keys in the OpenID discovery document (default: this server)",
    )
    .option(
      "--api-audiences <names>",
      "comma-separated audiences accepted in service account tokens (default: the issuers)",
      appendList,
    );
}

/** Extracts the service account token options from the flags. */
export const serviceAccountOptions = (flags: ServiceAccountOptions): ServiceAccountOptions => ({
  serviceAccountIssuer: flags.serviceAccountIssuer,
  serviceAccountKeyFile: flags.serviceAccountKeyFile,
  serviceAccountSigningKeyFile: flags.serviceAccountSigningKeyFile,
  serviceAccountJwksUri: flags.serviceAccountJwksUri,
  apiAudiences: flags.apiAudiences,
});
