/**
 * The part of the prelude in `lua.ts` that makes the idle times of pending stream entries virtual.
 *
 * The server keeps one delivery time for each entry, and accepts none in the future. So a virtual time is stored as a
 * *stamp*, which counts from 1973. A recent time is one that the server has just set, and is replaced by a stamp.
 *
 * @module
 */
import { EPOCH } from "../scheduling/timeline.ts"

/** The stamp of {@link EPOCH}, and a bound between all stamps and all real times. */
const [ORIGIN, RECENT] = [1e11, 1.6e12]

/** Every stamp is older than this, in milliseconds. */
const STAMP_AGE = 86_400_000

/**
 * Defines `inGroup`, which runs XCLAIM, XAUTOCLAIM and XPENDING, and `readGroup`. While a command runs, the entries that
 * have not been idle for long enough are recent. An entry that was deleted is left alone, since a claim would drop it.
 */
export const STREAMS = `
local function stampOf(at) return at - ${EPOCH - ORIGIN} end
local function realNow() local time = real.call("time") return time[1] * 1000 + math.floor(time[2] / 1000) end
local function valueIn(map, name)
  for index = 1, #map, 2 do if map[index] == name then return map[index + 1] end end
  return {}
end
local function deliver(key, group, entry, time)
  if not entry.exists then return end
  real.pcall("xclaim", key, group, entry[2], 0, entry[1], "TIME", text(time), "RETRYCOUNT", entry[4], "JUSTID")
end
local function stamped(key, group, at)
  local pending, exists = {}, {}
  if (real.pcall("xpending", key, group)[1] or 0) == 0 then return pending end
  local info, present = real.call("xinfo", "stream", key, "full", "count", 0), realNow()
  for _, entry in ipairs(valueIn(info, "entries")) do exists[entry[1]] = true end
  for _, one in ipairs(valueIn(info, "groups")) do
    for _, entry in ipairs(valueIn(one, "name") == tostring(group) and valueIn(one, "pending") or {}) do
      pending[entry[1]], entry.exists = entry, exists[entry[1]]
      if entry[3] > ${RECENT} then
        entry[3] = stampOf(at) - math.floor(math.max(0, present - entry[3]) / 1000) * 1000
        deliver(key, group, entry, entry[3])
      end
    end
  end
  return pending
end
local function inGroup(name, args)
  local key, group, young = args[2], args[3], {}
  local pending = stamped(key, group, seededAt)
  local least = (name ~= "XPENDING" or string.upper(args[4] or "") == "IDLE") and tonumber(args[5]) or 0
  if least > 0 then
    local limit = stampOf(clock()) - least
    for _, entry in pairs(pending) do if entry[3] > limit then young[#young + 1] = entry end end
    for _, entry in ipairs(young) do deliver(key, group, entry, realNow()) end
    args[5] = "${STAMP_AGE}"
  end
  for index = 7, name == "XCLAIM" and #args - 1 or 0 do
    local option, value = string.upper(args[index]), tonumber(args[index + 1])
    if value and (option == "IDLE" or option == "TIME") then
      args[index], args[index + 1] = "TIME", text(stampOf(option == "IDLE" and now - value or value + shift))
    end
  end
  local reply = real.pcall(unpack(args))
  for _, entry in ipairs(young) do deliver(key, group, entry, entry[3]) end
  if name ~= "XPENDING" then stamped(key, group, now) end
  for _, row in ipairs(name == "XPENDING" and #args > 3 and reply or {}) do
    row[3] = math.max(0, stampOf(clock()) - pending[row[1]][3])
  end
  return reply
end
local function readGroup(_, args)
  local streams = 5
  while streams < #args and string.upper(args[streams]) ~= "STREAMS" do streams = streams + 1 end
  local last = streams + (#args - streams) / 2
  for index = streams + 1, last do stamped(args[index], args[3], seededAt) end
  local reply = real.pcall(unpack(args))
  for index = streams + 1, last do stamped(args[index], args[3], now) end
  return reply
end`
