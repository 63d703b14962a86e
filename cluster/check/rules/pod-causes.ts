import { CONFIG_MAPS, SECRETS } from "../../../client/api.js";
import type { ConfigReference } from "../../../client/helpers/config-references.js";
import type { Informers } from "../../../client/index.js";
import type { ConfigObject } from "../../../kubelet/config.js";

export const findConfig = (
  informers: Informers,
  namespace: string | undefined,
  { kind, name }: Pick<ConfigReference, "kind" | "name">,
): ConfigObject | undefined =>
  informers.informer<ConfigObject>(kind === "Secret" ? SECRETS : CONFIG_MAPS).get(namespace ?? "", name);
