/** The initial dictionary for the compression of headers. Source: the SPDY protocol, draft 3, section 2.6.10.1. */
const WORDS =
  "options head post put delete trace accept accept-charset accept-encoding accept-language accept-ranges age allow authorization cache-control connection " +
  "content-base content-encoding content-language content-length content-location content-md5 content-range content-type date etag expect expires from host " +
  "if-match if-modified-since if-none-match if-range if-unmodified-since last-modified location max-forwards pragma proxy-authenticate proxy-authorization range " +
  "referer retry-after server te trailer transfer-encoding upgrade user-agent vary via warning www-authenticate method get status 200_OK version HTTP/1.1 url " +
  "public set-cookie keep-alive origin";
const REST =
  "100101201202205206300302303304305306307402405406407408409410411412413414415416417502504505203 Non-Authoritative Information204 No Content301 Moved " +
  "Permanently400 Bad Request401 Unauthorized403 Forbidden404 Not Found500 Internal Server Error501 Not Implemented503 Service UnavailableJan Feb Mar Apr " +
  "May Jun Jul Aug Sept Oct Nov Dec 00:00:00 Mon, Tue, Wed, Thu, Fri, Sat, Sun, GMTchunked,text/html,image/png,image/jpg,image/gif,application/xml," +
  "application/xhtml+xml,text/plain,text/javascript,publicprivatemax-age=gzip,deflate,sdchcharset=utf-8charset=iso-8859-1,utf-,*,enq=0.";

/** Encodes a length-prefixed string, as used in header blocks. */
export function encodeWithLength(text: string): Buffer {
  const bytes = Buffer.from(text, "latin1");
  const length = Buffer.alloc(4);
  length.writeUInt32BE(bytes.length);
  return Buffer.concat([length, bytes]);
}

// Each word is preceded by its length as a 32-bit integer. The "_" in "200_OK" stands for a space within one word.
const withLengths = WORDS.split(" ").map((word) => `\0\0\0${String.fromCharCode(word.length)}${word}`);
export const DICTIONARY = Buffer.from(withLengths.join("").replace("_", " ") + REST);
/** The dictionary's Adler-32 checksum, by which a zlib stream refers to it. */
export const DICTIONARY_ID = 0xe3c6a7c2;
