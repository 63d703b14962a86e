import { expect, it } from "vitest";
import { FaultSchema } from "../../../api/grpc/generated/mockube/v1/control_pb.js";
import { FAULT_OPTION_TYPES, resolveUnitAliases } from "../../../server/faults/options.js";

it("control.proto has a field for every option of a fault", () => {
  const options = [...FAULT_OPTION_TYPES].filter(([name]) => name in resolveUnitAliases({ [name]: 1 }));
  expect(
    Object.fromEntries(FaultSchema.fields.map(({ jsonName, fieldKind }) => [jsonName, fieldKind === "list"])),
  ).toEqual(Object.fromEntries(options.map(([name, type]) => [name, type === "list"])));
});
