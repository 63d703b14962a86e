import { describe, expect, it } from "vitest";
import {
  addQuantity,
  canonicalQuantity,
  compareQuantity,
  formatQuantity,
  isQuantity,
  parseQuantity,
  quantityMilliValue,
  quantityValue,
  subQuantity,
} from "../../../api/machinery/quantity.js";

const WRONG = "quantities must match the regular expression '^([+-]?[0-9.]+)([eEinumkKMGTP]*[-+]?[0-9]*)$'";

describe("quantity parsing", () => {
  it.each([
    ["32", "32"],
    ["0", "0"],
    ["0.0", "0"],
    ["0.5", "500m"],
    ["1.5", "1500m"],
    ["1.500", "1.500"],
    ["05", "05"],
    ["+5", "+5"],
    ["1000", "1k"],
    ["1000m", "1"],
    ["100.000", "100"],
    ["1500Mi", "1500Mi"],
    ["1024Mi", "1Gi"],
    ["2048Ki", "2Mi"],
    ["0.5Gi", "512Mi"],
    ["1.5Ki", "1536"],
    ["1e3", "1e3"],
    ["12E6", "12E6"],
    ["1E", "1E"],
    ["100000E", "100"],
    ["0.0000000001", "1n"],
    ["-1.5Gi", "-1536Mi"],
    ["10Ei", "9223372036854775807"],
    [".", "0"],
  ])("canonicalizes %s to %s", (text, canonical) => {
    expect(canonicalQuantity(text)).toBe(canonical);
  });

  it.each([
    ["", WRONG],
    ["abc", WRONG],
    ["1 Gi", WRONG],
    ["1Gib", WRONG],
    ["1.2.3", WRONG],
    ["1MM", "unable to parse quantity's suffix"],
    ["1i", "unable to parse quantity's suffix"],
    ["Pi", "unable to parse numeric part of quantity"],
  ])("rejects '%s'", (text, message) => {
    expect(() => parseQuantity(text)).toThrow(message);
    expect(isQuantity(text)).toBe(false);
  });
});

describe("quantities: arithmetic", () => {
  it("compares across units", () => {
    expect(compareQuantity("1Gi", "1024Mi")).toBe(0);
    expect(compareQuantity("1G", "1Gi")).toBe(-1);
    expect(compareQuantity("1001m", 1)).toBe(1);
  });
  it("adds and subtracts in the format of the first operand", () => {
    expect(formatQuantity(addQuantity("512Mi", "512Mi"))).toBe("1Gi");
    expect(formatQuantity(addQuantity("0", "1Gi"))).toBe("1Gi");
    expect(formatQuantity(subQuantity("1", "250m"))).toBe("750m");
  });
  it("rounds up to whole units", () => {
    expect(quantityValue("1500m")).toBe(2);
    expect(quantityValue("1Ki")).toBe(1024);
    expect(quantityMilliValue("0.0001")).toBe(1);
    expect(quantityMilliValue("2")).toBe(2000);
  });
});

describe("quantities of a hundred thousand digits", () => {
  const digits = "1".repeat(100_000);
  it("rounds a long fraction and rejects a long integer", () => {
    expect(canonicalQuantity(`0.${digits}`)).toBe("111111112n");
    expect(() => parseQuantity(digits)).toThrow("unable to parse numeric part of quantity");
    expect(() => parseQuantity(`${digits}!`)).toThrow(WRONG);
  });
});
