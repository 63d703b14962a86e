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

/** Reports each malformed CIDR, and then an IP family that occurs twice. */
function contentErrors(cidrs: readonly string[]): FieldError[] {
  const families = cidrs.flatMap((text) => parseCIDRSloppy(text)?.ip.is4 ?? []);
  const repeatsFamily = new Set(families).size < families.length;
  return [
    ...cidrs.flatMap((text, index) => isValidCIDR(`${PATH}[${index}]`, text)),
    ...(repeatsFamily ? [invalid(PATH, cidrs, ONE_OF_EACH)] : []),
  ];
}

const CIDRS_TEXT =
  'CIDRs defines the IP blocks in CIDR notation (e.g. "192.168.0.0/24" or "2001:db8::/64") from which to assign service cluster IPs. Max of two CIDRs is allowed, one of each IP family. This field is immutable.';

export const serviceCIDR: Kind<ServiceCIDR> = {
  ...builtInKind("networking.k8s.io/v1", "ServiceCIDR"),
  namespaced: false,
  validate(object) {
    const cidrs = cidrsOf(object);
    if (cidrs.length === 0) return [required(PATH, "at least one CIDR required")];
    // The message shows the spec in its internal form.
    return cidrs.length > 2 ? [invalid(PATH, { CIDRs: cidrs }, "may only hold up to 2 values")] : contentErrors(cidrs);
  },
  validateUpdate(object, old) {
    const cidrs = cidrsOf(object);
    const stored = cidrsOf(old);
    // The only change that is allowed is a second CIDR after the first.
    const becomesDualStack = stored.length === 1 && cidrs.length === 2;
    const isResized = cidrs.length !== stored.length && !becomesDualStack;
    const edits = isResized
      ? [{ path: PATH, value: object.spec?.cidrs ?? null }]
      : stored.flatMap((text, index) =>
          text === cidrs[index] ? [] : [{ path: `${PATH}[${index}]`, value: cidrs[index] }],
        );
    return [
      ...validateKubeObjectMetaUpdate(object.metadata, old.metadata),
      ...edits.map(({ path, value }) => invalid(path, value, FIELD_IS_IMMUTABLE)),
      ...(becomesDualStack ? contentErrors(cidrs) : []),
    ];
  },
  status: statusView({
    ...FIXED_METADATA,
    validateUpdate: (object, old) => validateKubeObjectMetaUpdate(object.metadata, old.metadata),
  }),
  printer: objectPrinter([column("CIDRs", "string", CIDRS_TEXT), AGE_COLUMN], (serviceCidr) => [
    cidrsOf(serviceCidr).join(","),
  ]),
};
