/**
 * What a primary refuses once a failover has made it a replica. Its connections still use the one real server, so they read
 * what the new primary has written, without any lag.
 *
 * @module
 */
import { isError } from "../base/reflection.ts"
import { ReplyError } from "../base/resp.ts"
import { nameOf, waitOf } from "./commands.ts"
import type { Command, Wire } from "./driver.ts"
import { isEval } from "./scripts.ts"

const READONLY = "READONLY You can't write against a read only replica."

/** The server rejects this before it would queue it, and so aborts a transaction, as it does for a refused write. */
const REJECTED: Command = { args: ["GET"] }

const writeCommands = new WeakMap<Wire, ReadonlySet<string>>()

/** The names of the commands that write, in capitals. That of a subcommand is like `XGROUP|CREATE`. */
const writesOf = async (wire: Wire): Promise<ReadonlySet<string>> => {
  if (!writeCommands.has(wire)) {
    const [names] = await wire.send([{ args: ["COMMAND", "LIST", "FILTERBY", "ACLCAT", "write"] }])
    if (isError(names)) throw names
    writeCommands.set(wire, new Set((names as Array<Buffer>).map((name) => String(name).toUpperCase())))
  }
  return writeCommands.get(wire)!
}

/** Makes the writes of a script fail. The addition is on one line, so that errors keep their line numbers. */
const readOnlyScript = (source: string, writes: ReadonlySet<string>): string => {
  const [shebang = ""] = /^#!.*\n/.exec(source) ?? []
  const guard = `
local redis = (function(real)
  local writes, refusal = " ${[...writes].join(" ")} ", { err = "${READONLY}" }
  local function has(name) return string.find(writes, " " .. string.upper(name) .. " ", 1, true) end
  local function isWrite(name, first) return has(tostring(name)) or has(tostring(name) .. "|" .. tostring(first)) end
  return setmetatable({
    call = function(...) if isWrite(...) then error(refusal) end return real.call(...) end,
    pcall = function(...) if isWrite(...) then return refusal end return real.pcall(...) end,
  }, { __index = real })
end)(redis)
local server = server and redis `
  return shebang + guard.replaceAll(/\s*\n\s*/g, " ") + source.slice(shebang.length)
}

const refusalOf = (command: Command, writes: ReadonlySet<string>): Error | undefined => {
  const name = nameOf(command)
  if (waitOf(command) !== undefined) return new ReplyError(`ERR ${name} cannot be used with replica instances.`)
  const isWrite = writes.has(name) || writes.has(`${name}|${String(command.args[1]).toUpperCase()}`)
  return isWrite ? new ReplyError(READONLY) : undefined
}

/** Runs commands with a function of the session, and returns the replies that a replica would give. */
export const asReplica = async (
  wire: Wire,
  commands: ReadonlyArray<Command>,
  run: (commands: ReadonlyArray<Command>) => Promise<Array<unknown>>,
): Promise<Array<unknown>> => {
  const writes = await writesOf(wire)
  const refusals = commands.map((command) => refusalOf(command, writes))
  const replies = await run(commands.map((command, index) => {
    if (refusals[index] !== undefined) return REJECTED
    const { args } = command
    return isEval(command) ? { ...command, args: args.with(1, readOnlyScript(String(args[1]), writes)) } : command
  }))
  return replies.map((reply, index) => refusals[index] ?? reply)
}
