/** Validates new and updated EndpointSlices. Source: pkg/apis/discovery/validation. */

import {
  duplicate,
  type FieldError,
  internal,
  invalid,
  notSupported,
  printAsJson,
  required,
  tooMany,
} from "../../../machinery/field.js";
import { isIPv4String, isIPv6String, isValidIP, isValidIPForLegacyField } from "../../../machinery/ip.js";
import { flagDuplicates } from "../../../machinery/lists.js";
import { isFullyQualifiedDomainName, isValidLabelValue, nameIsDNSSubdomain } from "../../../machinery/names.js";
import { ZONE_LABEL } from "../../core/node/labels.js";
import { internalEqual } from "../../core/pod/internal.js";
import { replacedByTags } from "../../releases/revised-errors.js";
import type { Endpoint, EndpointHints, EndpointPort, EndpointSlice } from "../../schema/api/discovery.v1.js";
import {
  PROTOCOLS,
  validateDNS1123Label,
  validateDNS1123Subdomain,
  validateEndpointIP,
  validateOneOf,
  validateQualifiedName,
} from "../../validation/core.js";
import { isPresent, validateEach } from "../../validation/each.js";
import { validateImmutableType, validateKubeObjectMeta, validateLabels } from "../../validation/metadata.js";

const ADDRESS_TYPES = ["FQDN", "IPv4", "IPv6"];
const MAX_TOPOLOGY_LABELS = 16;
const MAX_ADDRESSES = 100;
const MAX_PORTS = 20000;
const MAX_ENDPOINTS = 1000;
const MAX_HINTS = 8;

/** The syntax of each address type, and the test of an IP's family. */
const ADDRESS_RULES = new Map<string, { syntax: typeof isValidIP; isOfFamily?: (address: string) => boolean }>([
  ["FQDN", { syntax: isFullyQualifiedDomainName }],
  ["IPv4", { syntax: (path, address) => isValidIPForLegacyField(path, address), isOfFamily: isIPv4String }],
  ["IPv6", { syntax: isValidIP, isOfFamily: isIPv6String }],
]);

function validateAddress(addressType: string, address: string, listPath: string, i: number): FieldError[] {
  const rules = ADDRESS_RULES.get(addressType);
  const path = `${listPath}[${i}]`;
  const syntaxErrors = rules?.syntax(path, address) ?? [];
  if (syntaxErrors.length > 0 || !rules?.isOfFamily) return syntaxErrors;
  if (rules.isOfFamily(address)) return validateEndpointIP(address, path);
  return [invalid(listPath, address, `must be an ${addressType} address`), ...validateEndpointIP(address, path)];
}

function validateNames(
  entries: readonly { name?: string }[],
  path: string,
  rule: (name: string) => string[],
): FieldError[] {
  const seen = new Set<string>();
  return entries.flatMap(({ name = "" }, i) => {
    const fieldPath = `${path}[${i}].name`;
    const isDuplicate = seen.has(name);
    seen.add(name);
    return [
      ...(isDuplicate ? [duplicate(fieldPath, name)] : []),
      ...rule(name).map((text) => invalid(fieldPath, name, text)),
    ];
  });
}

function validateHints(hints: EndpointHints, path: string): FieldError[] {
  const { forZones = [], forNodes = [] } = hints;
  if (forZones.length > MAX_HINTS) return [tooMany(`${path}.forZones`, forZones.length, MAX_HINTS)];
  const errors = validateNames(forZones, `${path}.forZones`, isValidLabelValue);
  if (forNodes.length > MAX_HINTS) return [...errors, tooMany(`${path}.forNodes`, forNodes.length, MAX_HINTS)];
  return [...errors, ...validateNames(forNodes, `${path}.forNodes`, (name) => nameIsDNSSubdomain(name, false))];
}

function validateEndpoint(endpoint: Endpoint, addressType: string, path: string): FieldError[] {
  const errors: FieldError[] = [];
  const addresses = endpoint.addresses ?? [];
  if (addresses.length === 0) errors.push(required(`${path}.addresses`, "must contain at least 1 address"));
  else if (addresses.length > MAX_ADDRESSES) errors.push(tooMany(`${path}.addresses`, addresses.length, MAX_ADDRESSES));
  for (const [i, address] of addresses.entries())
    errors.push(...validateAddress(addressType, address, `${path}.addresses`, i));
  if (isPresent(endpoint.nodeName)) errors.push(...validateDNS1123Subdomain(endpoint.nodeName, `${path}.nodeName`));

  const topology = endpoint.deprecatedTopology ?? {};
  const topologyLabelCount = Object.keys(topology).length;
  if (topologyLabelCount > MAX_TOPOLOGY_LABELS)
    errors.push(tooMany(`${path}.deprecatedTopology`, topologyLabelCount, MAX_TOPOLOGY_LABELS));
  errors.push(...validateLabels(topology, `${path}.deprecatedTopology`));
  if (Object.hasOwn(topology, ZONE_LABEL))
    errors.push(internal(`${path}.deprecatedTopology[${ZONE_LABEL}]`, "reserved key was not removed in conversion"));

  if (isPresent(endpoint.hostname)) errors.push(...validateDNS1123Label(endpoint.hostname, `${path}.hostname`));
  if (endpoint.hints) errors.push(...validateHints(endpoint.hints, `${path}.hints`));
  return errors;
}

function validateProtocol(protocol: string | undefined, path: string): FieldError[] {
  if (!isPresent(protocol)) return [required(path)];
  return PROTOCOLS.includes(protocol) ? [] : [notSupported(path, protocol, PROTOCOLS)];
}

function validatePortList(ports: readonly EndpointPort[]): FieldError[] {
  if (ports.length > MAX_PORTS) return [tooMany("ports", ports.length, MAX_PORTS)];
  const isRepeat = flagDuplicates(ports.map(({ name }) => name ?? ""));
  return validateEach(ports, "ports", ({ name, protocol, appProtocol }, at, i) => [
    ...(name ? validateDNS1123Label(name, `${at}.name`) : []),
    ...(isRepeat[i] ? [duplicate(`${at}.name`, printAsJson(name))] : []),
    ...validateProtocol(protocol, `${at}.protocol`),
    ...(isPresent(appProtocol) ? validateQualifiedName(appProtocol, `${at}.appProtocol`) : []),
  ]);
}

function validateEndpointList({ endpoints, addressType }: EndpointSlice, old?: EndpointSlice): FieldError[] {
  if (!endpoints) return [];
  const errors =
    endpoints.length > MAX_ENDPOINTS
      ? [tooMany("endpoints", endpoints.length, MAX_ENDPOINTS)]
      : validateEach(endpoints, "endpoints", (endpoint, at) => validateEndpoint(endpoint, addressType, at));
  // Comparing costs more than validating, so it comes last.
  const isForgiven = errors.length > 0 && old && internalEqual("[]Endpoint", endpoints, old.endpoints);
  return isForgiven ? [] : errors;
}

export const validateEndpointSlice = (object: EndpointSlice, old?: EndpointSlice): FieldError[] => [
  ...replacedByTags(validateOneOf(object.addressType, ADDRESS_TYPES, "addressType")),
  ...validatePortList(object.ports ?? []),
  ...validateEndpointList(object, old),
];

export const validateEndpointSliceUpdate = (object: EndpointSlice, old: EndpointSlice): FieldError[] => [
  ...validateKubeObjectMeta(object.metadata, true, nameIsDNSSubdomain),
  ...validateEndpointSlice(object, old),
  ...validateImmutableType(object.addressType ?? "", old.addressType ?? "", "addressType"),
];
