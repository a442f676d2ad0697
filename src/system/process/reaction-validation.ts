/**
 * Checks a process's reactions against its own declarations and those of its receivers.
 *
 * @module
 */
import { Schema } from "effect"
import { InvalidReaction } from "../../model/errors.ts"
import { quickCheck } from "../../model/validation/quick-check.ts"
import { type Validator, validatorOf } from "../../model/validation/schema-error.ts"
import { show } from "../../model/values/show.ts"
import { type AnyProcess, type Event, fieldsOf, isOptionalField, type LocalState, type Tagged } from "./process.ts"
import { type ValidChange, validChange } from "./valid-change.ts"

/** Validates a value against a Schema. Excess fields are caught later, by the variable that stores the value. */
export const lenientValidatorOf = (schema: Schema.Top): Validator => {
  const isValid = quickCheck(schema)
  const is = Schema.is(schema)
  const validate = validatorOf(schema)
  return (value) => isValid(value) || is(value) ? undefined : validate(value)
}

interface FieldValidators {
  readonly isOptional: boolean
  readonly isValidChange: ValidChange
  readonly validate: Validator
}

interface ProcessValidators {
  readonly fields: ReadonlyMap<string, FieldValidators>
  /** The number of fields that are not optional. */
  readonly required: number
  readonly message: Validator
  readonly reply: Validator
}

const cache = new WeakMap<AnyProcess, ProcessValidators>()

/** The validators of a process. They are cached, because every step uses them. */
const validatorsOf = (process: AnyProcess): ProcessValidators => {
  const known = cache.get(process)
  if (known !== undefined) return known
  const { messages, replies } = process
  const fields = Object.entries(fieldsOf(process))
  const declared = {
    fields: new Map(fields.map(([field, schema]) => [field, {
      isOptional: isOptionalField(schema),
      isValidChange: validChange(schema),
      validate: lenientValidatorOf(schema),
    }])),
    required: fields.filter(([, schema]) => !isOptionalField(schema)).length,
    message: lenientValidatorOf(messages as Schema.Top),
    reply: replies === undefined ? () => "it declares none" : lenientValidatorOf(replies as Schema.Top),
  }
  cache.set(process, declared)
  return declared
}

/** The common case of {@link checkState}, in one pass over the state. */
const isEvidentlyValid = (
  fields: ProcessValidators["fields"],
  required: number,
  before: LocalState | undefined,
  after: LocalState,
): boolean => {
  let missing = required
  for (const name in after) {
    const [field, value, earlier] = [fields.get(name), after[name], before?.[name]]
    if (field === undefined || !Object.hasOwn(after, name)) return false
    if (value !== earlier && !field.isValidChange(earlier, value) && field.validate(value) !== undefined) return false
    if (!field.isOptional) missing--
  }
  return missing === 0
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
  before: LocalState | undefined,
  after: LocalState,
): void => {
  if (after === before) return
  const { fields, required } = validatorsOf(process)
  if (isEvidentlyValid(fields, required, before, after)) return
  const invalid = (reason: string) => new InvalidReaction({ process: name, event, reason })
  const undeclared = Object.keys(Object(after)).find((field) => !fields.has(field))
  if (undeclared !== undefined) {
    throw invalid(
      `returns the undeclared field ${undeclared}; expected one of: ${[...fields.keys()].join(", ")}`,
    )
  }
  for (const [field, { isOptional, validate }] of fields) {
    if (!Object.hasOwn(Object(after), field)) {
      if (isOptional) continue
      throw invalid(`returns a state without the field ${field}`)
    }
    if (after[field] === before?.[field]) continue
    const reason = validate(after[field])
    if (reason !== undefined) throw invalid(`sets the field ${field} to a value outside its Schema: ${reason}`)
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
    : validatorsOf(receiver).message(message)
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
  const reason = validatorsOf(process).reply(value)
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
export const rejectClockRead = (name: string, event: Event, hasClock: boolean): never => {
  throw new InvalidReaction({
    process: name,
    event,
    reason: hasClock
      ? "reads the time, but the clock has no horizon; add one, such as horizon: 10, or use a timer instead"
      : "reads the time, but the system has no clock; add one, such as clock: { horizon: 10 }",
  })
}
