/**
 * Answers a refused request in place of PostgreSQL or Redis. After an exception from `write`, a client would still wait
 * for the reply. It would take that of a later request for it, or never close, which keeps the test from showing the error.
 *
 * @module
 */
import { encode, Framer, startsCommand } from "../base/resp.ts"

/** A socket, real or in memory. */
interface Socket {
  push(bytes: Buffer): unknown
  destroy(): unknown
}

/** Drizzle never releases a connection whose `begin` has failed, and much code none whose `rollback` has. */
const MUST_SUCCEED = /^\s*(begin|start transaction|rollback)\b/i

/** The sockets that ignore the messages of the extended protocol until Sync, as the server does after an error. */
const skipping = new WeakSet<Socket>()

/** The sockets of Redis. node-redis writes a command with a binary argument in several chunks. */
const framers = new WeakMap<Socket, Framer>()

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

/** The first message to PostgreSQL has its length, and then version 3 or a request for TLS or for a cancellation. */
export const isLogin = (chunk: Buffer): boolean =>
  chunk.length >= 8 && chunk.readInt32BE() === chunk.length && [3, 1234].includes(chunk.readInt16BE(4))

/** Whether a write starts a login or a request of either server. */
export const isForDatabase = (chunk: unknown): boolean =>
  Buffer.isBuffer(chunk)
    ? startsCommand(chunk) || isLogin(chunk) || requestsIn(chunk) !== undefined
    : typeof chunk === "string" && startsCommand(chunk)

/** The function of the option `onread`, which postgres.js uses. With it, data bypasses the stream. */
export const onReadOf = (socket: Socket): { readonly key: symbol; readonly callback: Function } | undefined => {
  const key = Object.getOwnPropertySymbols(socket).find(({ description }) => description === "kBufferCb")
  const callback: Function | undefined = key && Reflect.get(socket, key)
  return key && callback ? { key, callback } : undefined
}

const repliesOfRedis = (socket: Socket, chunk: unknown, error: Error): Array<Buffer> | undefined => {
  if (typeof chunk !== "string" && !Buffer.isBuffer(chunk)) return undefined
  if (!framers.has(socket) && !startsCommand(chunk)) return undefined
  const failure = encode(new Error(`ERR ${error.message.replaceAll(/\s+/g, " ")}`), "2")
  return framers.getOrInsertComputed(socket, () => new Framer()).split(Buffer.from(chunk)).map(() => failure)
}

const repliesOfPostgres = (socket: Socket, chunk: unknown, error: Error): Array<Buffer> | undefined => {
  const requests = requestsIn(chunk)
  if (requests === undefined) return undefined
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
  return replies
}

/** Returns whether the chunk was meant for either server. The connection then stays usable, unless its client ends it. */
export const answerRefused = (socket: Socket, chunk: unknown, error: Error): boolean => {
  const replies = repliesOfRedis(socket, chunk, error) ?? repliesOfPostgres(socket, chunk, error)
  if (replies === undefined) return false
  const [bytes, onRead] = [Buffer.concat(replies), onReadOf(socket)]
  if (bytes.length > 0) {
    process.nextTick(() => onRead ? onRead.callback.call(socket, bytes.length, bytes) : socket.push(bytes))
  }
  return true
}
