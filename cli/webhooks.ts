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
        "send webhook calls for this Service to a program outside the cluster; can be repeated",
      ).argParser(service),
    )
    .addOption(
      new Option(
        "--webhooks <mode>",
        "how to treat webhooks served by simulated pods, which cannot respond. lenient: allow the request with a warning. strict: treat the webhook as unreachable",
      )
        .choices([...WEBHOOKS_MODES])
        .default("lenient"),
    );
}

function service(text: string, before: Readonly<Record<string, string>> = {}): Readonly<Record<string, string>> {
  const [name = "", address, ...more] = text.split("=");
  if (address === undefined || more.length > 0)
    throw new InvalidArgumentError("expected NAME.NAMESPACE=HOST:PORT, such as webhook.default=127.0.0.1:9443.");
  if (Object.hasOwn(before, name)) throw new InvalidArgumentError(`${name} is given twice.`);
  try {
    parseServiceOverrides({ [name]: address });
  } catch (error) {
    throw new InvalidArgumentError(`${(error as Error).message}.`);
  }
  return { ...before, [name]: address };
}
