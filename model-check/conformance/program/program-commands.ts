/**
 * The commands of the line protocol, which a program prints in response to an event.
 *
 * @module
 */
import { Schema } from "effect"

const SaveOne = Schema.Struct({ type: Schema.Literal("save"), key: Schema.String, value: Schema.Unknown })
const SaveMany = Schema.Struct({ type: Schema.Literal("save"), values: Schema.Record(Schema.String, Schema.Unknown) })

/** The commands take effect in order, so a node can crash between a send and a later save. */
const Command = Schema.Union([
  Schema.Struct({ type: Schema.Literal("send"), to: Schema.Int, message: Schema.Unknown }),
  SaveOne,
  SaveMany,
  Schema.Struct({ type: Schema.Literal("timer"), name: Schema.String, after: Schema.NullOr(Schema.Finite) }),
  Schema.Struct({ type: Schema.Literal("return"), id: Schema.Int, value: Schema.optionalKey(Schema.Unknown) }),
  Schema.Struct({ type: Schema.Literal("fail"), id: Schema.Int, error: Schema.String }),
])

/** A command of a program. */
export type Command = typeof Command.Type

const isCommand = Schema.is(Command)
const savesOne = Schema.is(SaveOne)
const savesMany = Schema.is(SaveMany)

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

/** The keys and values of a save. It may have both forms: a typed language prints a struct's unused fields too. */
export const entriesOf = (save: Command): Array<readonly [key: string, value: unknown]> => [
  ...savesOne(save) ? [[save.key, save.value] as const] : [],
  ...savesMany(save) ? Object.entries(save.values) : [],
]
