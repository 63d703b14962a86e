/** ServiceCIDR of networking.k8s.io/v1. Sources: pkg/registry/networking/servicecidr, pkg/apis/networking. */
import { type FieldError, invalid, required } from "../../../machinery/field.js";
import { isValidCIDR, parseCIDRSloppy } from "../../../machinery/ip.js";
import { builtInKind } from "../../builtin.js";
import type { Kind } from "../../kind.js";
import { AGE_COLUMN, column, objectPrinter } from "../../printing.js";
import type { ServiceCIDR } from "../../schema/api/networking.v1.js";
import { FIXED_METADATA, statusView } from "../../status.js";
import { FIELD_IS_IMMUTABLE, validateKubeObjectMetaUpdate } from "../../validation/metadata.js";

const PATH = "spec.cidrs";
const ONE_OF_EACH = "may specify no more than one IP for each IP family, i.e 192.168.0.0/24 and 2001:db8::/64";
const cidrsOf = (object: ServiceCIDR): readonly string[] => object.spec?.cidrs ?? [];

function validateCIDRs(cidrs: readonly string[]): FieldError[] {
  if (cidrs.length === 0) return [required(PATH, "at least one CIDR required")];
  // the error prints the spec in its internal form
  if (cidrs.length > 2) return [invalid(PATH, { CIDRs: cidrs }, "may only hold up to 2 values")];
  const errors = cidrs.flatMap((cidr, i) => isValidCIDR(`${PATH}[${i}]`, cidr));
  const [first, second] = cidrs.map((cidr) => parseCIDRSloppy(cidr));
  const areSameFamily = first && second && first.ip.is4 === second.ip.is4;
  if (areSameFamily) errors.push(invalid(PATH, cidrs, ONE_OF_EACH));
  return errors;
}

function validateUpdate(object: ServiceCIDR, old: ServiceCIDR): FieldError[] {
  const errors = validateKubeObjectMetaUpdate(object.metadata, old.metadata);
  const cidrs = cidrsOf(object);
  const oldCidrs = cidrsOf(old);
  const checkUnchanged = (i: number): FieldError[] =>
    cidrs[i] === oldCidrs[i] ? [] : [invalid(`${PATH}[${i}]`, cidrs[i], FIELD_IS_IMMUTABLE)];
  if (cidrs.length === oldCidrs.length) return [...errors, ...oldCidrs.flatMap((_, i) => checkUnchanged(i))];
  // The only allowed change is to add a second CIDR of the other IP family.
  if (oldCidrs.length === 1 && cidrs.length === 2) return [...errors, ...checkUnchanged(0), ...validateCIDRs(cidrs)];
  return [...errors, invalid(PATH, object.spec?.cidrs ?? null, FIELD_IS_IMMUTABLE)];
}

const CIDRS_TEXT =
  'CIDRs defines the IP blocks in CIDR notation (e.g. "192.168.0.0/24" or "2001:db8::/64") from which to assign service cluster IPs. Max of two CIDRs is allowed, one of each IP family. This field is immutable.';

export const serviceCIDR: Kind<ServiceCIDR> = {
  ...builtInKind("networking.k8s.io/v1", "ServiceCIDR"),
  namespaced: false,
  validate: (object) => validateCIDRs(cidrsOf(object)),
  validateUpdate,
  status: statusView({
    ...FIXED_METADATA,
    validateUpdate: (object, old) => validateKubeObjectMetaUpdate(object.metadata, old.metadata),
  }),
  printer: objectPrinter([column("CIDRs", "string", CIDRS_TEXT), AGE_COLUMN], (serviceCidr) => [
    cidrsOf(serviceCidr).join(","),
  ]),
};
