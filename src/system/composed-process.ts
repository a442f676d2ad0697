/**
 * Composition: one process that plays several roles, each of which is a process with a state of its own.
 *
 * After Lynch and Tuttle, *An introduction to input/output automata* (1988): what one role puts out is put into another
 * in the same step. The outputs of a role are its replies, and the inputs of another are its inputs; a *wire* says which reply is which input.
 * An input that has a wire is no longer the environment's, and a reply that no wire takes goes to the environment.
 *
 * The fields, timers and inputs of a role are named after it: `commit.vote`.
 *
 * @module
 */
import { Data, Schema } from "effect"
import { encode } from "../model/encoding.ts"
import { InvalidDefinition, InvalidReaction } from "../model/errors.ts"
import { show } from "../model/show.ts"
import { untyped } from "./machine.ts"
import {
  type AnyProcess,
  awaitedBy,
  type Command,
  type Context,
  type Event,
  type Fields,
  fieldsOf,
  type MessageContext,
  type MessageOf,
  type Next,
  type ObservedOf,
  type Process,
  type Reaction,
  type ReplyOf,
  type StateOf,
  type TimerOf,
  type UnforcedOf,
} from "./process.ts"
import { react } from "./reaction.ts"
import { inTurn as each } from "./role.ts"

/** What a process is: a process for each role, by its name. */
export type ProcessRoles = { readonly [role: string]: AnyProcess }

/** What each role has, named after it. */
type NamedAfter<R extends ProcessRoles, Of extends { readonly [role in keyof R]: PropertyKey }> = {
  readonly [role in keyof R & string]: `${role}.${Of[role] & string}`
}[keyof R & string]

type KeysOf<S> = S extends unknown ? keyof S : never

type ValueOf<S, F> = S extends unknown ? F extends keyof S ? S[F] : never : never

/** The fields of all roles, side by side. */
export type ComposedState<R extends ProcessRoles> = {
  readonly [name in NamedAfter<R, { readonly [role in keyof R]: KeysOf<StateOf<R[role]>> }>]: name extends
    `${infer role}.${infer field}` ? ValueOf<StateOf<R[role]>, field> : never
}

type ComposedUnforced<R extends ProcessRoles> = {
  readonly [name in NamedAfter<R, { readonly [role in keyof R]: KeysOf<UnforcedOf<R[role]>> }>]: name extends
    `${infer role}.${infer field}` ? ValueOf<UnforcedOf<R[role]>, field> & Schema.Top : never
}

/** A process that plays these roles. */
export type ComposedProcess<R extends ProcessRoles> = Process<
  ComposedState<R>,
  MessageOf<R[keyof R]>,
  NamedAfter<R, { readonly [role in keyof R]: ObservedOf<R[role]> }> & keyof ComposedState<R>,
  ReplyOf<R[keyof R]>,
  NamedAfter<R, { readonly [role in keyof R]: TimerOf<R[role]> }>,
  ComposedUnforced<R>
>

/**
 * Of an input, which replies of other roles it is: for a reply, and the state in which the process is then, the arguments of the input. Nothing if
 * that reply is none.
 */
export type Wire<R extends ProcessRoles> = {
  readonly [role in keyof R]?: (
    reply: ReplyOf<R[role]>,
    state: ComposedState<R>,
  ) => { readonly [parameter: string]: unknown } | undefined
}

/** The wires between roles, by the name of the input: `"commit.begin"`. */
export type Wires<R extends ProcessRoles> = { readonly [input in `${keyof R & string}.${string}`]: Wire<R> }

/** Two roles of a process understand the same message, and who has sent it does not tell for which of them it is. */
export class SharedMessage extends Data.TaggedError("SharedMessage")<{
  /** The tag of the message. */
  readonly tag: string
  readonly roles: readonly [string, string]
}> {
  override get message(): string {
    const [one, other] = this.roles
    return `the roles ${one} and ${other} of a process both understand ${this.tag}, and from the same sender; name in the \`peers\` of their machines from whom each of them hears it, or take each from a subsystem of its own`
  }
}

/** How many inputs one step may lead to: more are a circle. */
const MOST_INPUTS = 100

const hears = ({ peers }: AnyProcess, from: string): boolean => peers?.includes(from) !== false

/** Whether a role hears from somebody from whom another does not. */
const hearsOthers = ({ peers }: AnyProcess, other: AnyProcess): boolean =>
  peers?.some((peer) => !hears(other, peer)) === true

/** The roles that understand each message, by its tag. */
const listeners = (roles: ReadonlyArray<readonly [string, AnyProcess]>): ReadonlyMap<string, ReadonlyArray<string>> => {
  const heard = new Map<string, Array<readonly [string, AnyProcess]>>()
  for (const [role, process] of roles) {
    for (const tag of Object.keys(process.receive)) {
      const before = heard.get(tag) ?? []
      const other = before.find(([, other]) => !hearsOthers(other, process) || !hearsOthers(process, other))
      if (other !== undefined) throw new SharedMessage({ tag, roles: [other[0], role] })
      heard.set(tag, [...before, [role, process]])
    }
  }
  return new Map(Array.from(heard, ([tag, own]) => [tag, own.map(([role]) => role)]))
}

/** An input that has a wire. */
interface Wired {
  readonly role: string
  readonly input: string
  readonly wire: {
    readonly [role: string]: (reply: any, state: any) => { readonly [name: string]: unknown } | undefined
  }
}

const wiredInputs = (roles: ProcessRoles, wires: { readonly [input: string]: Wired["wire"] }): ReadonlyArray<Wired> =>
  Object.entries(wires).map(([name, wire]) => {
    const [role = "", ...rest] = name.split(".")
    const input = rest.join(".")
    const refuse = (what: string, known: object) =>
      new InvalidDefinition({
        reason: `a wire leads to ${name}, but there is no ${what}; there are: ${
          Object.keys(known).join(", ") || "none"
        }`,
      })
    const process = Object.hasOwn(roles, role) ? roles[role] : undefined
    if (process === undefined) throw refuse(`role ${role}`, roles)
    if (!Object.hasOwn(process.inputs, input)) throw refuse(`input ${input} of ${role}`, process.inputs)
    const nobody = Object.keys(wire).find((from) => !Object.hasOwn(roles, from))
    if (nobody !== undefined) throw refuse(`role ${nobody} from which it could come`, roles)
    return { role, input, wire }
  })

/**
 * One process that plays several roles, each of which is a process with a state of its own.
 *
 * Its fields, timers and inputs are those of its roles, and named after them: `commit.vote`. What is durable, unforced or volatile stays so. A message goes to
 * the role that understands it; where several do, to that whose `peers` the sender is one of. When the process restarts, or a connection closes, each role reacts in
 * its turn. All roles have one disk: a write that one of them forces takes along what the others have written.
 *
 * What a role replies may be an input of another, in the same step: `wires` say of an input which replies it is, and with which arguments. The environment
 * cannot choose such an input any more. A role that ignores it does nothing, and the reply is gone. A reply that no wire takes goes to the environment.
 *
 * @throws {@link SharedMessage} when two roles understand the same message from the same sender; {@link InvalidDefinition} when a wire comes from or leads
 *   to something that does not exist, takes what a role replies at its start, or a role has a dot in its name.
 *
 * @example A clerk who takes orders, and asks for the money as soon as there is one.
 * ```ts
 * import { composedProcess, machine, react } from "touchstone"
 * import { Schema } from "effect"
 *
 * const orders = machine({
 *   volatile: { taken: Schema.Boolean },
 *   messages: Schema.TaggedStruct("Order", { price: Schema.Int }),
 *   replies: Schema.Int,
 * })
 * const taking = orders.process({
 *   initial: { taken: false },
 *   receive: { Order: (_, { price }) => orders.next({ taken: true }, orders.reply(price)) },
 * })
 * const cards = machine({ volatile: { charged: Schema.Int }, messages: Schema.TaggedStruct("Charge", { price: Schema.Int }) })
 * const paying = cards.process({
 *   initial: { charged: 0 },
 *   inputs: {
 *     charge: cards.input({ price: [1, 2] }, ({ charged }, { price }) =>
 *       cards.next({ charged: charged + price }, cards.send("bank", { _tag: "Charge", price }))),
 *   },
 * })
 *
 * const clerk = composedProcess({ taking, paying }, { "paying.charge": { taking: (price) => ({ price }) } })
 * const order = { _tag: "Message", message: { _tag: "Order", price: 2 } } as const
 * react("clerk", clerk, clerk.start.state, order, { now: 0, from: "ann" })
 * // => { _tag: "Next", state: { "taking.taken": true, "paying.charged": 2 }, commands: [{ _tag: "Send", to: "bank", message: { _tag: "Charge", price: 2 } }] }
 * ```
 */
export const composedProcess = <const R extends ProcessRoles>(
  roles: R,
  wires: Partial<Wires<R>> = {},
): ComposedProcess<R> => {
  const all = Object.entries(roles)
  const dotted = all.find(([role]) => role.includes("."))
  if (dotted !== undefined) {
    throw new InvalidDefinition({
      reason: `the role ${dotted[0]} has a dot in its name, which parts a role from what it has`,
    })
  }
  const wired = wiredInputs(roles, wires as { readonly [input: string]: Wired["wire"] })
  const heardBy = listeners(all)
  const of = (role: string) => roles[role] as AnyProcess
  const after = (role: string, things: object) =>
    Object.fromEntries(Object.entries(things).map(([name, thing]) => [`${role}.${name}`, thing]))
  const fields = new Map(all.map(([role, process]) => [role, Object.keys(fieldsOf(process))]))
  /** The state of a role. */
  const own = (role: string, state: any) =>
    Object.fromEntries(
      (fields.get(role) as ReadonlyArray<string>).flatMap((field) =>
        Object.hasOwn(state, `${role}.${field}`) ? [[field, state[`${role}.${field}`]]] : []
      ),
    )
  /** The whole state after a step of a role, which may have dropped an optional field. */
  const withRole = (role: string, state: any, stepped: object) => {
    const whole = { ...state, ...after(role, stepped) }
    for (const field of fields.get(role)!) if (!Object.hasOwn(stepped, field)) delete whole[`${role}.${field}`]
    return whole
  }
  // The clock is read only if the role looks at it.
  const contextOf = (role: string, context: Context | MessageContext): Context => ({
    ...("from" in context && { from: context.from }),
    get now() {
      return context.now
    },
    ...(context.isDue !== undefined && { isDue: (timer) => context.isDue?.(`${role}.${timer}`) === true }),
  })

  /** A step of the process in which a role reacts, with all that follows from what it replies. */
  const reaction = (role: string, state: any, event: Event, context: Context, inputs = 0): Reaction<any> => {
    const step = react(role, of(role), own(role, state), event, contextOf(role, context))
    if (step._tag !== "Next") return step
    if (inputs > MOST_INPUTS) {
      throw new InvalidReaction({
        process: role,
        event,
        reason: "is in a circle of wires: its replies lead to its inputs without an end",
      })
    }
    return step.commands.reduce<Next<any>>(
      (before, command) => carriedOut(role, before, command, context, inputs),
      untyped.next(withRole(role, state, step.state)),
    )
  }
  const carriedOut = (
    role: string,
    before: Next<any>,
    command: Command,
    context: Context,
    inputs: number,
  ): Next<any> => {
    const and = (command: Command): Next<any> => ({ ...before, commands: [...before.commands, command] })
    switch (command._tag) {
      case "Send":
        return and(command)
      case "SetTimer":
      case "CancelTimer":
        return and({ ...command, timer: `${role}.${command.timer}` })
      case "SendReply": {
        const taken = takers(role, command.value, before.state)
        return taken.length === 0 ? and(command) : taken.reduce((before, [to, event]) => {
          const then = reaction(to, before.state, event, context, inputs + 1)
          return then._tag === "Next" ? { ...then, commands: [...before.commands, ...then.commands] } : before
        }, before)
      }
    }
  }
  /** The inputs that a reply is, and the roles to which they belong. */
  const takers = (from: string, reply: unknown, state: unknown): ReadonlyArray<readonly [role: string, input: Event]> =>
    wired.flatMap(({ input, role, wire }) => {
      const args = Object.hasOwn(wire, from) ? wire[from]?.(reply, state) : undefined
      if (args === undefined) return []
      const [given, known] = [args, of(role).inputs[input]?.parameters ?? {}].map((by) => Object.keys(by).toSorted())
      if (encode(given) !== encode(known)) {
        const arguments_ = (names: ReadonlyArray<string> = []) => names.join(", ") || "no arguments"
        const reason = `replies ${show(reply)}, and its wire gives ${role}.${input} ${arguments_(given)}, which takes ${
          arguments_(known)
        }`
        throw new InvalidReaction({ process: from, reason })
      }
      return [[role, { _tag: "Input", input, args }]]
    })
  const inTurn = (playing: ReadonlyArray<string>, state: any, event: Event, context: Context) =>
    each(playing.map((role) => (state) => reaction(role, state, event, context)))(state)

  const initial = Object.assign({}, ...all.map(([role, { start }]) => after(role, start.state)))
  const commands = all.flatMap(([role, { start }]) =>
    start.commands.map((command): Command => {
      if (command._tag === "Send") return command
      if (command._tag !== "SendReply") return { ...command, timer: `${role}.${command.timer}` }
      const [taker] = takers(role, command.value, initial)
      if (taker === undefined) return command
      const reason = `the role ${role} replies at its start, and a wire leads from there to ${taker[0]}; let ${
        taker[0]
      } begin by itself`
      throw new InvalidDefinition({ reason })
    })
  )
  const named = (kind: "durable" | "unforced" | "volatile"): Fields =>
    Object.assign({}, ...all.map(([role, process]) => after(role, process[kind])))
  const replies = all.flatMap(([, { replies }]) => replies === undefined ? [] : [replies as Schema.Top])
  const closing = all.filter(([, { closed }]) => closed !== undefined)
  const restart = (state: any, context: Context) => inTurn(Object.keys(roles), state, { _tag: "Restart" }, context)
  const process: AnyProcess = {
    durable: named("durable"),
    unforced: named("unforced"),
    volatile: named("volatile"),
    messages: Schema.Union([...new Set(all.map(([, { messages }]) => messages as Schema.Top))]) as Schema.Schema<any>,
    peers: all.every(([, { peers }]) => peers !== undefined)
      ? [...new Set(all.flatMap(([, { peers = [] }]) => peers))]
      : undefined,
    replies: replies.length === 0 ? undefined : Schema.Union([...new Set(replies)]) as Schema.Schema<any>,
    start: untyped.next(initial, commands),
    receive: Object.fromEntries(
      Array.from(heardBy, ([tag, listening]) => [tag, (state: any, message: any, context: MessageContext) => {
        const [role, other] = listening.filter((role) => hears(of(role), context.from))
        if (role !== undefined && other !== undefined) throw new SharedMessage({ tag, roles: [role, other] })
        if (role !== undefined) return reaction(role, state, { _tag: "Message", message }, context)
        const reason = `sends ${tag} to a process of whose roles only ${
          listening.join(", ")
        } understands it, and hears it from others`
        throw new InvalidReaction({ process: context.from, reason })
      }]),
    ),
    timers: Object.assign(
      {},
      ...all.map(([role, { timers }]) =>
        after(
          role,
          Object.fromEntries(
            Object.keys(timers).map((timer) => [
              timer,
              (state: any, context: Context) => reaction(role, state, { _tag: "Timer", timer }, context),
            ]),
          ),
        )
      ),
    ),
    inputs: Object.fromEntries(
      all.flatMap(([role, { inputs }]) =>
        Object.entries(inputs)
          .filter(([input]) => !wired.some((wire) => wire.role === role && wire.input === input))
          .map(([input, given]) => [`${role}.${input}`, {
            ...given,
            on: (state: any, args: any, context: Context) =>
              reaction(role, state, { _tag: "Input", input, args }, context),
          }])
      ),
    ),
    closed: closing.length === 0 ? undefined : (state, context) =>
      inTurn(
        closing.filter(([, process]) => hears(process, context.from)).map(([role]) => role),
        state,
        { _tag: "Closed", from: context.from },
        context,
      ),
    restart,
    wrapped: { roles, wires },
    startAgain: all.some(([, { restart, startAgain }]) => restart === startAgain)
      ? restart as (state: any) => Next<any>
      : undefined,
    observed: all.flatMap(([role, { observed }]) => observed.map((field) => `${role}.${String(field)}`)),
    exhausted: all.some(([, { exhausted }]) => exhausted !== undefined)
      ? (state) => all.some(([role, { exhausted }]) => exhausted?.(own(role, state)) === true)
      : undefined,
    unwatched: all.flatMap(([role, { unwatched = [] }]) => unwatched.map((timer) => `${role}.${timer}`)),
    awaits: Object.fromEntries(
      all.flatMap(([role, process]) =>
        Object.keys(process.timers).flatMap((timer) => {
          const awaited = awaitedBy(process, timer)
          return awaited === undefined ? [] : [[`${role}.${timer}`, awaited]]
        })
      ),
    ),
  }
  return process as ComposedProcess<R>
}
