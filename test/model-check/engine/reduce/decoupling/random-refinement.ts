/**
 * Random refinements of the random systems. The abstract model allows exactly the steps that it is given. So a search
 * that misses one mapped step, or invents one, gets another verdict.
 *
 * @module
 */
import { type AnyModel, encode, isQuiet, range, record, variables } from "../../../../../src/index.ts"
import type { Refines } from "../../../../../src/model/model.ts"
import type { Pick } from "../dead-messages/random-protocol.ts"

/** An abstract state: a view of the process p, and one of each other process. */
export interface Views {
  readonly own: number
  readonly others: { readonly [name: string]: number }
}

type View = (s: any, name: string) => number

const VALUES = range(0, 5)

/** A view of a process: its phase, and one further bit. In some views, the phase decides whether that bit is read. */
const viewOf = (pick: Pick, others: ReadonlyArray<string>): View => {
  const bit = pick<ReadonlyArray<(s: any, name: string) => unknown>>(
    () => false,
    (s, name) => s.status[name] === "up",
    (s, name) => s.status[name] === "up",
    (s, name) => s.state[name].flag ?? s.state[name].cached,
    (s, name) => "heard" in s ? name !== "p" && s.heard[name] : s.state[name].logged,
    (s, name) => "replies" in s && s.replies.some({ from: name }),
    (s, name) => s.timers.some({ process: name }),
    (s, name) => name === "p" ? others.some((other) => s.state[other].phase > 0) : s.status.p === "up",
    pick(
      (s: any, name: string) => "network" in s && s.network.some({ to: name, message: { _tag: "A" } }),
      (s: any) => "crashRecovery" in s.left && s.left.crashRecovery === 1,
      (s: any) => "loss" in s.left && s.left.loss === 1,
      (s: any) => isQuiet(s),
    ),
  )
  const from = pick(0, 0, 1, 2)
  return (s, name) => {
    const { phase } = s.state[name]
    return phase + (phase >= from && bit(s, name) ? 3 : 0)
  }
}

/** A random mapping, with the functions that build a refinement from the steps that it should allow. */
export const randomMapping = (pick: Pick, others: ReadonlyArray<string>) => {
  const [ownView, otherView] = [viewOf(pick, others), viewOf(pick, others)]
  const { action, always, model, refines, step }: any = variables({ own: VALUES, others: record(others, VALUES) })
  const mapping = { own: (s: any) => ownView(s, "p"), others: (s: any) => (name: string) => otherView(s, name) }
  const viewsOf = (s: any): Views => ({
    own: mapping.own(s),
    others: Object.fromEntries(others.map((name) => [name, otherView(s, name)])),
  })

  /** Identifies an abstract step up to symmetry. */
  const keyOf = (before: Views, after: Views): string =>
    encode([before.own, after.own, others.map((name) => `${before.others[name]}${after.others[name]}`).toSorted()])

  let initial: Views | undefined
  /** For the key of each step: the views after it, as digits. */
  const seen = new Map<string, string>()
  /** Properties that always hold, and note the initial views and the steps that change a view. */
  const spies: AnyModel["properties"] = {
    initial: always((s: any) => {
      const views = viewsOf(s)
      initial ??= views
      return true
    }),
    steps: step((s: any, t: any) => {
      const [before, after] = [viewsOf(s), viewsOf(t)]
      const target = [after.own, ...Object.values(after.others).toSorted((one, other) => one - other)].join("")
      if (encode(before) !== encode(after)) seen.set(keyOf(before, after), target)
      return true
    }),
  }

  const allowing = (keys: ReadonlySet<string>): Refines => {
    const targets = [...new Set(seen.values())]
    const move = action({ who: others, target: targets }, (s: Views, { target, who }: any) => {
      const [own, view, rest] = Array.from(target as string, Number)
      const after = { own, others: Object.fromEntries(others.map((name) => [name, name === who ? view : rest])) }
      return keys.has(keyOf(s, after)) && after
    })
    return refines(model({ name: "views", initial, actions: { move } }), mapping)
  }
  return { allowing, keyOf, seen, spies }
}
