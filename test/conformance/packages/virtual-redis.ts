/**
 * Redis servers whose keys expire in the virtual time of a simulation.
 *
 * Lock packages need both Lua and expiry, and the clock of a real server is not virtual. So every command runs on a
 * real Redis inside a script that replaces the expiry commands, and the scripts of the packages run unchanged.
 *
 * @module
 */
import { Redis } from "ioredis"
import { createHash } from "node:crypto"
import type { World } from "../../../model-check/testing/simulation/index.ts"

const PRELUDE = `
local real, ARGV = redis, { unpack(ARGV) }
local now, server = tonumber(table.remove(ARGV)), table.remove(ARGV)
local function call(command, name, ...)
  command = string.lower(command)
  if command == "select" then return end
  local key, args = server .. name, { ... }
  local expiry = tonumber(real.call("hget", "expiries", key)) or math.huge
  if expiry <= now then real.call("del", key) end
  local exists = real.call("exists", key) == 1
  if command == "pttl" then return exists and expiry - now or -2 end
  if command == "pexpire" then
    if exists then real.call("hset", "expiries", key, now + args[1]) end
    return exists and 1 or 0
  end
  if command ~= "set" then return real.call(command, key, ...) end
  if exists and args[#args] == "NX" then return false end
  if args[2] == "PX" then real.call("hset", "expiries", key, now + args[3]) else real.call("hdel", "expiries", key) end
  return real.call("set", key, args[1])
end
local redis = { call = call, pcall = call }
`

type Argument = string | number | ReadonlyArray<string | number>

const COMMANDS = ["set", "get", "del", "eval", "evalsha", "script", "ping"]

/** The commands that the packages add with `defineCommand`. */
const DEFINED = ["acquireLock", "extendLock", "releaseLock", "delifequal", "pexpireifequal"]

/** As ioredis does, accepts a callback and lists of arguments. */
const withCallback =
  (command: (first: string, ...rest: Array<Argument>) => Promise<unknown>) => (...args: Array<any>) => {
    const callback = typeof args.at(-1) === "function" ? args.pop() : undefined
    const result = command(...args.flat() as [string, ...Array<Argument>])
    return callback === undefined ? result : void result.then((value) => callback(null, value), callback)
  }

/** How a {@link virtualServer} is called. */
export const REDIS_CALLS = { methods: [...COMMANDS, ...DEFINED], callbacks: true }

/**
 * A server with the interface of ioredis. Its name is the prefix of its keys on the real server.
 *
 * @param onCommand - is called whenever a command arrives.
 */
export const virtualServer = (real: Redis, name: string, onCommand = (): void => {}): Redis => {
  const scripts = new Map<string, string>()
  const load = (script: string): string => {
    const sha = createHash("sha1").update(script).digest("hex")
    scripts.set(sha, script)
    return sha
  }
  const run = async (script: string, ...args: Array<Argument>): Promise<unknown> => {
    onCommand()
    load(script)
    const [keys, ...rest] = args.flat()
    return real.eval(PRELUDE + script, keys!, ...rest, name, Date.now())
  }
  const command = (...args: Array<Argument>): Promise<unknown> => run("return redis.call(unpack(ARGV))", 0, ...args)
  const client = {
    status: "ready",
    options: {},
    set: command.bind(null, "set"),
    get: command.bind(null, "get"),
    del: command.bind(null, "del"),
    script: async (_load: string, script: string) => load(script),
    ping: async () => "PONG",
    evalsha: withCallback(async (sha, ...args) => {
      if (!scripts.has(sha)) throw new Error("NOSCRIPT No matching script.")
      return run(scripts.get(sha)!, ...args)
    }),
    eval: withCallback(run),
    defineCommand: (command: string, { lua, numberOfKeys }: { lua: string; numberOfKeys?: number }) =>
      void Object.assign(client, { [command]: run.bind(null, lua, numberOfKeys ?? []) }),
  }
  // Some packages insist on an instance.
  return Object.setPrototypeOf(client, Redis.prototype)
}

/** A {@link virtualServer} as a remote, for one execution. The real server must be flushed before each. */
export const virtualRedis = (
  world: World,
  real: Redis,
  name: string,
  { onCommand = (): void => {}, volatile = false } = {},
): Redis => world.remote(name, virtualServer(real, name, onCommand), { ...REDIS_CALLS, volatile })
