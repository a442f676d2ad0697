/**
 * Roles: builds one process from several sets of handlers that share its state, such as leader, acceptor and replica.
 *
 * @module
 */
import { InvalidDefinition } from "../../model/errors.ts"
import { knownOptions } from "../../model/validation/options.ts"
import type { Behaviour, Machine } from "../process/machine.ts"
import { andThen, type Context, ignore, type Reaction, type Tagged } from "../process/process.ts"

/**
 * The handlers of one role of a process. All roles share its state `S`, messages `M`, timers `T` and peers `N`.
 *
 * @category Composition
 */
export interface Role<S, M extends Tagged, T extends string, N extends string = string>
  extends Pick<Behaviour<S, M, never, never, N>, "start" | "receive" | "inputs" | "closed" | "restart">
{
  /** The handlers for the timers that this role uses. */
  readonly timers?: { readonly [timer in T]?: (state: S, context: Context) => Reaction<S> }
}

/**
 * The {@link Role} type of a machine: `MachineRole<typeof myMachine>`.
 *
 * @category Type helpers
 */
export type MachineRole<C> = C extends Machine<infer S, infer M, infer T, infer _R, infer _U, infer N> ?
  Role<S, M, T, N>
  : never

type Handler = (state: any, ...event: ReadonlyArray<any>) => Reaction<any>

type Handlers = { readonly [event: string]: Handler }

/** Runs handlers in order as one step, each on the state that the previous one left. */
export const chainHandlers = (handlers: ReadonlyArray<Handler>): Handler => (state, ...event) =>
  handlers.reduce<Reaction<any>>(
    (before, on) => before._tag === "Ignored" ? on(state, ...event) : andThen(before, (after) => on(after, ...event)),
    ignore,
  )

/** Merges handler tables. Handlers of the same event run in order. */
const mergeHandlers = (all: ReadonlyArray<Handlers>): Handlers =>
  Object.fromEntries(
    [...Map.groupBy(all.flatMap((handlers) => Object.entries(handlers)), ([event]) => event)]
      .map(([event, handlers]) => [event, chainHandlers(handlers.map(([, on]) => on))]),
  )

/**
 * Merges the handlers of several roles that share one state. Spread the result into the machine's `process`.
 *
 * If several roles handle an event, they run in order as one step, each on the state that the previous one left. A role
 * that ignores the event does not stop the others; if one defers a message, it waits for all. After a crash, a role
 * without a `restart` handler runs its `start` handler, as a process does.
 *
 * @throws {@link InvalidDefinition} if two roles have the same input.
 *
 * @example
 * ```ts
 * import { machine, type MachineRole, react, roles } from "touchstone"
 * import { Schema } from "effect"
 *
 * const server = machine({
 *   volatile: { log: Schema.Array(Schema.String) },
 *   messages: Schema.TaggedStruct("Append", { entry: Schema.String }),
 *   timers: ["election"],
 * })
 * const { next, process, setTimer } = server
 *
 * // One role resets the election timer.
 * const follower: MachineRole<typeof server> = {
 *   receive: { Append: (state) => next(state, setTimer("election")) },
 *   timers: { election: (state) => next(state) },
 * }
 * // The other appends the entry to the log.
 * const replica: MachineRole<typeof server> = {
 *   receive: { Append: (state, { entry }) => next({ log: [...state.log, entry] }) },
 * }
 * const s2 = process({ initial: { log: [] }, ...roles(follower, replica) })
 * const append = { _tag: "Message", message: { _tag: "Append", entry: "x" } } as const
 * react("s2", s2, { log: [] }, append, { now: 0, from: "s1" })
 * // => { _tag: "Next", state: { log: ["x"] }, commands: [{ _tag: "SetTimer", timer: "election", after: 0 }] }
 * ```
 *
 * @category Composition
 */
export const roles = <S, M extends Tagged, T extends string, N extends string>(
  ...all: ReadonlyArray<Role<S, M, T, N>>
): Role<S, M, T, N> & {
  /** The merged handlers of the roles' timers. */
  readonly timers: { readonly [timer in T]: (state: S, context: Context) => Reaction<S> }
} => {
  for (const role of all) knownOptions("roles", role, ["start", "receive", "timers", "inputs", "closed", "restart"])
  const inputs = all.flatMap((role) => Object.entries(role.inputs ?? {}))
  const duplicate = inputs.find(([name], index) => inputs.findIndex(([other]) => other === name) !== index)
  if (duplicate !== undefined) {
    throw new InvalidDefinition({ reason: `two roles of a process have the input ${duplicate[0]}` })
  }
  const defined = (handlers: ReadonlyArray<Handler | undefined>) => handlers.filter((on) => on !== undefined)
  const starts = defined(all.map(({ start }) => start))
  const ends = defined(all.map(({ closed }) => closed))
  const hasRestart = all.some(({ restart }) => restart !== undefined)
  return {
    receive: mergeHandlers(all.map(({ receive = {} }) => receive as Handlers)),
    timers: mergeHandlers(all.map(({ timers = {} }) => timers as Handlers)),
    inputs: Object.fromEntries(inputs),
    ...starts.length > 0 && { start: chainHandlers(starts) },
    ...ends.length > 0 && { closed: chainHandlers(ends) },
    ...hasRestart && { restart: chainHandlers(defined(all.map(({ restart, start }) => restart ?? start))) },
  } as ReturnType<typeof roles<S, M, T, N>>
}
