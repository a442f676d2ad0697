/**
 * The commands of the line protocol, which a program prints in response to an event.
 *
 * @module
 */
import { Schema } from "effect"
import type { Entry } from "../nodes/page-cache.ts"

const ONE_KEY = { key: Schema.String, value: Schema.Unknown }
const MANY_KEYS = { values: Schema.Record(Schema.String, Schema.Unknown) }

/** The commands take effect in order, so a node can crash between a send and a later save. */
const Command = Schema.Union([
  Schema.Struct({ type: Schema.Literal("send"), to: Schema.Int, message: Schema.Unknown }),
  Schema.Struct({ type: Schema.Literal("save"), ...ONE_KEY }),
  Schema.Struct({ type: Schema.Literal("save"), ...MANY_KEYS }),
  Schema.Struct({ type: Schema.Literal("timer"), name: Schema.String, after: Schema.NullOr(Schema.Finite) }),
  Schema.Struct({ type: Schema.Literal("return"), id: Schema.Int, value: Schema.optionalKey(Schema.Unknown) }),
  Schema.Struct({ type: Schema.Literal("fail"), id: Schema.Int, error: Schema.String }),
  Schema.Struct({ type: Schema.Literal("write"), ...ONE_KEY }),
  Schema.Struct({ type: Schema.Literal("write"), ...MANY_KEYS }),
  Schema.Struct({ type: Schema.Literal("sync"), name: Schema.String }),
])

/** A command of a program. */
export type Command = typeof Command.Type

const isCommand = Schema.is(Command)
const hasOneKey = Schema.is(Schema.Struct(ONE_KEY))
const hasManyKeys = Schema.is(Schema.Struct(MANY_KEYS))

const parsed = (text: string): unknown => {
  try {
    return JSON.parse(text)
  } catch {
    return undefined
  }
}

/** @param reject - is called with a text that continues "the program". */
export const commandsIn = (response: string, line: string, reject: (what: string) => never): ReadonlyArray<Command> => {
  const commands = parsed(response)
  if (!Array.isArray(commands)) {
    return reject(`responds to ${line} with ${response.slice(0, 200)}; print one JSON array, and log to stderr`)
  }
  for (const command of commands) {
    if (isCommand(command)) continue
    const forms = Command.members.map(({ fields: { type, ...rest } }) =>
      `${type.literal} (${Object.keys(rest).join(", ")})`
    )
    reject(`prints the invalid command ${JSON.stringify(command)}; the types are ${forms.join(", ")}`)
  }
  return commands
}

/** The entries of a save or write. It may have both forms: a typed language prints a struct's unused fields too. */
export const entriesOf = (command: Command): Array<Entry> => [
  ...hasOneKey(command) ? [[command.key, command.value] as const] : [],
  ...hasManyKeys(command) ? Object.entries(command.values) : [],
]
