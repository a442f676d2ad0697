/**
 * Answers a refused query in place of PostgreSQL. After an exception from `write`, a client would wait for the reply
 * forever, and so would the `end` of its pool, which keeps the test from showing the error.
 *
 * @module
 */

/** A socket, real or in memory. */
interface Socket {
  push(bytes: Buffer): unknown
  destroy(): unknown
}

/** Drizzle never releases a connection whose `begin` has failed, and much code none whose `rollback` has. */
const MUST_SUCCEED = /^\s*(begin|start transaction|rollback)\b/i

/** The sockets that ignore the messages of the extended protocol until Sync, as the server does after an error. */
const skipping = new WeakSet<Socket>()

const message = (type: string, body: string): Buffer => {
  const bytes = Buffer.from(`${type}\0\0\0\0${body}`)
  bytes.writeInt32BE(bytes.length - 1, 1)
  return bytes
}

const READY = message("Z", "I")

/** Splits a chunk, if it consists of whole requests to PostgreSQL. */
const requestsIn = (chunk: unknown): ReadonlyArray<{ readonly type: string; readonly body: string }> | undefined => {
  if (!Buffer.isBuffer(chunk) || chunk.length === 0) return undefined
  const requests = []
  for (let at = 0, end; at < chunk.length; at = end) {
    const type = String.fromCharCode(chunk[at])
    if (at + 5 > chunk.length || !"QPBDECHSX".includes(type)) return undefined
    end = at + 1 + chunk.readInt32BE(at + 1)
    if (end < at + 5 || end > chunk.length) return undefined
    requests.push({ type, body: chunk.toString("utf8", at + 5, end) })
  }
  return requests
}

/** The function of the option `onread`, which postgres.js uses. With it, data bypasses the stream. */
export const onReadOf = (socket: Socket): { readonly key: symbol; readonly callback: Function } | undefined => {
  const key = Object.getOwnPropertySymbols(socket).find(({ description }) => description === "kBufferCb")
  const callback: Function | undefined = key && Reflect.get(socket, key)
  return key && callback ? { key, callback } : undefined
}

/** Returns whether the chunk was meant for PostgreSQL. The connection then stays usable, unless its client ends it. */
export const answerRefused = (socket: Socket, chunk: unknown, error: Error): boolean => {
  const requests = requestsIn(chunk)
  if (requests === undefined) return false
  // 0A000 is feature_not_supported, which no client retries.
  const failure = message("E", `SERROR\0C0A000\0M${error.message}\0\0`)
  const replies: Array<Buffer> = []
  for (const { body, type } of requests) {
    if (type === "X") socket.destroy()
    else if (type === "Q") {
      const command = MUST_SUCCEED.exec(body)?.[1].toUpperCase()
      replies.push(command === undefined ? failure : message("C", `${command}\0`), READY)
    } else if (type === "S") {
      skipping.delete(socket)
      replies.push(READY)
    } else if (!skipping.has(socket)) {
      skipping.add(socket)
      replies.push(failure)
    }
  }
  const [bytes, onRead] = [Buffer.concat(replies), onReadOf(socket)]
  if (bytes.length > 0) {
    process.nextTick(() => onRead ? onRead.callback.call(socket, bytes.length, bytes) : socket.push(bytes))
  }
  return true
}
