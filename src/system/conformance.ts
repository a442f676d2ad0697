/**
 * Checks a process's reactions against its own declarations and those of its receivers.
 *
 * @module
 */
import { Schema } from "effect"
import { InvalidReaction } from "../model/errors.ts"
import { type Objection, objectionOf } from "../model/objection.ts"
import { quickCheck } from "../model/quick-check.ts"
import { show } from "../model/show.ts"
import type { PlannedClock } from "./clock.ts"
import { type AnyProcess, type Event, fieldsOf, isOptionalField, type Tagged } from "./process.ts"
import { type ValidChange, validChange } from "./valid-change.ts"

/** Validates a value against a Schema. Excess fields are caught later, by the variable that stores the value. */
export const objectionTo = (schema: Schema.Top): Objection => {
  const isValid = quickCheck(schema)
  const is = Schema.is(schema)
  const objection = objectionOf(schema as Schema.Schema<unknown>)
  return (value) => isValid(value) || is(value) ? undefined : objection(value)
}

interface Declared {
  readonly fields: ReadonlyMap<string, Objection>
  readonly changes: ReadonlyMap<string, ValidChange>
  readonly message: Objection
  readonly reply: Objection
}

const cache = new WeakMap<AnyProcess, Declared>()

/** The validators of a process. They are cached, because every step uses them. */
const declaredBy = (process: AnyProcess): Declared => {
  const known = cache.get(process)
  if (known !== undefined) return known
  const { messages, replies } = process
  const fields = Object.entries(fieldsOf(process))
  const declared = {
    fields: new Map(fields.map(([field, schema]) => [field, objectionTo(schema)])),
    changes: new Map(fields.map(([field, schema]) => [field, validChange(schema)])),
    message: objectionTo(messages as Schema.Top),
    reply: replies === undefined ? () => "it declares none" : objectionTo(replies as Schema.Top),
  }
  cache.set(process, declared)
  return declared
}

/**
 * Rejects a state whose fields differ from the declared ones, or whose values are outside their Schemas.
 *
 * @param event - the event being handled, for the error message; undefined on start.
 * @param before - the previous state. Unchanged fields are not checked again.
 * @throws {@link InvalidReaction}
 */
export const checkState = (
  name: string,
  process: AnyProcess,
  event: Event | undefined,
  before: any,
  after: any,
): void => {
  if (after === before) return
  const { changes, fields } = declaredBy(process)
  const refuse = (reason: string) => new InvalidReaction({ process: name, event, reason })
  const undeclared = Object.keys(Object(after)).find((field) => !fields.has(field))
  if (undeclared !== undefined) {
    throw refuse(
      `returns the undeclared field ${undeclared}; expected one of: ${[...fields.keys()].join(", ")}`,
    )
  }
  for (const [field, objection] of fields) {
    if (!Object.hasOwn(Object(after), field)) {
      if (isOptionalField(fieldsOf(process)[field]!)) continue
      throw refuse(`returns a state without the field ${field}`)
    }
    if (after[field] === before?.[field] || changes.get(field)!(before?.[field], after[field])) continue
    const reason = objection(after[field])
    if (reason !== undefined) throw refuse(`sets the field ${field} to a value outside its Schema: ${reason}`)
  }
}

/**
 * Rejects a timer for which the process has no handler.
 *
 * @throws {@link InvalidReaction}
 */
export const checkTimer = (name: string, { timers }: AnyProcess, timer: string): void => {
  if (Object.hasOwn(timers, timer)) return
  const known = Object.keys(timers).join(", ") || "none"
  throw new InvalidReaction({
    process: name,
    reason: `uses the timer ${timer}, for which it has no handler; expected one of: ${known}`,
  })
}

/**
 * Rejects a message that its receiver does not accept.
 *
 * @throws {@link InvalidReaction}
 */
export const checkMessage = (from: string, to: string, receiver: AnyProcess, message: Tagged): void => {
  const { peers } = receiver
  const reason = peers?.includes(from) === false
    ? `its declared peers are: ${peers.join(", ") || "none"}`
    : declaredBy(receiver).message(message)
  if (reason === undefined) return
  throw new InvalidReaction({
    process: from,
    reason: `sends ${show(message)} to ${to}, which does not accept it: ${reason}`,
  })
}

/**
 * Rejects a reply that the process does not declare.
 *
 * @throws {@link InvalidReaction}
 */
export const checkReply = (name: string, process: AnyProcess, value: unknown): void => {
  const reason = declaredBy(process).reply(value)
  if (reason === undefined) return
  throw new InvalidReaction({
    process: name,
    reason: `replies ${show(value)}, which is not a declared reply: ${reason}`,
  })
}

/**
 * Rejects reading the time in a system without a readable clock.
 *
 * @throws {@link InvalidReaction}
 */
export const refuseTime = (name: string, event: Event, clock: PlannedClock | undefined): never => {
  throw new InvalidReaction({
    process: name,
    event,
    reason: clock === undefined
      ? "reads the time, but the system has no clock; add one, such as clock: { horizon: 10 }"
      : "reads the time, but the clock has no horizon; add one, such as horizon: 10, or use a timer instead",
  })
}
