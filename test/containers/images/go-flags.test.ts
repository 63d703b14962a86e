import { expect, it } from "vitest";
import { readFlags } from "../../../containers/images/go/flags.js";

it("accepts T and F as boolean flag values, as Go does", () => {
  expect(readFlags(["--tcp=T", "--udp=F"], { tcp: false, udp: true }).flags).toEqual({ tcp: true, udp: false });
});
