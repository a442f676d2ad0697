import * as fc from "fast-check"
import { expect, it } from "vitest"
import { ExplicitSearch } from "../../../../model-check/engine/explore/explicit-search.ts"
import type { SearchOptions } from "../../../../model-check/engine/explore/search-options.ts"
import { type AnyModel, isLinearizable, NotSymmetric, register, system } from "../../../../src/index.ts"
import { namesOf, type SystemDescription, systemDescription, systemOf } from "../../../support/random-system.ts"
import { reaching } from "../../../support/reaching.ts"

/** Removes sends to a fixed process from a description. In message handlers, they become replies to the sender. */
const repliesOnly = (part: unknown, mayReply: boolean): unknown => {
  if (typeof part !== "object" || part === null) return part
  if (Array.isArray(part)) return part.map((item) => repliesOnly(item, mayReply))
  const { commands, ...rest } = part as { readonly commands?: ReadonlyArray<{ readonly kind: string }> }
  const others = Object.entries(rest).map(([name, item]) => [name, repliesOnly(item, mayReply || name === "onMessage")])
  const kept = commands?.flatMap((command) =>
    command.kind !== "send" ? [command] : mayReply ? [{ ...command, to: "back" }] : []
  )
  return { ...Object.fromEntries(others) as object, ...(kept !== undefined && { commands: kept }) }
}

/** A system of identical processes. Faults, timers and ghosts may still single one out. */
const symmetricSystem = (description: SystemDescription): AnyModel => {
  const [first] = description.behaviours
  const same = repliesOnly(first, false) as SystemDescription["behaviours"][number]
  const all = { ...description, behaviours: description.behaviours.map(() => same) }
  const names = namesOf(all)
  const { always, deadlockFree, model, reachable, step } = system({
    ...systemOf(all).definition,
    symmetric: [names],
  }) as any
  const { kept } = description.forbidden
  return model({
    agree: always(
      { one: names, other: names },
      (s: any, { one, other }: any) => one === other || s.kept[one] !== kept || s.kept[other] !== kept,
    ),
    keeps: step({ of: names }, (before: any, after: any, { of }: any) => before.kept[of] <= after.kept[of]),
    replies: reachable({ of: names }, (s: any, { of }: any) => s.replies.some({ _tag: "Reply", from: of })),
    ends: deadlockFree((s: any) => names.every((name) => s.kept[name] === kept)),
    ...(description.recorded !== null && {
      linearizable: always((s: any) => isLinearizable(register(0), s.history)),
    }),
  })
}

const explored = (model: AnyModel, options: SearchOptions) => {
  const search = new ExplicitSearch(model, { keepGoing: true, maxStates: 1_500, ...options })
  while (!search.run(60_000));
  return search.report()
}

it(
  "agrees with the full search on systems of identical processes, or rejects them, for any network and faults",
  async () => {
    let counted = 0
    await fc.assert(
      fc.property(systemDescription, (description) => {
        const model = symmetricSystem(description)
        const whole = explored(model, { symmetry: false })
        fc.pre(whole.stopped === undefined)
        try {
          const { depth, distinct, properties, symmetric } = explored(model, { symmetry: true })
          const results = (of: typeof properties) =>
            of.map(({ name, trace, verdict }) => [name, verdict, trace?.steps.length])
          expect(results(properties)).toEqual(results(whole.properties))
          expect(depth).toBe(whole.depth)
          expect(distinct).toBeLessThanOrEqual(whole.distinct)
          if (symmetric !== undefined && distinct < whole.distinct) counted++
        } catch (error) {
          if (!(error instanceof NotSymmetric)) throw error
        }
      }),
      reaching(12, { counted: 1 }, () => ({ counted })),
    )
  },
  7_200_000,
)
