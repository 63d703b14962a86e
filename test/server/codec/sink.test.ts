import { BinaryWriter, WireType } from "@bufbuild/protobuf/wire";
import { describe, expect, it } from "vitest";
import { ProtobufSink } from "../../../server/codec/protobuf/sink.js";

type Writer = ProtobufSink | BinaryWriter;

/** Writes a string nested two messages deep, followed by another field. */
function nested<W extends Writer>(writer: W, text: string): W {
  writer.tag(1, WireType.LengthDelimited).fork();
  writer.tag(2, WireType.LengthDelimited).fork();
  writer.tag(3, WireType.LengthDelimited).string(text);
  writer.join().join();
  writer.tag(4, WireType.Varint).int64(-5);
  return writer;
}

const library = (text: string): Buffer => Buffer.from(nested(new BinaryWriter(), text).finish());

describe("ProtobufSink", () => {
  // growing must preserve the contents, including bytes shifted by a multi-byte length prefix
  it.each([
    ["the initial buffer fills up", 16 * 1024],
    ["the second buffer fills up", 32 * 1024],
    ["a message exactly fills its buffer", 200_000],
    ["lengths take four bytes", 0x20_0000],
  ])("matches BinaryWriter when %s", (_what, size) => {
    for (let length = size - 24; length <= size + 4; length++) {
      const text = "x".repeat(length);
      expect(nested(new ProtobufSink(), text).finish().equals(library(text)), `${length}`).toBe(true);
    }
  });

  it("matches BinaryWriter for multi-byte strings of varying length", () => {
    const sink = new ProtobufSink();
    for (const script of ["a", "é", "日", "🜁", "aé日🜁", "\ud800"])
      for (let count = 0; count < 140; count++) {
        const text = script.repeat(count);
        expect(nested(sink.reset(), text).finish().equals(library(text)), `${script} ${count}`).toBe(true);
      }
  });

  it.each([0, 1, 127, 128, 16383, 16384, 2 ** 31, 2 ** 32 - 1, 2 ** 32, 2 ** 53 - 1, -1, -(2 ** 31), -(2 ** 53)])(
    "matches BinaryWriter for the varint %s",
    (value) => {
      const bytes = (writer: Writer) =>
        Buffer.from(writer.tag(1, WireType.Varint).int64(value).finish()).toString("hex");
      expect(bytes(new ProtobufSink())).toBe(bytes(new BinaryWriter()));
    },
  );

  it("discards an unfinished message on reset", () => {
    const sink = new ProtobufSink();
    sink.tag(1, WireType.LengthDelimited).fork().string("left over");
    expect(nested(sink.reset(), "text").finish().equals(library("text"))).toBe(true);
  });
});
