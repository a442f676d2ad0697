/**
 * The content encodings that Node's `fetch` accepts and decodes.
 *
 * @module
 */
import zlib from "node:zlib"
import { outside } from "../base/actor.ts"

type Decoder = (bytes: Uint8Array) => Uint8Array

/** `fetch` tolerates truncated content. */
const LENIENT = { finishFlush: zlib.constants.Z_SYNC_FLUSH }

const gunzip: Decoder = (bytes) => zlib.gunzipSync(bytes, LENIENT)

const DECODERS = new Map<string, Decoder>([
  ["gzip", gunzip],
  ["x-gzip", gunzip],
  // Some servers omit the zlib header, whose low four bits are 8.
  ["deflate", (bytes) => (bytes[0] % 16 === 8 ? zlib.inflateSync : zlib.inflateRawSync)(bytes, LENIENT)],
  ["br", (bytes) => zlib.brotliDecompressSync(bytes, { finishFlush: zlib.constants.BROTLI_OPERATION_FLUSH })],
  ["zstd", (bytes) => zlib.zstdDecompressSync(bytes, { finishFlush: zlib.constants.ZSTD_e_flush })],
])

/** The `accept-encoding` of a request. */
export const acceptedEncodings = ({ protocol }: URL, headers: Headers): string => {
  const offered = protocol === "https:" ? "br, gzip, deflate" : "gzip, deflate"
  return headers.get("accept-encoding") ?? (headers.has("range") ? "identity" : offered)
}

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

/**
 * Decodes the chunks of a body one by one. A stream of `node:zlib` would add scheduling points, so each call decodes
 * the whole body so far, and returns what is new.
 */
export const decoder = (headers: Headers): (chunk: Uint8Array) => Uint8Array | TypeError => {
  if (!headers.has("content-encoding")) return (chunk) => chunk
  const chunks: Array<Uint8Array> = []
  let length = 0
  return (chunk) => {
    chunks.push(chunk)
    const content = decoded(Buffer.concat(chunks), headers)
    if (content instanceof TypeError) return content
    const fresh = content.subarray(length)
    length = content.length
    return fresh
  }
}
