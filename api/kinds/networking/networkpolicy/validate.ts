/**
 * Validates NetworkPolicies.
 * Source: pkg/apis/networking/validation ValidateNetworkPolicy(Update), pkg/registry/networking/networkpolicy.
 */

import { type FieldError, forbidden, invalid, notSupported, required } from "../../../machinery/field.js";
import {
  cidrContains,
  isValidCIDRForLegacyField,
  type ParsedCIDR,
  parseCIDRSloppy,
  warningsForCIDR,
} from "../../../machinery/ip.js";
import { isValidPortName, isValidPortNum } from "../../../machinery/names.js";
import { withFeatureRevision } from "../../releases/revised-errors.js";
import type {
  IPBlock,
  NetworkPolicy,
  NetworkPolicyPeer,
  NetworkPolicyPort,
  NetworkPolicySpec,
} from "../../schema/api/networking.v1.js";
import { validateEach } from "../../validation/each.js";
import { validateKubeObjectMetaUpdate, validateLabelSelector } from "../../validation/metadata.js";

const PROTOCOLS = ["TCP", "UDP", "SCTP"];
const POLICY_TYPES = ["Ingress", "Egress"];

/** Options that let an update keep invalid values of the stored policy. */
interface NetworkPolicyValidationOptions {
  readonly allowInvalidLabelValues: boolean;
  /** The stored policy's CIDRs. Each is accepted in any rule, because an update may reorder the rules. */
  readonly storedCidrs: readonly string[];
}

function validatePortRange(startPort: number, endPort: number | undefined, field: string): FieldError[] {
  const errors = isValidPortNum(startPort).map((text) => invalid(`${field}.port`, startPort, text));
  if (endPort === undefined) return errors;

  const tooLow = (value: number): FieldError =>
    invalid(`${field}.endPort`, value, "must be greater than or equal to `port`");
  // The error shows `port` as the invalid value, or `endPort` in releases with CorrectedValidationErrors.
  if (endPort < startPort)
    errors.push(withFeatureRevision("CorrectedValidationErrors", tooLow(startPort), () => tooLow(endPort)));
  return [...errors, ...isValidPortNum(endPort).map((text) => invalid(`${field}.endPort`, endPort, text))];
}

function validatePort(port: NetworkPolicyPort, field: string): FieldError[] {
  const errors: FieldError[] = [];
  const protocol = port.protocol ?? undefined;
  const startPort = port.port ?? undefined;
  const endPort = port.endPort ?? undefined;
  if (protocol !== undefined && !PROTOCOLS.includes(protocol))
    errors.push(notSupported(`${field}.protocol`, protocol, PROTOCOLS));

  if (startPort === undefined) {
    if (endPort !== undefined)
      errors.push(invalid(`${field}.endPort`, endPort, "may not be specified when `port` is not specified"));
    return errors;
  }
  if (typeof startPort === "string") {
    if (endPort !== undefined)
      errors.push(invalid(`${field}.endPort`, endPort, "may not be specified when `port` is non-numeric"));
    return [...errors, ...isValidPortName(startPort).map((text) => invalid(`${field}.port`, startPort, text))];
  }
  return [...errors, ...validatePortRange(startPort, endPort, field)];
}

const isStrictSubnet = (inner: ParsedCIDR, outer: ParsedCIDR): boolean =>
  inner.addressBits === outer.addressBits && inner.prefixLength > outer.prefixLength && cidrContains(outer, inner.ip);

function validateIPBlock(
  { cidr, except }: IPBlock,
  field: string,
  { storedCidrs }: NetworkPolicyValidationOptions,
): FieldError[] {
  if (!cidr) return [required(`${field}.cidr`)];
  const validateRange = (text: string, path: string, within?: ParsedCIDR): FieldError[] => {
    const errors = isValidCIDRForLegacyField(path, text, storedCidrs);
    const range = within && parseCIDRSloppy(text);
    if (!range || isStrictSubnet(range, within)) return errors;
    return [...errors, invalid(path, text, "must be a strict subset of `cidr`")];
  };
  const whole = parseCIDRSloppy(cidr);
  return [
    ...validateRange(cidr, `${field}.cidr`),
    ...(whole ? validateEach(except, `${field}.except`, (text, at) => validateRange(text, at, whole)) : []),
  ];
}

function validatePeer(peer: NetworkPolicyPeer, field: string, options: NetworkPolicyValidationOptions): FieldError[] {
  const selectorOptions = { allowInvalidLabelValueInSelector: options.allowInvalidLabelValues };
  const { podSelector, namespaceSelector, ipBlock } = peer;
  const errors = [
    ...validateLabelSelector(podSelector, selectorOptions, `${field}.podSelector`),
    ...validateLabelSelector(namespaceSelector, selectorOptions, `${field}.namespaceSelector`),
    ...(ipBlock ? validateIPBlock(ipBlock, `${field}.ipBlock`, options) : []),
  ];
  if (!podSelector && !namespaceSelector && !ipBlock) return [...errors, required(field, "must specify a peer")];
  if (ipBlock && (podSelector || namespaceSelector))
    return [...errors, forbidden(field, "may not specify both ipBlock and another peer")];
  return errors;
}

interface NetworkPolicyRule {
  readonly field: string;
  readonly peersField: string;
  readonly ports: readonly NetworkPolicyPort[];
  readonly peers: readonly NetworkPolicyPeer[];
}

/** Lists the ingress rules and then the egress rules, with their field paths. */
const rulesOf = (spec: Partial<NetworkPolicySpec> | undefined): NetworkPolicyRule[] => [
  ...(spec?.ingress ?? []).map((rule, i) => ({
    field: `spec.ingress[${i}]`,
    peersField: `spec.ingress[${i}].from`,
    ports: rule.ports ?? [],
    peers: rule.from ?? [],
  })),
  ...(spec?.egress ?? []).map((rule, i) => ({
    field: `spec.egress[${i}]`,
    peersField: `spec.egress[${i}].to`,
    ports: rule.ports ?? [],
    peers: rule.to ?? [],
  })),
];

function validatePolicyTypes(types: readonly string[]): FieldError[] {
  if (types.length > POLICY_TYPES.length)
    return [invalid("spec.policyTypes", types, "may not specify more than two policyTypes")];
  return types.flatMap((type, i) =>
    POLICY_TYPES.includes(type) ? [] : [notSupported(`spec.policyTypes[${i}]`, type, POLICY_TYPES)],
  );
}

function validateSpec(spec: Partial<NetworkPolicySpec>, options: NetworkPolicyValidationOptions): FieldError[] {
  const selector = spec.podSelector ?? {};
  const errors = validateLabelSelector(
    selector,
    { allowInvalidLabelValueInSelector: options.allowInvalidLabelValues },
    "spec.podSelector",
  );
  for (const { field, peersField, ports, peers } of rulesOf(spec)) {
    errors.push(...ports.flatMap((port, i) => validatePort(port, `${field}.ports[${i}]`)));
    errors.push(...peers.flatMap((peer, i) => validatePeer(peer, `${peersField}[${i}]`, options)));
  }
  return [...errors, ...validatePolicyTypes(spec.policyTypes ?? [])];
}

export const validateNetworkPolicy = (object: NetworkPolicy): FieldError[] =>
  validateSpec(object.spec ?? {}, { allowInvalidLabelValues: false, storedCidrs: [] });

export function validateNetworkPolicyUpdate(object: NetworkPolicy, old: NetworkPolicy): FieldError[] {
  const blocks = rulesOf(old.spec).flatMap(({ peers }) => peers.flatMap((peer) => peer.ipBlock ?? []));
  const options: NetworkPolicyValidationOptions = {
    allowInvalidLabelValues: validateLabelSelector(old.spec?.podSelector ?? {}, {}, "").length > 0,
    storedCidrs: blocks.flatMap((block) => [block.cidr, ...(block.except ?? [])]),
  };
  return [...validateKubeObjectMetaUpdate(object.metadata, old.metadata), ...validateSpec(object.spec ?? {}, options)];
}

/** Warns about ambiguous CIDRs, which different parsers would interpret differently. */
export const networkPolicyWarnings = (object: NetworkPolicy): string[] =>
  rulesOf(object.spec).flatMap(({ peersField, peers }) =>
    peers.flatMap(({ ipBlock }, i) => {
      const fieldPath = `${peersField}[${i}].ipBlock`;
      if (!ipBlock) return [];
      return [
        ...warningsForCIDR(`${fieldPath}.cidr`, ipBlock.cidr ?? ""),
        ...(ipBlock.except ?? []).flatMap((text, j) => warningsForCIDR(`${fieldPath}.except[${j}]`, text)),
      ];
    }),
  );
