/**
 * Symmetry reduction for trace validation. It applies to participants that the model treats symmetrically, and that no
 * remaining event distinguishes.
 *
 * If sixteen participants vote and the log says only `vote`, any of 16! orders may be the real one, and rejecting the
 * trace means refuting them all. But if no later event names a participant, states that differ by a permutation have
 * the same continuations. So only one of them is explored.
 *
 * @module
 */
import { encode } from "../../../src/model/values/encoding.ts"
import { type InstanceConverter, knownInstances } from "../../../src/model/values/instance.ts"
import { assertInvariant } from "../../engine/assert-invariant.ts"
import type { SymmetricModel } from "../../engine/reduce/symmetric-model.ts"
import type { SymmetricNames } from "../../engine/state/symmetric-names.ts"
import type { CompiledState } from "../../engine/step/compiled-model.ts"
import { Variant } from "./agreement.ts"
import type { Expected } from "./expected-event.ts"
import type { Done } from "./logged-events.ts"

type Logs = ReadonlyArray<ReadonlyArray<Expected>>

/** Converts the class instances in logged events, so that names are also found inside a `Variant`. */
const logged: InstanceConverter = (instance) =>
  instance instanceof Variant
    ? { of: "a variant", plain: { ...instance }, revive: () => instance }
    : knownInstances(instance)

/** The parts of an event that constrain the step and the state. */
const constraintsOf = ({ event: { action, parameters, state }, hasActionWildcard }: Expected): unknown => [
  // An action with a wildcard stands for the actions of a whole group, so it singles out no name.
  hasActionWildcard ? null : action,
  parameters,
  state,
]

/** The symmetric names that an event mentions. */
export const namesMentioned = (names: SymmetricNames, expected: Expected): ReadonlyArray<number> =>
  names.occurringIn(constraintsOf(expected), logged)

/** Tracks which names are interchangeable after each prefix of the events. */
export class Symmetry {
  readonly #model: SymmetricModel
  /**
   * Per name: the first name of its class. Names of one class are interchangeable once no remaining event distinguishes
   * them.
   */
  readonly #first: ReadonlyArray<number>
  /**
   * Per name: for each log in `#others` that mentions it, the number of events up to and including the last mention.
   * The name is distinguished until all these events are explained.
   */
  readonly #until: ReadonlyArray<ReadonlyArray<readonly [log: number, count: number]>>
  /**
   * Per name: the logs that it *owns*. Such logs mention no other name, and a symmetric name owns the same logs up to
   * renaming. They are sorted by signature, so that the logs of symmetric names correspond by position.
   */
  readonly #own: ReadonlyArray<ReadonlyArray<number>>
  /** The logs that no name owns, grouped by equal content. Logs of one group are interchangeable. */
  readonly #others: ReadonlyArray<ReadonlyArray<number>>

  /** @param unlogged - the actions that may happen without an event. */
  constructor(model: SymmetricModel, logs: Logs, unlogged: ReadonlyArray<string>) {
    this.#model = model
    const { group, names } = model.names
    // With several logs, messages and clocks constrain the interleaving, so they are compared too. Timestamps are left
    // out.
    const whole = logs.map((log) =>
      log.map(logs.length === 1 ? constraintsOf : ({ event }) => ({ ...event, time: undefined }))
    )
    const mentions = whole.map((log) => log.map((event) => model.names.occurringIn(event, logged)))
    const owners = mentions.map((log) => {
      const [owner, ...others] = new Set(log.flat())
      return others.length === 0 ? owner : undefined
    })
    const owned = names.map((_, name) =>
      owners.flatMap((owner, log) =>
        owner === name ? [{ log, signature: model.names.signature(name, whole[log], "", logged) }] : []
      ).toSorted((one, other) => one.signature < other.signature ? -1 : one.signature > other.signature ? 1 : 0)
    )
    // A name owns its logs only if a symmetric name has equivalent logs. Otherwise they distinguish the name, like logs
    // that mention several names.
    const texts = names.map((_, name) => encode(owned[name]?.map(({ signature }) => signature)))
    const isOwner = names.map((_, name) =>
      owned[name]?.length !== 0 && group[name]?.some((other) => other !== name && texts[other] === texts[name]) === true
    )
    this.#own = names.map((_, name) => isOwner[name] === true ? owned[name]?.map(({ log }) => log) ?? [] : [])
    const ownLogs = new Set(this.#own.flat())
    const others = [...logs.keys()].filter((log) => !ownLogs.has(log))
    this.#others = [...Map.groupBy(others, (log) => encode(whole[log])).values()]
    this.#until = names.map((_, name) =>
      others.flatMap((log) => {
        const last = mentions[log]?.findLastIndex((names) => names.includes(name)) ?? -1
        return last < 0 ? [] : [[log, last + 1] as const]
      })
    )
    const actions = new Set(unlogged)
    // Swapping two names must map owned logs to equivalent logs, and unlogged actions to unlogged actions. If `p1.vote`
    // may be missing from the log but `p2.vote` may not, the two names have different continuations.
    const areExchangeable = (one: number, other: number): boolean =>
      isOwner[one] === isOwner[other] && (isOwner[one] !== true || texts[one] === texts[other]) &&
      unlogged.every((action) => {
        const exchanged = (name: number) => names[name === one ? other : name === other ? one : name]
        return actions.has(model.names.substitute(action, exchanged) as string)
      })
    this.#first = names.map((_, name) =>
      group[name]?.find((first) => first === name || areExchangeable(first, name)) as number
    )
    assertInvariant(
      this.#first.every((first, name) => this.#own[first].length === this.#own[name].length),
      "interchangeable names own equally many logs",
    )
  }

  /** A key that is equal for equivalent states, given the number of explained events in each log. */
  key(state: CompiledState, done: Done): string {
    const { length } = this.#first
    // The colour of each name. A name that a remaining event mentions gets a colour of its own, above all class
    // colours.
    const colours = Int32Array.from(
      this.#first,
      (first, name) => this.#until[name]?.some(([log, count]) => done[log] < count) === true ? length + name : first,
    )
    // Equal logs are interchangeable, so only the multiset of their positions matters.
    const others = this.#others.map((logs) => logs.map((log) => done[log]).toSorted((a, b) => a - b))
    if (this.#own.every(({ length }) => length === 0)) return `${this.#model.orbit(state, colours)}|${others.join(";")}`
    // Permuting names also permutes the logs that they own. So the positions in those logs become part of the colour,
    // and the key lists the colours in sorted order.
    const own = this.#own.map((logs, name) => `${colours[name]}:${logs.map((log) => done[log]).join()}`)
    const sorted = own.toSorted()
    return `${this.#model.orbit(state, Int32Array.from(own, (one) => sorted.indexOf(one)))}|${others.join(";")}|${
      sorted.join(";")
    }`
  }
}
