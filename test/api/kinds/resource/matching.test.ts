import { describe, expect, it } from "vitest";
import { type DeviceMatchResult, deviceToCel, SelectorPrograms } from "../../../../api/kinds/resource/matching.js";
import type { Device } from "../../../../api/kinds/schema/api/resource.v1.js";

const DRIVER = "dra.example.com";
const match = (expression: string, device: Partial<Device> = {}): DeviceMatchResult =>
  new SelectorPrograms().match([{ cel: { expression } }], deviceToCel({ name: "d", ...device }, DRIVER));
const named = (value: object) => ({ attributes: { name: value } });
const memory = { capacity: { memory: { value: "1Mi" } } };

describe("CEL device selection", () => {
  it.each<[string, Partial<Device>, DeviceMatchResult]>([
    ["true", {}, true],
    ['device.driver == "dra.example.com"', {}, true],
    ['device.driver == "other.example.com"', {}, false],
    ['"no-such-domain" in device.attributes', {}, false],
    ['"dra.example.com" in device.attributes', named({ int: 1 }), true],
    ['device.attributes["dra.example.com"].name', named({ bool: true }), true],
    ['device.attributes["dra.example.com"]["name"] == "fish"', named({ string: "fish" }), true],
    ['cel.bind(dra, device.attributes["dra.example.com"], dra.name > 0)', named({ int: 1 }), true],
    ['device.attributes["other.example.com"].name', { attributes: { "other.example.com/name": { bool: true } } }, true],
    ['device.attributes["dra.example.com"].name.isGreaterThan(semver("0.0.1"))', named({ version: "1.0.0" }), true],
    ['device.capacity["dra.example.com"].memory.isGreaterThan(quantity("1Ki"))', memory, true],
    ['device.capacity["dra.example.com"].memory.compareTo(quantity("2Mi")) >= 0', memory, false],
    ['!("size" in device.capacity["dra.example.com"])', memory, true],
    ["device.allowMultipleAllocations", {}, false],
    ["device.allowMultipleAllocations", { allowMultipleAllocations: true }, true],
    ['device.attributes["no-such-domain"].a', {}, { error: "selector #0: CEL runtime error: no such key: a" }],
  ])("evaluates %s", (expression, device, verdict) => {
    expect(match(expression, device)).toEqual(verdict);
  });

  it("stops at the first selector that does not match, and matches without selectors", () => {
    const selectors = ["true", "false", "device.attributes['a'].b"].map((expression) => ({ cel: { expression } }));
    expect(new SelectorPrograms().match(selectors, deviceToCel({ name: "d" }, DRIVER))).toBe(false);
    expect(new SelectorPrograms().match(undefined, deviceToCel({ name: "d" }, DRIVER))).toBe(true);
  });
});
