import { Schema } from "effect"
import * as fc from "fast-check"
import { isDeepStrictEqual } from "node:util"
import { expect, it } from "vitest"
import { ExplicitSearch } from "../../../model-check/engine/explore/explicit-search.ts"
import type { PropertyResult } from "../../../model-check/engine/report.ts"
import { replay as replayed } from "../../../model-check/testing/replay.ts"
import { type AnyModel, composedSystem, machine, named, subsystem, type System, system } from "../../../src/index.ts"
import {
  definitionOf,
  type LiveSystem,
  liveSystem,
  modelOf,
  propertiesOf,
  weakenings,
} from "../../support/random-live-system.ts"
import { reaching } from "../../support/reaching.ts"

/** A larger system is left `incomplete`, which contradicts nothing. */
const MAX_STATES = 200

const resultsOf = (model: AnyModel) => {
  const search = new ExplicitSearch(model, { keepGoing: true, maxStates: MAX_STATES })
  while (!search.run(Infinity));
  const { outside = 0, properties, stopped } = search.report()
  return {
    properties,
    isComplete: stopped === undefined,
    isExact: stopped === undefined && outside === 0,
    verdicts: Object.fromEntries(properties.map(({ name, verdict }) => [name, verdict])),
  }
}

const systemOf = (described: LiveSystem) => system(definitionOf(described)) as System<any>

/** The model with the properties that depend on the processes' behaviour alone, and not on how it may stop. */
const temporalModel = (described: LiveSystem, of = systemOf(described), prefix = ""): AnyModel => {
  // Exploration costs more than checking a property, so each system is checked for every process and goal.
  const properties = (["p", "q"] as const).flatMap((process) =>
    ([1, 2] as const).flatMap((goal) => {
      const { deadlockFree: _, refines: __, ...own } = propertiesOf({ ...described, of: process, goal }, of, prefix)
      return Object.entries(own).map(([name, property]) => [`${name} ${process} ${goal}`, property] as const)
    })
  )
  return modelOf(described, of, Object.fromEntries(properties))
}

/** Whether a lasso leaves a timer set forever without enabling it. */
const starvesTimer = ({ fairness = [], trace }: PropertyResult): boolean =>
  fairness.some(({ action, kept, parameters }) =>
    action === "timeout" && kept === "never enabled" &&
    (trace?.steps.at(-1)?.state["timers"] as ReadonlyArray<unknown> ?? []).some((timer) =>
      isDeepStrictEqual(timer, parameters["timer"])
    )
  )

const tally = (counts: Map<string, number>, name: string): void => void counts.set(name, (counts.get(name) ?? 0) + 1)

it("monotonicity: a weaker network, clock, detector or assumption, or more faults, never turn violated into holds", async () => {
  /** Per weakening: how often the weaker system was proved live, so that a wrong `holds` could have shown. */
  const witnesses = new Map<string, number>()
  await fc.assert(
    fc.property(liveSystem, fc.tuple(fc.nat(), fc.nat(), fc.nat()), (described, picks) => {
      const model = temporalModel(described)
      const strong = resultsOf(model)
      const lasso = strong.properties.find(({ trace }) => trace?.loop !== undefined)?.trace
      // Without a counterexample, a weaker system has nothing to contradict.
      if (lasso === undefined) return
      expect(replayed(model, lasso).violation, "the lasso is fair when replayed").toBeDefined()
      // A documented exception: under eventual synchrony, messages that never pause leave no moment for a timeout.
      const excused = described.environment.assumes === "eventuallySynchronous"
        ? strong.properties.filter(starvesTimer).map(({ name }) => name)
        : []
      const all = weakenings(described)
      for (const [name, environment] of new Set(picks.flatMap((pick) => all.slice(pick % all.length).slice(0, 1)))) {
        const weak = resultsOf(temporalModel({ ...described, environment }))
        for (const [property, verdict] of Object.entries(weak.verdicts)) {
          if (excused.includes(property)) continue
          // An invariant that holds within the constraint may be violated beyond it.
          if (verdict !== "holds" || (property.startsWith("always") && !weak.isExact)) continue
          expect(strong.verdicts[property], `${property} holds after weakening: ${name}`).not.toBe("violated")
          if (/^(eventually|infinitelyOften) /.test(property)) tally(witnesses, name)
        }
      }
    }),
    reaching(100, { weakenings: 4 }, () => ({ weakenings: witnesses.size })),
  )
})

/** A subsystem that never stops, and has a failure detector of its own where it can. */
const bystander = (described: LiveSystem) => {
  const { next, process, setTimer } = machine({
    volatile: { isLit: Schema.Boolean },
    messages: Schema.Never,
    timers: ["blink", "other"],
  })
  const lamp = process({
    initial: { isLit: false },
    start: (state) => next(state, setTimer("blink", 1)),
    timers: { blink: ({ isLit }) => next({ isLit: !isLit }, setTimer("blink", 1)), other: (state) => next(state) },
  })
  const other = machine({ messages: Schema.Never }).process({ initial: {} })
  const { clock, network } = definitionOf(described)
  const kind = described.environment.detector ?? "perfect"
  return subsystem("bystander", {
    name: "bystander",
    processes: [named("lamp", lamp), named("other", other)],
    network,
    ...clock === undefined
      ? { detector: { kind, ...(kind === "eventuallyPerfect" && { wrongSuspicions: 0 }) } }
      : { clock },
  })
}

it("independence: neither another property nor an unrelated subsystem changes a verdict", async () => {
  const seen = new Map<string, number>()
  await fc.assert(
    fc.property(liveSystem, fc.nat(), (described, pick) => {
      const own = systemOf(described)
      const properties = propertiesOf(described, own)
      const together = resultsOf(modelOf(described, own, properties))
      if (!together.isComplete) return
      expect(together.verdicts["refines"], "a refinement of `eventually`").toBe(together.verdicts["eventually"])

      const entries = Object.entries(properties)
      for (const [name, property] of new Map([entries[pick % entries.length], ["refines", properties.refines]])) {
        const alone = resultsOf(modelOf(described, own, { [name]: property }))
        if (!alone.isComplete) continue
        expect(alone.verdicts[name], `${name} alone`).toBe(together.verdicts[name])
      }

      const { clock, network } = own.definition
      const whole = composedSystem({
        name: "whole",
        subsystems: [subsystem("main", own.definition), bystander(described)],
        network,
        ...(clock !== undefined && { clock }),
      }) as unknown as System<any>
      const composed = resultsOf(temporalModel(described, whole, "main."))
      for (const name of Object.keys(properties)) {
        const verdict = composed.verdicts[`${name} ${described.of} ${described.goal}`] ?? "incomplete"
        // The bystander's timer is always due after the horizon, which can leave a verdict open.
        if (verdict === "incomplete" || together.verdicts[name] === "incomplete") continue
        expect(verdict, `${name} beside another subsystem`).toBe(together.verdicts[name])
        if (name === "eventually") tally(seen, verdict)
      }
    }),
    reaching(100, { holds: 1, violated: 1 }, () => Object.fromEntries(seen)),
  )
})
