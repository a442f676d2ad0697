/**
 * The content encodings that Node's `fetch` accepts and decodes.
 *
 * @module
 */
import zlib from "node:zlib"
import { outside } from "../actor.ts"

type Decoder = (bytes: Uint8Array) => Uint8Array

/** `fetch` tolerates truncated content. */
const LENIENT = { finishFlush: zlib.constants.Z_SYNC_FLUSH }

const gunzip: Decoder = (bytes) => zlib.gunzipSync(bytes, LENIENT)

const DECODERS = new Map<string, Decoder>([
  ["gzip", gunzip],
  ["x-gzip", gunzip],
  // Some servers omit the zlib header, whose low four bits are 8.
  ["deflate", (bytes) => (bytes[0]! % 16 === 8 ? zlib.inflateSync : zlib.inflateRawSync)(bytes, LENIENT)],
  ["br", (bytes) => zlib.brotliDecompressSync(bytes, { finishFlush: zlib.constants.BROTLI_OPERATION_FLUSH })],
  ["zstd", (bytes) => zlib.zstdDecompressSync(bytes)],
])

/** The `accept-encoding` of a request. */
export const acceptedEncodings = ({ protocol }: URL, headers: Headers): string =>
  headers.get("accept-encoding") ??
    (headers.has("range") ? "identity" : protocol === "https:" ? "br, gzip, deflate" : "gzip, deflate")

/** The content of a response, or the error of reading it. If any encoding is unknown, none is decoded. */
export const decoded = (content: Uint8Array, headers: Headers): Uint8Array | TypeError => {
  const decoders = headers.get("content-encoding")?.toLowerCase().split(",").map((name) => DECODERS.get(name.trim()))
  if (content.length === 0 || !decoders?.every((decode) => decode !== undefined)) return content
  try {
    return outside(() => decoders.reduceRight((bytes, decode) => decode(bytes), content))
  } catch (cause) {
    return new TypeError("terminated", { cause })
  }
}
