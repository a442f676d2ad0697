/**
 * Reads and moves the deadlines of keys and of hash fields on a real server.
 *
 * @module
 */
import { isError } from "../base/reflection.ts"
import type { Wire } from "./driver.ts"

/** The time at which a key or one of its fields expires. */
export interface Deadline {
  readonly key: Buffer
  readonly field?: Buffer | undefined
  readonly at: number
  /** Empty for the client's own database. */
  readonly database: string
}

/** Identifies the key or field. */
export const idOf = ({ database, field, key }: Deadline): string =>
  `${database} ${key.toString("hex")} ${field?.toString("hex")}`

/** Defines `hex`. Clients decode replies as text, which would damage a binary key. */
export const HEX = `
local function hex(bytes)
  return (string.gsub(bytes, ".", function(byte) return string.format("%02x", string.byte(byte)) end))
end`

/** Parses what a script reports. A field is empty if there is none, and otherwise starts with a dot. */
export const deadlineOf = (key: string, at: string, database: string, field: string): Deadline => ({
  key: Buffer.from(key, "hex"),
  field: field === "" ? undefined : Buffer.from(field.slice(1), "hex"),
  at: Number(at),
  database,
})

const READ = `${HEX}
local rows = {}
local function add(key, field, at, remaining)
  if (tonumber(at) or -1) >= 0 then rows[#rows + 1] = string.format("%s %s %.0f %.0f", hex(key), field, at, remaining) end
end
for _, key in ipairs(#KEYS > 0 and KEYS or redis.call("keys", "*")) do
  add(key, "", redis.pcall("pexpiretime", key), redis.pcall("pttl", key))
  for _, field in ipairs(redis.pcall("hkeys", key)) do
    local at = redis.pcall("hpexpiretime", key, "FIELDS", 1, field)[1]
    if not at then break end
    add(key, "." .. hex(field), at, redis.call("hpttl", key, "FIELDS", 1, field)[1])
  end
end
return rows`

/** The deadlines of some keys or, if none is given, of all, with the real milliseconds until each. */
export const readDeadlines = async (
  wire: Wire,
  keys: ReadonlyArray<string | Buffer>,
): Promise<Array<Deadline & { readonly remaining: number }>> => {
  const [rows] = await wire.send([{ args: ["EVAL", READ, String(keys.length), ...keys] }])
  // A user may lack the right to run scripts, and need none.
  return (Array.isArray(rows) ? rows : []).map((row) => {
    const [key, field, at, remaining] = String(row).split(" ")
    return { ...deadlineOf(key, at, "", field), remaining: Number(remaining) }
  })
}

/** The arguments of a script are a database, a field with its dot, and then its own. */
const SELECTED = `${HEX}
if ARGV[1] ~= "" then redis.call("select", ARGV[1]) end
local key, field = KEYS[1], ARGV[2] ~= "" and string.sub(ARGV[2], 2)
local function call(name, value)
  if not field then return redis.call(name, key, unpack({ value })) end
  if value then return redis.call("h" .. name, key, value, "FIELDS", 1, field)[1] end
  return redis.call("h" .. name, key, "FIELDS", 1, field)[1]
end`

/** Returns if the deadline has changed. Otherwise reads the content, if an argument requests it. */
const UNCHANGED = `${SELECTED}
if call("pexpiretime") ~= tonumber(ARGV[3]) then return false end
local content = ARGV[6] and hex(field and redis.call("hget", key, field) or redis.call("dump", key))`

const SCRIPTS = {
  /** Applies a command and a time, unless the deadline has changed. Returns the new one, or the content. */
  move: `${UNCHANGED}
call(ARGV[4], ARGV[5])
return content or string.format("%.0f", call("pexpiretime"))`,
  /**
   * Like `move`, for a TTL that must end with the event `expired`. Redis 7.0 reads its clock twice in PEXPIRE and in
   * RESTORE, and drops the key without that event if the TTL has passed in between. The key is then put back.
   */
  expire: `${UNCHANGED}
local dump = not field and redis.pcall("dump", key)
call(ARGV[4], ARGV[5])
while type(dump) == "string" and redis.call("exists", key) == 0 do
  if redis.pcall("restore", key, 1, dump).err then break end
end
return content or "0"`,
  /** Returns 1 if the key or field exists. That makes the server expire it, if it is due. */
  exists: `${SELECTED}
return field and redis.call("hexists", key, field) or redis.call("exists", key)`,
  /** Replaces a key by a dump with a deadline, or deletes it if the dump is empty. */
  revert: `${SELECTED}
redis.call("del", key)
if ARGV[4] ~= "" then redis.call("restore", key, ARGV[3], ARGV[4], "ABSTTL") end`,
  /** Puts a content back with a deadline, unless there is another. */
  restore: `${SELECTED}
if not field then redis.pcall("restore", key, ARGV[3], ARGV[4], "ABSTTL")
elseif redis.pcall("hsetnx", key, field, ARGV[4]) == 1 then call("pexpireat", ARGV[3]) end`,
}

/** Runs a script for each deadline, with the arguments that a function gives. */
export const forDeadlines = async <A extends Deadline>(
  wire: Wire,
  script: keyof typeof SCRIPTS,
  deadlines: ReadonlyArray<A>,
  argsOf: (deadline: A) => ReadonlyArray<string | number | Buffer> = () => [],
): Promise<Array<unknown>> => {
  if (deadlines.length === 0) return []
  const replies = await wire.send(deadlines.map((deadline) => {
    const { database, field, key } = deadline
    const own = argsOf(deadline).map((arg) => typeof arg === "number" ? String(arg) : arg)
    return { args: ["EVAL", SCRIPTS[script], "1", key, database, field ? Buffer.from([46, ...field]) : "", ...own] }
  }))
  const failure = replies.find(isError)
  if (failure !== undefined) throw failure
  return replies
}
