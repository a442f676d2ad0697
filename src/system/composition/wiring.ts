/**
 * The steps of a composed process: one role reacts, and its replies trigger the wired inputs of others.
 *
 * @module
 */
import { type CaughtError, describeCaught, recordCaught } from "../../model/caught-error.ts"
import { InvalidDefinition, InvalidReaction } from "../../model/errors.ts"
import { warn } from "../../model/validation/warning.ts"
import { encode } from "../../model/values/encoding.ts"
import { show } from "../../model/values/show.ts"
import { untyped } from "../process/machine.ts"
import {
  type AnyProcess,
  type Command,
  type Context,
  type Event,
  fieldsOf,
  type LocalState,
  type MessageContext,
  type Next,
  type Reaction,
} from "../process/process.ts"
import { react } from "../process/reaction.ts"
import { chainHandlers } from "./role.ts"

/** Prefixes each name with a role. */
export const prefixed = (role: string, things: object) =>
  Object.fromEntries(Object.entries(things).map(([name, thing]) => [`${role}.${name}`, thing]))

/** The maximum chain of wired inputs in one step. A longer one is reported as a cycle. */
const MAX_CHAINED_INPUTS = 100

type Roles = { readonly [role: string]: AnyProcess }

/** An input that has a wire. */
export interface Wired {
  readonly role: string
  readonly input: string
  readonly parameters: object
  readonly wire: {
    readonly [role: string]: (reply: any, state: any) => { readonly [name: string]: unknown } | undefined
  }
}

/** The wires of any composed process, by target input. */
export type AnyWires = { readonly [input: string]: Wired["wire"] }

/** Validates the wires, and lists the inputs that they lead to. */
export const wiredInputs = (roles: Roles, wires: AnyWires): ReadonlyArray<Wired> =>
  Object.entries(wires).map(([name, wire]) => {
    const [role = "", ...rest] = name.split(".")
    const input = rest.join(".")
    const invalid = (what: string, known: object) =>
      new InvalidDefinition({
        reason: `a wire leads to ${name}, but there is no ${what}; expected one of: ${
          Object.keys(known).join(", ") || "none"
        }`,
      })
    const process = Object.hasOwn(roles, role) ? roles[role] : undefined
    if (process === undefined) throw invalid(`role ${role}`, roles)
    if (!Object.hasOwn(process.inputs, input)) throw invalid(`input ${input} of ${role}`, process.inputs)
    const unknownRole = Object.keys(wire).find((from) => !Object.hasOwn(roles, from))
    if (unknownRole !== undefined) throw invalid(`source role ${unknownRole}`, roles)
    return { role, input, parameters: process.inputs[input].parameters, wire }
  })

/** Reports a lost reply in the result of a check, and on the console, since a deployment has no report. */
const reportDropped = (from: string, input: string): void => {
  const dropped: CaughtError = {
    kind: "dropped-input",
    callback: `the wire from ${from} to ${input}`,
    error:
      "lost a reply, because that input was ignored; defer the message that causes the reply, or list the input under mayIgnore",
  }
  recordCaught(dropped)
  warn(describeCaught(dropped))
}

// `now` stays a getter, so that the clock enters the read set only if the role reads it.
const contextOf = (role: string, context: Context | MessageContext): Context => ({
  ...("from" in context && { from: context.from }),
  get now() {
    return context.now
  },
  ...(context.isDue !== undefined && { isDue: (timer) => context.isDue?.(`${role}.${timer}`) === true }),
})

/** Converts between the state of a composed process and those of its roles. */
export const roleStates = (roles: Roles) => {
  const fields = new Map(Object.entries(roles).map(([role, process]) => [role, Object.keys(fieldsOf(process))]))
  /** The state of a role. */
  const own = (role: string, state: LocalState) =>
    Object.fromEntries(
      fields.get(role)!.flatMap((field) =>
        Object.hasOwn(state, `${role}.${field}`) ? [[field, state[`${role}.${field}`]]] : []
      ),
    )
  /** The whole state after a step of a role, which may have dropped an optional field. */
  const withRole = (role: string, state: LocalState, stepped: object) => {
    const whole: Record<string, unknown> = { ...state, ...prefixed(role, stepped) }
    for (const field of fields.get(role)!) if (!Object.hasOwn(stepped, field)) delete whole[`${role}.${field}`]
    return whole
  }
  return { own, withRole }
}

type InputEvent = Extract<Event, { readonly _tag: "Input" }>

/**
 * The inputs that a reply of a role triggers, with their roles.
 *
 * @throws {@link InvalidReaction} if a wire returns other arguments than its input takes.
 */
export const triggeredInputs = (
  wired: ReadonlyArray<Wired>,
  from: string,
  reply: unknown,
  state: LocalState,
): ReadonlyArray<readonly [role: string, input: InputEvent]> =>
  wired.flatMap(({ input, parameters, role, wire }) => {
    const args = Object.hasOwn(wire, from) ? wire[from]?.(reply, state) : undefined
    if (args === undefined) return []
    const [given, known] = [args, parameters].map((by) => Object.keys(by).toSorted())
    if (encode(given) !== encode(known)) {
      const [passed, taken] = [given, known].map((names) => names.join(", ") || "no arguments")
      const reason = `replies ${show(reply)}, and its wire calls ${role}.${input} with ${passed}, ` +
        `but that input takes ${taken}`
      throw new InvalidReaction({ process: from, reason })
    }
    return [[role, { _tag: "Input", input, args }]]
  })

/**
 * The functions that run the roles of one process.
 *
 * @param mayIgnore - the wired inputs that may lose a reply without a warning.
 */
export const wiring = (roles: Roles, wired: ReadonlyArray<Wired>, mayIgnore: ReadonlyArray<string>) => {
  const { own, withRole } = roleStates(roles)
  /** Runs one role's handler, and in the same step all inputs that its replies trigger through wires. */
  const reaction = (
    role: string,
    state: LocalState,
    event: Event,
    context: Context,
    depth = 0,
  ): Reaction<LocalState> => {
    const step = react(role, roles[role], own(role, state), event, contextOf(role, context))
    if (step._tag !== "Next") return step
    if (depth > MAX_CHAINED_INPUTS) {
      throw new InvalidReaction({
        process: role,
        event,
        reason: "is in a cycle of wires: its replies trigger its own inputs forever",
      })
    }
    return step.commands.reduce<Next<LocalState>>(
      (before, command) => applyCommand(role, before, command, context, depth),
      untyped.next(withRole(role, state, step.state)),
    )
  }
  const applyCommand = (
    role: string,
    before: Next<LocalState>,
    command: Command,
    context: Context,
    depth: number,
  ): Next<LocalState> => {
    const and = (command: Command): Next<LocalState> => ({ ...before, commands: [...before.commands, command] })
    switch (command._tag) {
      case "Send":
        return and(command)
      case "SetTimer":
      case "CancelTimer":
        return and({ ...command, timer: `${role}.${command.timer}` })
      case "SendReply": {
        const taken = triggeredInputs(wired, role, command.value, before.state)
        return taken.length === 0 ? and(command) : taken.reduce((before, [to, event]) => {
          const then = reaction(to, before.state, event, context, depth + 1)
          if (then._tag === "Next") return { ...then, commands: [...before.commands, ...then.commands] }
          const input = `${to}.${event.input}`
          if (!mayIgnore.includes(input)) reportDropped(role, input)
          return before
        }, before)
      }
    }
  }
  /** Lets several roles react to one event, as one step. */
  const reactInOrder = (playing: ReadonlyArray<string>, state: LocalState, event: Event, context: Context) =>
    chainHandlers(playing.map((role) => (state) => reaction(role, state, event, context)))(state)
  return { reaction, reactInOrder }
}
