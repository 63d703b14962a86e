import type { Kind } from "../kind.js";

/**
 * For each kind, the column whose description the RewordedColumnDescriptions feature changes, and the text to replace
 * in it.
 */
const REWORDINGS: Readonly<Record<string, readonly [column: string, from: string, to: string] | undefined>> = {
  ClusterRoleBinding: ["Role", "RoleRef", "roleRef"],
  IPAddress: ["ParentRef", "ParentRef", "parentRef"],
  ResourceSlice: [
    "Pool",
    "not required.",
    "not required. A field selector can be used to list only ResourceSlice objects belonging to a certain pool.",
  ],
  RoleBinding: ["Role", "RoleRef", "roleRef"],
  ServiceCIDR: ["CIDRs", "CIDRs", "cidrs"],
  VolumeAttributesClass: ["DriverName", "Name", "driverName is the name"],
};

export function withRewordedColumns(kind: Kind): Kind {
  const rewording = REWORDINGS[kind.kind];
  if (!rewording || !kind.printer) return kind;
  const [name, from, to] = rewording;
  const columns = kind.printer.columns.map((column) =>
    column.name === name ? { ...column, description: column.description?.replace(from, to) } : column,
  );
  return { ...kind, printer: { ...kind.printer, columns } };
}
