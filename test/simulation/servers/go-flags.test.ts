import { expect, it } from "vitest";
import { parseGoFlags } from "../../../simulation/servers/go/flags.js";

it("accepts T and F as boolean flag values, as Go does", () => {
  expect(parseGoFlags(["--tcp=T", "--udp=F"], { tcp: false, udp: true }).flags).toEqual({ tcp: true, udp: false });
});
