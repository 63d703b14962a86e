import { type Command, InvalidArgumentError, Option } from "commander";
import { parseServiceOverrides } from "../cluster/network/service-overrides.js";
import { type ClusterOptions, WEBHOOKS_MODES } from "../cluster/options/index.js";

export interface WebhookFlags {
  readonly service?: NonNullable<ClusterOptions["services"]>;
  readonly webhooks: NonNullable<ClusterOptions["webhooks"]>;
}

export function addWebhookFlags(command: Command): Command {
  return command
    .addOption(
      new Option(
        "--service <name.namespace=host:port>",
        "a program that stands behind a Service: webhooks that name the Service are asked there; can be repeated",
      ).argParser(service),
    )
    .addOption(
      new Option(
        "--webhooks <mode>",
        "webhooks behind simulated pods, which cannot answer. lenient: requests pass, with a warning. strict: as if the pods were dead",
      )
        .choices([...WEBHOOKS_MODES])
        .default("lenient"),
    );
}

function service(text: string, before: Readonly<Record<string, string>> = {}): Readonly<Record<string, string>> {
  const [name = "", address, ...more] = text.split("=");
  if (address === undefined || more.length > 0)
    throw new InvalidArgumentError("write it as NAME.NAMESPACE=HOST:PORT, such as webhook.default=127.0.0.1:9443.");
  if (Object.hasOwn(before, name)) throw new InvalidArgumentError(`${name} is named twice.`);
  try {
    parseServiceOverrides({ [name]: address });
  } catch (error) {
    throw new InvalidArgumentError(`${(error as Error).message}.`);
  }
  return { ...before, [name]: address };
}
