/** Endpoints. Sources: pkg/registry/core/endpoint, pkg/apis/core/validation ValidateEndpoints. */
import { type FieldError, invalid, required } from "../../../machinery/field.js";
import { isValidIPForLegacyField, warningsForIP } from "../../../machinery/ip.js";
import { isValidPortNum, nameIsDNSSubdomain } from "../../../machinery/names.js";
import { builtInKind } from "../../builtin.js";
import type { Kind } from "../../kind.js";
import { AGE_COLUMN, column, objectPrinter } from "../../printing.js";
import type { EndpointAddress, EndpointPort, EndpointSubset, Endpoints } from "../../schema/api/core.v1.js";
import {
  PROTOCOLS,
  validateDNS1123Label,
  validateDNS1123Subdomain,
  validateEndpointIP,
  validateOneOf,
  validateQualifiedName,
} from "../../validation/core.js";
import { semanticEqual } from "../../validation/equality.js";
import { validateKubeObjectMeta, validateKubeObjectMetaUpdate } from "../../validation/metadata.js";

const COLUMNS = [
  column(
    "Endpoints",
    "string",
    "The set of all endpoints is the union of all subsets. Addresses are placed into subsets according to the IPs they share. A single address with multiple ports, some of which are ready and some of which are not (because they come from different containers) will result in the address being displayed in different subsets for the different ports. No address will appear in both Addresses and NotReadyAddresses in the same subset. Sets of addresses and ports that comprise a service.",
  ),
  AGE_COLUMN,
];

const subsetsOf = (object: Endpoints): EndpointSubset[] => object.subsets ?? [];

function validateAddress(address: EndpointAddress, path: string): FieldError[] {
  const isStrict = true;
  const errors = isValidIPForLegacyField(`${path}.ip`, address.ip ?? "", isStrict);
  if (address.hostname) errors.push(...validateDNS1123Label(address.hostname, `${path}.hostname`));
  if (address.nodeName !== undefined && address.nodeName !== null)
    errors.push(...validateDNS1123Subdomain(address.nodeName, `${path}.nodeName`));
  return [...errors, ...validateEndpointIP(address.ip ?? "", `${path}.ip`)];
}

function validatePort(port: EndpointPort, requireName: boolean, path: string): FieldError[] {
  const errors: FieldError[] = [];
  if (port.name) errors.push(...validateDNS1123Label(port.name, `${path}.name`));
  else if (requireName) errors.push(required(`${path}.name`));
  for (const text of isValidPortNum(port.port ?? 0)) errors.push(invalid(`${path}.port`, port.port ?? 0, text));
  errors.push(...validateOneOf(port.protocol, PROTOCOLS, `${path}.protocol`));
  if (port.appProtocol !== undefined && port.appProtocol !== null)
    errors.push(...validateQualifiedName(port.appProtocol, `${path}.appProtocol`));
  return errors;
}

function validateSubsets(subsets: readonly EndpointSubset[]): FieldError[] {
  return subsets.flatMap((subset, i) => {
    const path = `subsets[${i}]`;
    const { addresses = [], notReadyAddresses = [], ports = [] } = subset;
    return [
      ...(addresses.length + notReadyAddresses.length === 0
        ? [required(path, "must specify `addresses` or `notReadyAddresses`")]
        : []),
      ...addresses.flatMap((address, j) => validateAddress(address, `${path}.addresses[${j}]`)),
      ...notReadyAddresses.flatMap((address, j) => validateAddress(address, `${path}.notReadyAddresses[${j}]`)),
      ...ports.flatMap((port, j) => validatePort(port, ports.length > 1, `${path}.ports[${j}]`)),
    ];
  });
}

function validate(object: Endpoints, old?: Endpoints): FieldError[] {
  const errors = validateSubsets(subsetsOf(object));
  // Ignore errors in subsets that an update leaves unchanged, because older servers validated them less strictly.
  return errors.length > 0 && old && semanticEqual(subsetsOf(old), subsetsOf(object)) ? [] : errors;
}

function warnings(object: Endpoints): string[] {
  if (object.metadata.labels?.["endpoints.kubernetes.io/managed-by"] === "endpoint-controller") return [];
  return subsetsOf(object).flatMap((subset, i) => [
    ...(subset.addresses ?? []).flatMap((address, j) => warningsForIP(`subsets[${i}].addresses[${j}].ip`, address.ip)),
    ...(subset.notReadyAddresses ?? []).flatMap((address, j) =>
      warningsForIP(`subsets[${i}].notReadyAddresses[${j}].ip`, address.ip),
    ),
  ]);
}

/** Formats each combination of a port and a ready address, or only the addresses if there are no ports. */
function formatSubset({ addresses = [], ports = [] }: EndpointSubset): string[] {
  if (ports.length === 0) return addresses.map(({ ip }) => ip);
  const hosts = addresses.map(({ ip }) => (ip.includes(":") ? `[${ip}]` : ip));
  return ports.flatMap(({ port }) => hosts.map((host) => `${host}:${port ?? 0}`));
}

const MAX_PRINTED_ADDRESSES = 3;

/**
 * Formats up to three addresses, followed by a count of the rest. Source: pkg/printers/internalversion formatEndpoints.
 */
function formatEndpoints(object: Endpoints): string {
  const subsets = subsetsOf(object);
  if (subsets.length === 0) return "<none>";
  const formatted = subsets.flatMap(formatSubset);
  const printed = formatted.slice(0, MAX_PRINTED_ADDRESSES).join(",");
  const omittedCount = formatted.length - MAX_PRINTED_ADDRESSES;
  return omittedCount > 0 ? `${printed} + ${omittedCount} more...` : printed;
}

export const endpoints: Kind<Endpoints> = {
  ...builtInKind("v1", "Endpoints"),
  deprecated: "v1 Endpoints is deprecated in v1.33+; use discovery.k8s.io/v1 EndpointSlice",
  shortNames: ["ep"],
  namespaced: true,
  storagePath: "services/endpoints",
  listKind: "EndpointsList",
  defaults(object) {
    for (const subset of subsetsOf(object)) {
      for (const port of subset.ports ?? []) port.protocol ||= "TCP";
    }
  },
  validate: (object) => validate(object),
  validateUpdate: (object, old) => [
    ...validateKubeObjectMetaUpdate(object.metadata, old.metadata),
    ...validateKubeObjectMeta(object.metadata, true, nameIsDNSSubdomain),
    ...validate(object, old),
  ],
  warnings,
  allowCreateOnUpdate: true,
  printer: objectPrinter(COLUMNS, (endpoints) => [formatEndpoints(endpoints)]),
};
