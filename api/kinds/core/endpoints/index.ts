/** Endpoints. Sources: pkg/registry/core/endpoint, pkg/apis/core/validation ValidateEndpoints. */

import type { FieldError } from "../../../machinery/field.js";
import { isValidIPForLegacyField, warningsForIP } from "../../../machinery/ip.js";
import {
  isDNS1123Label,
  isDNS1123Subdomain,
  isQualifiedName,
  isValidPortNum,
  nameIsDNSSubdomain,
} from "../../../machinery/names.js";
import { builtInKind } from "../../builtin.js";
import type { Kind } from "../../kind.js";
import { AGE_COLUMN, column, objectPrinter } from "../../printing.js";
import type { EndpointAddress, EndpointSubset, Endpoints } from "../../schema/api/core.v1.js";
import { PROTOCOLS, validateEndpointIP } from "../../validation/core.js";
import { semanticEqual } from "../../validation/equality.js";
import { errorsOfItems, type FieldReport } from "../../validation/field-report.js";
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

function checkAddress({ ip, hostname, nodeName }: EndpointAddress, report: FieldReport): void {
  const ipPath = report.path("ip");
  report.add(isValidIPForLegacyField(ipPath, ip ?? ""));
  if (hostname) report.checkFormat("hostname", hostname, isDNS1123Label);
  report.checkFormat("nodeName", nodeName, isDNS1123Subdomain);
  report.add(validateEndpointIP(ip ?? "", ipPath));
}

function checkSubset({ addresses, notReadyAddresses, ports }: EndpointSubset, report: FieldReport): void {
  if (!addresses?.length && !notReadyAddresses?.length)
    report.required("", "must specify `addresses` or `notReadyAddresses`");
  report.each("addresses", addresses, checkAddress);
  report.each("notReadyAddresses", notReadyAddresses, checkAddress);
  report.each("ports", ports, ({ name, port, protocol, appProtocol }, item) => {
    if (name || ports?.length !== 1) item.checkRequired("name", name, isDNS1123Label);
    item.checkFormat("port", port ?? 0, isValidPortNum);
    item.checkRequiredEnum("protocol", protocol, PROTOCOLS);
    item.checkFormat("appProtocol", appProtocol, isQualifiedName);
  });
}

/** Validates the subsets. An update may keep invalid ones if it changes none of them. */
function validate(object: Endpoints, old?: Endpoints): FieldError[] {
  const errors = errorsOfItems("subsets", object.subsets, checkSubset);
  return errors.length > 0 && old && semanticEqual(subsetsOf(object), subsetsOf(old)) ? [] : errors;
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
