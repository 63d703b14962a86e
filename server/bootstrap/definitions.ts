import { customResourceDefinition } from "../../api/kinds/apiextensions/customresourcedefinition/index.js";
import { isConditionTrue } from "../../api/kinds/apiextensions/definition/conditions.js";
import { kindsOf } from "../../api/kinds/apiextensions/kind.js";
import type { KindCatalogue } from "../../api/kinds/catalogue.js";
import { sameJson } from "../../api/kinds/go-fmt.js";
import { type Conversion, type Kind, storagePrefix } from "../../api/kinds/kind.js";
import type { CustomResourceDefinition, WebhookConversion } from "../../api/kinds/schema/api/apiextensions.v1.js";
import type { KeyValue, Store, Watcher } from "../../storage/store.js";
import { decodeEntry } from "../objects/entries.js";

/** A CRD and the kinds that it defines. */
interface ServedDefinition {
  readonly definition: CustomResourceDefinition;
  readonly kinds: readonly Kind[];
}

/**
 * Whether a CRD's kinds are served. As upstream, an established CRD stays served even if its names are no longer
 * accepted. Source: customresource_handler.go ServeHTTP.
 */
const isServed = (definition: CustomResourceDefinition): boolean =>
  isConditionTrue(definition, "NamesAccepted") || isConditionTrue(definition, "Established");

const definesSameKinds = (a: CustomResourceDefinition, b: CustomResourceDefinition): boolean =>
  sameJson(a.spec, b.spec) && sameJson(a.status?.acceptedNames, b.status?.acceptedNames);

/**
 * Keeps the kind catalogue in sync with the stored CRDs. Updates are synchronous with the commit, so an established CRD
 * is immediately usable.
 */
export function syncCatalogueWithCrds(
  store: Store,
  catalogue: KindCatalogue,
  createWebhookConversion: (webhook: WebhookConversion) => Conversion,
): Watcher {
  const served = new Map<string, ServedDefinition>();
  const conversionOf = ({ spec }: CustomResourceDefinition): Conversion | undefined => {
    const { strategy, webhook } = spec?.conversion ?? {};
    return strategy === "Webhook" && webhook ? createWebhookConversion(webhook) : undefined;
  };

  /** Registers, replaces or removes the kinds of one CRD. `entry` is undefined if the CRD was deleted. */
  const sync = (key: string, entry: KeyValue | undefined): void => {
    const previous = served.get(key);
    const definition = entry && decodeEntry(entry, customResourceDefinition);
    const shouldServe = definition !== undefined && isServed(definition);
    if (previous && shouldServe && definesSameKinds(previous.definition, definition)) return;

    const removed = previous?.kinds ?? [];
    // A CRD may replace its own earlier kinds, but no other existing kind, such as a built-in one.
    const canRegister = (kind: Kind): boolean => {
      const existing =
        catalogue.find(kind.group, kind.version, kind.resource) ??
        catalogue.findKind(kind.group, kind.version, kind.kind);
      return existing === undefined || removed.includes(existing);
    };
    const added = shouldServe ? kindsOf(definition, conversionOf(definition)).filter(canRegister) : [];

    if (shouldServe) served.set(key, { definition, kinds: added });
    else served.delete(key);
    if (added.length + removed.length > 0) catalogue.change({ added, removed });
  };

  const prefix = storagePrefix(customResourceDefinition);
  const { entries, revision } = store.list(prefix);
  for (const entry of entries) sync(entry.key, entry);
  return store.watch({
    prefix,
    afterRevision: revision,
    onEvents: (events) => {
      for (const { type, key, entry } of events) sync(key, type === "put" ? entry : undefined);
    },
  });
}
