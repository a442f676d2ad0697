/**
 * The keys that a database of Redis had when a search began. A later program finds the copy in a library of functions:
 * that is persisted with the keys, but `KEYS` does not show it, and `FLUSHALL` does not remove it. All of this runs
 * outside the simulation.
 *
 * @module
 */
import { randomInt } from "node:crypto"
import { mkdtempSync, writeFileSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { setTimeout as sleep } from "node:timers/promises"
import { isError } from "../base/reflection.ts"
import { invalid } from "../base/simulation-error.ts"
import { metReset, PATIENCE } from "../postgres/presence.ts"
import type { Snapshot } from "../postgres/snapshot.ts"
import type { Command } from "../redis/driver.ts"
import type { Timeline } from "../scheduling/timeline.ts"
import { RedisWire } from "./redis-wire.ts"
import { encode } from "./resp.ts"

/** A key and its `DUMP` in Base64. Without a TTL, its remaining time and its deadline are -1. */
type Entry = readonly [key: string, value: string, remaining: number, deadline: number]

type Send = (commands: ReadonlyArray<Command["args"]>) => Promise<Array<any>>

const binary = (base64: string): Buffer => Buffer.from(base64, "base64")

const entriesOf = async (send: Send): Promise<ReadonlyArray<Entry>> => {
  const entries = new Map<string, Entry>()
  let cursor = "0"
  do {
    const [[next, keys]]: Array<[Buffer, Array<Buffer>]> = await send([["SCAN", cursor, "COUNT", "1000"]])
    const replies = await send(keys.flatMap((key) => [["PTTL", key], ["PEXPIRETIME", key], ["DUMP", key]]))
    for (const [index, key] of keys.map((key) => key.toString("base64")).entries()) {
      const [remaining, deadline, value] = replies.slice(3 * index, 3 * index + 3)
      if (value !== null) entries.set(key, [key, value.toString("base64"), remaining, Number(deadline)])
    }
    cursor = String(next)
  } while (cursor !== "0")
  return [...entries.values()]
}

/** Every execution starts with the same TTLs. */
const withRemainingTime = ([key, value, remaining]: Entry): Command["args"] => [
  "RESTORE",
  binary(key),
  String(remaining < 0 ? 0 : Math.max(remaining, 1)),
  binary(value),
]

/** Afterwards, a key expires when it would have without the search. */
const withDeadline = ([key, value, , deadline]: Entry): Command["args"] => [
  "RESTORE",
  binary(key),
  String(Math.max(deadline, 0)),
  binary(value),
  "ABSTTL",
  "REPLACE",
]

/** Names its connection before it looks, so of two that start together at least one sees the other, and backs off. */
const waitUntilAlone = async (send: Send, name: string, timeline: Timeline): Promise<void> => {
  for (const deadline = Date.now() + PATIENCE; Date.now() < deadline; await sleep(randomInt(20, 100))) {
    const [, clients] = await send([["CLIENT", "SETNAME", name], ["CLIENT", "LIST"]])
    if (String(clients).split(` name=${name} `).length === 2) return
    metReset.add(timeline)
    await send([["CLIENT", "SETNAME", ""]])
  }
  throw invalid(
    `another simulation, ${name} in CLIENT LIST, has used the database for ten minutes; give each test ` +
      "file its own database",
  )
}

/** Somebody may have worked with the database since a simulation was killed, so a recovery keeps what it replaces. */
const keepReplaced = (current: ReadonlyArray<Entry>, original: ReadonlyArray<Entry>, database: string): void => {
  const values = new Map(original.map(([key, value]) => [key, value]))
  const replaced = current.filter(([key, value]) => values.get(key) !== value)
  if (replaced.length === 0) return
  const file = join(mkdtempSync(join(tmpdir(), "touchstone-replaced-")), "keys.resp")
  writeFileSync(
    file,
    Buffer.concat([["SELECT", database], ...replaced.map(withDeadline)].map((args) => encode(args, "2"))),
  )
  process.emitWarning(
    "Touchstone has restored Redis after an interrupted simulation. If you need the keys that this replaced, give " +
      `${file} to redis-cli --pipe.`,
  )
}

/** Waits until no other simulation resets the database, and copies it. */
export const snapshotOfRedis = async (url: URL, database: string, timeline: Timeline): Promise<Snapshot> => {
  const [wire, name] = [new RedisWire(url, database, "2"), `touchstone_reset_${database}`]
  const send: Send = async (commands) => {
    const replies = await wire.send(commands.map((args) => ({ args })))
    const error = replies.flat().find(isError)
    if (error === undefined) return replies
    throw invalid(
      `{ reset: true } cannot copy and restore the keys of Redis: ${error.message}. It needs Redis 7 or ` +
        "later, and a user who may run CLIENT, DUMP, FLUSHDB, FUNCTION and RESTORE",
    )
  }
  const replaceAll = async (commands: ReadonlyArray<Command["args"]>): Promise<void> =>
    void await send([["CLIENT", "SETNAME", name], ["MULTI"], ["FLUSHDB"], ...commands, ["EXEC"]])
  const library = (entries: ReadonlyArray<Entry>): string =>
    `#!lua name=${name}\nredis.register_function("${name}", function() end)\n-- ${JSON.stringify(entries)}`
  try {
    await waitUntilAlone(send, name, timeline)
    const [[stored]] = await send([["FUNCTION", "LIST", "LIBRARYNAME", name, "WITHCODE"]])
    if (stored !== undefined) {
      const original: ReadonlyArray<Entry> = JSON.parse(String(stored.at(-1)).split("\n-- ")[1])
      keepReplaced(await entriesOf(send), original, database)
      await replaceAll(original.map(withDeadline))
    }
    const entries = await entriesOf(send)
    // The server checks the permission for a command when it queues it.
    await send([["MULTI"], ["FLUSHDB"], ["RESTORE", name, "0", ""], ["DISCARD"]])
    await send([["FUNCTION", "LOAD", "REPLACE", library(entries)]])
    const commands = entries.map(withRemainingTime)
    return {
      restore: () => replaceAll(commands),
      finish: async () => {
        try {
          await replaceAll(entries.map(withDeadline))
          // The scenario may have removed all functions.
          await wire.send([{ args: ["FUNCTION", "DELETE", name] }])
        } finally {
          wire.close()
        }
      },
    }
  } catch (error) {
    wire.close()
    throw error
  }
}
