import { Schema } from "effect"
import * as fc from "fast-check"
import { describe, expect, it } from "vitest"
import { DeepeningSearch } from "../../../../model-check/engine/explore/deepening-search.ts"
import { ExplicitSearch } from "../../../../model-check/engine/explore/explicit-search.ts"
import type { Report } from "../../../../model-check/engine/report.ts"
import { TwoPhase } from "../../../../spec/tla/index.ts"
import { range, variables } from "../../../../src/index.ts"
import { naiveReplay } from "../../../support/naive-twin.ts"
import { randomModel, soundDescription } from "../../../support/random-model.ts"
import { randomSystem, systemDescription } from "../../../support/random-system.ts"
import { reaching } from "../../../support/reaching.ts"
import { slow, slowRows } from "../../../support/slow.ts"

const finished = (search: ExplicitSearch | DeepeningSearch, slice = 1_000): Report => {
  while (!search.run(slice));
  return search.report()
}

const lengths = ({ properties }: Report) =>
  properties.map(({ name, trace, verdict }) => [name, verdict, trace?.steps.length])

const limits = { maxStates: 1_000 }

describe("iterative deepening", () => {
  it.each(
    [
      ["models", soundDescription.map((description) => randomModel(description)), 20],
      ...slowRows([["systems", systemDescription.map((description) => randomSystem(description)), 10]] as const),
    ] as const,
  )("matches the verdicts and trace lengths of breadth-first search on random %s", async (_, random, runs) => {
    let traces = 0
    await fc.assert(
      fc.property(random, (model) => {
        const wide = finished(new ExplicitSearch(model, { ...limits, keepGoing: true }))
        fc.pre(wide.stopped !== "max-states")
        const deep = finished(new DeepeningSearch(model, { ...limits, keepGoing: true }))
        expect(lengths(deep)).toEqual(lengths(wide))
        expect(deep).toMatchObject({
          verdict: wide.verdict,
          distinct: wide.distinct,
          generated: wide.generated,
          depth: wide.depth,
          stuttering: wide.stuttering,
        })
        for (const { name, parameters, trace } of deep.properties) {
          if (trace === undefined) continue
          traces++
          expect(naiveReplay(model, trace, name, parameters)).toBeUndefined()
        }
      }),
      reaching(runs, { traces: runs / 4 }, () => ({ traces })),
    )
  }, 600_000)

  it("stops at the first violation, with a shortest trace", async () => {
    let traces = 0
    await fc.assert(
      fc.property(soundDescription, (description) => {
        const model = randomModel(description)
        const wide = finished(new ExplicitSearch(model, { ...limits, keepGoing: true }))
        fc.pre(wide.verdict === "violated" && wide.stopped === undefined)
        const violated = finished(new DeepeningSearch(model, limits)).properties
          .filter(({ verdict }) => verdict === "violated")
        expect(violated).not.toHaveLength(0)
        for (const { name, trace } of violated) {
          expect(trace?.steps.length).toBe(
            wide.properties.find((property) => property.name === name)?.trace?.steps.length,
          )
          traces += trace === undefined ? 0 : 1
        }
      }),
      reaching(20, { traces: 10 }, () => ({ traces })),
    )
  }, 600_000)

  it("finds examples and deadlocks at their depth, and decides unreachability only on completion", () => {
    const { action, deadlockFree, model, reachable } = variables({ n: Schema.Int })
    const steps = model({
      name: "five steps",
      initial: { n: 0 },
      actions: { go: action((s) => s.n < 5 && { n: s.n + 1 }), fall: action((s) => s.n > 0 && s.n < 5 && { n: 0 }) },
      properties: {
        middle: reachable((s) => s.n === 3),
        beyond: reachable((s) => s.n === 6),
        endless: deadlockFree(),
      },
    })
    const to = (maxDepth: number) => lengths(finished(new DeepeningSearch(steps, { maxDepth, keepGoing: true })))
    const [unknown, missing] = [["incomplete", undefined], ["violated", undefined]]
    const [reached, stuck] = [["holds", 4], ["violated", 6]]
    const results = (...verdicts: ReadonlyArray<ReadonlyArray<unknown> | undefined>) =>
      ["middle", "beyond", "endless"].map((name, index) => [name, ...verdicts[index] ?? []])
    expect(to(3)).toEqual(results(unknown, unknown, unknown))
    expect(to(4)).toEqual(results(reached, unknown, unknown))
    // States at the depth limit are not expanded, so the deadlock is not seen yet.
    expect(to(6)).toEqual(results(reached, unknown, unknown))
    expect(to(7)).toEqual(results(reached, missing, stuck))
  })

  it("reports the depth by shortest paths, not by the paths found first", () => {
    // Each goal is two steps away, or three by another lane's detour. Some lanes are finished before others start.
    const lanes = range(0, 99)
    const { action, model } = variables({ lane: lanes, place: ["start", "on", "detour", "goal", "beyond"] })
    const ways = model({
      name: "ways",
      initial: { lane: 0, place: "start" },
      actions: {
        enter: action({ lane: lanes }, (s, { lane }) => s.place === "start" && { lane, place: "on" }),
        arrive: action((s) => s.place === "on" && { place: "goal" }),
        leave: action((s) => s.place === "on" && { place: "detour" }),
        meet: action((s) => s.place === "detour" && { lane: (s.lane + 50) % 100, place: "goal" }),
        pass: action((s) => s.place === "goal" && { place: "beyond" }),
      },
    })
    expect(finished(new ExplicitSearch(ways))).toMatchObject({ verdict: "holds", depth: 4 })
    expect(finished(new DeepeningSearch(ways))).toMatchObject({ verdict: "holds", depth: 4 })
    expect(finished(new ExplicitSearch(ways, { search: "dfs", maxDepth: 9 }))).toMatchObject({
      verdict: "holds",
      depth: 4,
    })
  })

  slow("reports incomplete at a limit, and is independent of time slices", () => {
    expect(finished(new DeepeningSearch(TwoPhase({ rms: 3 }), { maxDepth: 5 }))).toMatchObject({
      verdict: "incomplete",
      stopped: "max-depth",
      distinct: finished(new ExplicitSearch(TwoPhase({ rms: 3 }), { maxDepth: 5 })).distinct,
    })
    const sliced = finished(new DeepeningSearch(TwoPhase({ rms: 4 })), 0)
    expect(sliced).toMatchObject({ verdict: "holds", distinct: 1_568, generated: 8_258 })
  })
})
