/**
 * Processes: local state machines that react to events.
 *
 * A process is a pure function from its state and an event to its next state and *commands*. Events are a message, a timer,
 * a restart after a crash, a connection that is closed, and *inputs*: named choices of the environment, such as a client's
 * request or a vote. Whatever is not determined by the state comes with an event; a process has no randomness, and no clock but
 * the time that an event comes with.
 *
 * The state divides into a *durable* part, which survives a crash, and a *volatile* one, which does not; between them is an
 * *unforced* one, of which a crash may lose what was written last. A step is atomic: what it writes is written before anything is
 * sent.
 *
 * @module
 */
import { Schema, SchemaAST } from "effect"
import type { Parameters } from "../model/action.ts"

/** A message: plain data with a tag. */
export interface Tagged {
  readonly _tag: string
}

/** Sends a message to a process. */
export interface Send<M extends Tagged = Tagged> {
  readonly _tag: "Send"
  readonly to: string
  readonly message: M
}

/** Sets a named timer. Without a clock it may fire at any time; with one, when `after` ticks of the local clock have passed. */
export interface SetTimer<T extends string = string> {
  readonly _tag: "SetTimer"
  readonly timer: T
  readonly after: number
}

/** Cancels a named timer; nothing happens if it is not set. */
export interface CancelTimer<T extends string = string> {
  readonly _tag: "CancelTimer"
  readonly timer: T
}

/** Replies to the environment: the answer to a client's request. */
export interface SendReply<R = unknown> {
  readonly _tag: "SendReply"
  readonly value: R
  /** Which request it answers, where a process serves several at a time. The model does not keep it. */
  readonly request?: string | number
}

/** What was replied to the environment, and which process replied. */
export interface Reply<N extends string = string, R = unknown> {
  readonly _tag: "Reply"
  readonly from: N
  readonly value: R
}

/** What a process asks of the world. */
export type Command<M extends Tagged = Tagged, T extends string = string, R = unknown> =
  | Send<M>
  | SetTimer<T>
  | CancelTimer<T>
  | SendReply<R>

/** A step of a process: its next state, and its commands in order. */
export interface Next<S, C extends Command = Command> {
  readonly _tag: "Next"
  readonly state: S
  readonly commands: ReadonlyArray<C>
}

/** The event means nothing in this state. */
export interface Ignored {
  readonly _tag: "Ignored"
}

/** Not yet: the message waits. */
export interface Deferred {
  readonly _tag: "Deferred"
}

/** What a process does with an event. */
export type Reaction<S> = Next<S> | Ignored | Deferred

/**
 * The reaction to an event that means nothing in this state: the process takes no step. A message that is ignored is dropped, as a socket
 * drops what no reader waits for; a timer is used up; an input cannot be chosen.
 */
export const ignore: Ignored = { _tag: "Ignored" }

/**
 * The reaction to a message that comes too early: it waits, and is delivered in another state. In a network that keeps the
 * order it holds up those behind it. Only messages can wait.
 */
export const defer: Deferred = { _tag: "Deferred" }

/**
 * A step of a process, and what it does `then`, in the state that it has reached: all of it is one step, with all commands in their order.
 *
 * Where it ignores or defers the event, nothing follows. What follows may be nothing (`ignore`); if it defers a message, the message waits,
 * and no step is taken.
 *
 * @example
 * ```ts
 * import { andThen, machine } from "touchstone"
 * import { Schema } from "effect"
 *
 * const { next, reply } = machine({
 *   volatile: { votes: Schema.Int },
 *   messages: Schema.TaggedStruct("Vote", {}),
 *   replies: Schema.String,
 * })
 * const choose = (state: { readonly votes: number }) => state.votes === 2 ? next(state, reply("chosen")) : next(state)
 * andThen(next({ votes: 2 }), choose).commands // => [{ _tag: "SendReply", value: "chosen" }]
 * ```
 */
export const andThen: {
  <S, C extends Command>(step: Next<S, C>, ...then: ReadonlyArray<(state: S) => Next<S, C>>): Next<S, C>
  <S>(reaction: Reaction<S>, ...then: ReadonlyArray<(state: S) => Reaction<S>>): Reaction<S>
} = (first: Reaction<any>, ...then: ReadonlyArray<(state: any) => Reaction<any>>): any =>
  then.reduce((before, on) => {
    if (before._tag !== "Next") return before
    const after = on(before.state)
    if (after._tag === "Ignored") return before
    return after._tag === "Next" ? { ...after, commands: [...before.commands, ...after.commands] } : after
  }, first)

/** What a process knows of an event besides the event itself. */
export interface Context {
  /** The time on the process's own clock, in ticks. In a system without a clock it is an error to read it. */
  readonly now: number
  /**
   * Whether a timer of the process is set and due, although it may not have fired yet: what it sees that looks at its clock first. Who
   * wakes up from a pause may be given a message before its timers. Never in a system without a clock. A system always tells it; who
   * calls a handler by hand may leave it out.
   */
  readonly isDue?: (timer: string) => boolean
}

/** What a process knows of a message besides the message itself, and of a connection that is closed. */
export interface MessageContext<N extends string = string> extends Context {
  /** The process that sent it, or that is at the other end. */
  readonly from: N
}

/** An input: a named choice of the environment, and what the process does with it. */
export interface Input<S> {
  readonly parameters: Parameters
  /** What the process does when the environment chooses it. */
  readonly on: (state: S, args: any, context: Context) => Reaction<S>
  /** Whether the environment chooses it in the end. */
  readonly isDue?: boolean
}

/** The fields of a state, each with its Schema. */
export type Fields = { readonly [name: string]: Schema.Top }

/** The values of {@link Fields}. */
export type FieldValues<F> =
  & { readonly [name in keyof F as F[name] extends OptionalField ? never : name]: ValueOf<F[name]> }
  & { readonly [name in keyof F as F[name] extends OptionalField ? name : never]?: ValueOf<F[name]> }

type OptionalField = { readonly "~type.optionality": "optional" }
type ValueOf<S> = S extends { readonly Type: infer T } ? T : never

/** Whether a field is a `Schema.optionalKey`. A state may omit it, so logs and traces that predate it stay valid. */
export const isOptionalField = ({ ast }: Schema.Top): boolean => SchemaAST.isOptional(SchemaAST.toType(ast))

/** The state of a process: its durable, its unforced and its volatile fields side by side. */
export type ProcessState<D, U, V> = {
  readonly [k in keyof (FieldValues<D> & FieldValues<U> & FieldValues<V>)]:
    (FieldValues<D> & FieldValues<U> & FieldValues<V>)[k]
}

/** What is asked of a process: an event. */
export type Event =
  | { readonly _tag: "Message"; readonly message: Tagged }
  | { readonly _tag: "Timer"; readonly timer: string }
  | { readonly _tag: "Input"; readonly input: string; readonly args: { readonly [name: string]: unknown } }
  | { readonly _tag: "Closed"; readonly from: string }
  | { readonly _tag: "Restart" }

/**
 * A local state machine, made by {@link machine}: with the state `S`, messages `M`, observed fields `O`, replies `R`, timers `T`
 * and unforced fields `U`.
 */
export interface Process<
  S,
  M extends Tagged,
  O extends keyof S = keyof S,
  R = unknown,
  T extends string = string,
  U extends Fields = Fields,
> {
  readonly durable: Fields
  /** The fields whose last writes a crash may lose. */
  readonly unforced: U
  readonly volatile: Fields
  readonly messages: Schema.Schema<M>
  /** Those from whom it understands messages; everybody unless given. */
  readonly peers: ReadonlyArray<string> | undefined
  /** The Schema of what it replies to its environment, if it does. */
  readonly replies: Schema.Schema<R> | undefined
  /** The state in which it starts, and what it does then. */
  readonly start: Next<S>
  /** What it does with a message, by tag. */
  readonly receive: Readonly<Record<string, (state: S, message: any, context: MessageContext) => Reaction<S>>>
  /** What it does when a timer fires, by name. */
  readonly timers: Readonly<Record<T, (state: S, context: Context) => Reaction<S>>>
  readonly inputs: { readonly [input: string]: Input<S> }
  /** What it does when it learns that its connection to a process is closed; nothing unless given. */
  readonly closed: ((state: S, context: MessageContext) => Reaction<S>) | undefined
  /** What it does after a crash, in a state whose volatile fields are what they were at the start: `startAgain`, unless given. */
  readonly restart: (state: S, context: Context) => Reaction<S>
  /** Does what it does at the start once more, with the durable and unforced fields as they are; nothing if it does nothing then. */
  readonly startAgain: ((state: S) => Next<S>) | undefined
  /** The fields that properties look at. */
  readonly observed: ReadonlyArray<O>
  /** Whether a budget alone keeps it from going on; never, unless given. */
  readonly exhausted?: ((state: S) => boolean) | undefined
  /** The process for which each timer waits, if it waits for one. Unless given, a timer waits for the process after which it is named. */
  readonly awaits?: { readonly [timer: string]: string }
  /** The timers that are plain timeouts in the subsystem they come from: its failure detector does not govern them. */
  readonly unwatched?: ReadonlyArray<string>
  /** What it was defined with and only calls indirectly. A checkpoint compares the source text of these functions too. */
  readonly wrapped?: {
    readonly start?: Function | undefined
    readonly closed?: Function | undefined
    readonly wires?: object
    readonly roles?: { readonly [role: string]: AnyProcess }
  }
}

/** A process whose state is not known to the compiler. */
export type AnyProcess = Process<any, any, any, any, any, any>

/** The process for which a timer waits, if there is one of that name. */
export const awaitedBy = ({ awaits }: AnyProcess, timer: string): string | undefined => {
  if (awaits === undefined) return timer
  return Object.hasOwn(awaits, timer) ? awaits[timer] : undefined
}

/** All fields of a process. */
export const fieldsOf = (
  { durable, unforced, volatile }: Pick<AnyProcess, "durable" | "unforced" | "volatile">,
): Fields => ({ ...durable, ...unforced, ...volatile })

/** The state of a process. */
export type StateOf<P> = P extends Process<infer S, any, any, any, any, any> ? S : never

/** The messages that a process understands. */
export type MessageOf<P> = P extends Process<any, infer M, any, any, any, any> ? M : never

/** The fields of a process that properties look at. */
export type ObservedOf<P> = P extends Process<any, any, infer O, any, any, any> ? O : never

/** What a process replies to its environment. */
export type ReplyOf<P> = P extends Process<any, any, any, infer R, any, any> ? R : never

/** The unforced fields of a process. */
export type UnforcedOf<P> = P extends Process<any, any, any, any, any, infer U> ? U : never

/** The names of the timers of a process. */
export type TimerOf<P> = P extends Process<any, any, any, any, infer T, any> ? T : never

/** What a crash that loses no write leaves of a state: the fields that are not volatile. */
export const surviving = <S extends object>(
  { durable, unforced }: { readonly durable: Fields; readonly unforced: Fields },
  state: S,
): Partial<S> =>
  Object.fromEntries(
    Object.entries(state).filter(([field]) => Object.hasOwn(durable, field) || Object.hasOwn(unforced, field)),
  ) as Partial<S>

/**
 * The state of a process after a crash that loses no write: its durable and unforced fields as they are, its volatile ones as
 * they were at the start.
 *
 * @example
 * ```ts
 * import { machine, recovered } from "touchstone"
 * import { Schema } from "effect"
 *
 * const { process } = machine({
 *   durable: { promised: Schema.Int },
 *   volatile: { seen: Schema.Int },
 *   messages: Schema.TaggedStruct("Prepare", {}),
 * })
 * const acceptor = process({ initial: { promised: 0, seen: 0 } })
 * recovered(acceptor, { promised: 3, seen: 7 }) // => { promised: 3, seen: 0 }
 * ```
 */
export const recovered = <S extends object>(process: Process<S, any, any, any, any, any>, state: S): S => ({
  ...process.start.state,
  ...surviving(process, state),
})
