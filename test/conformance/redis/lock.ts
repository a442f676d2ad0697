/**
 * The Redis lock found in tutorials, and three cumulative fixes.
 *
 * @module
 */
import type { RedisClientType } from "@redis/client"
import { randomUUID } from "node:crypto"
import type { Client } from "../../../model-check/experiment/index.ts"

/** The last fix that is applied. */
export type LockKind = "SET" | "SET NX" | "compare and delete" | "fencing token"

/** Atomically acquires the lock and issues an increasing fencing token. */
const LOCK_WITH_TOKEN = `
if redis.call("SET", KEYS[1], ARGV[1], "NX", "PX", ARGV[2]) then return redis.call("INCR", "token") end`

const DELETE_OWN = `
if redis.call("GET", KEYS[1]) == ARGV[1] then return redis.call("DEL", KEYS[1]) end`

/** The resource rejects a token lower than the highest that it has seen. */
const WRITE_WITH_TOKEN = `
if tonumber(ARGV[2]) < tonumber(redis.call("GET", "seen") or 0) then return 0 end
redis.call("SET", "seen", ARGV[2])
redis.call("SET", "counter", ARGV[1])
return 1`

/** One client's lock, and the counter that it protects, which is updated by read-modify-write. */
export class Lock {
  readonly #redis: RedisClientType
  readonly #kind: LockKind
  readonly #milliseconds: number
  readonly #own = randomUUID()
  #token = 0

  /** @param milliseconds - the time after which the lock expires. */
  constructor(redis: RedisClientType, kind: LockKind, milliseconds: number) {
    this.#redis = redis
    this.#kind = kind
    this.#milliseconds = milliseconds
  }

  async tryLock(): Promise<boolean> {
    const expiration = { type: "PX", value: this.#milliseconds } as const
    if (this.#kind === "SET") return await this.#redis.set("lock", this.#own, { expiration }) === "OK"
    if (this.#kind !== "fencing token") {
      return await this.#redis.set("lock", this.#own, { expiration, condition: "NX" }) === "OK"
    }
    const token = await this.#redis.eval(LOCK_WITH_TOKEN, {
      keys: ["lock"],
      arguments: [this.#own, `${this.#milliseconds}`],
    })
    this.#token = Number(token)
    return token !== null
  }

  async unlock(): Promise<void> {
    if (this.#kind === "SET" || this.#kind === "SET NX") await this.#redis.del("lock")
    else await this.#redis.eval(DELETE_OWN, { keys: ["lock"], arguments: [this.#own] })
  }

  /**
   * Increments the counter, unless the write is fenced off.
   *
   * @param work - runs between the read and the write.
   */
  async add(call: Client["call"], work?: () => Promise<unknown>): Promise<void> {
    await call({ _tag: "AddAndGet", amount: 1 }, async () => {
      const value = Number(await this.#redis.get("counter")) + 1
      await work?.()
      if (!await this.#write(value)) throw new Error("the token is too old")
      return { _tag: "AddAndGetOk", value }
    }).catch(() => {})
  }

  /** Returns whether the write was accepted. */
  async #write(value: number): Promise<boolean> {
    if (this.#kind !== "fencing token") return await this.#redis.set("counter", value) === "OK"
    return await this.#redis.eval(WRITE_WITH_TOKEN, { arguments: [`${value}`, `${this.#token}`] }) === 1
  }
}
