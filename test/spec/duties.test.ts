import { Effect, Schema } from "effect"
import { describe, expect, it } from "vitest"
import { check } from "../../model-check/check/check.ts"
import type { CheckOptions } from "../../model-check/check/options.ts"
import type { Outcome } from "../../model-check/report/outcome/judgement.ts"
import { renderOutcome } from "../../model-check/report/outcome/rendered.ts"
import { asJson, checkResult } from "../../model-check/report/reporters/json.ts"
import { outcomeText } from "../../model-check/report/reporters/outcome-text.ts"
import { finishedLine } from "../../model-check/report/reporters/summary.ts"
import { plain } from "../../model-check/report/text/paint.ts"
import { withoutProperties } from "../../model-check/suite-definition/witness.ts"
import { configurationRows } from "../../model-check/suites/configuration-rows.ts"
import { pessimisticLockSuite } from "../../model-check/suites/lock/pessimistic-lock.ts"
import { type Change, withBug } from "../../model-check/suites/sabotage.ts"
import { sendsOnly } from "../../spec/duties.ts"
import { asLemma } from "../../spec/lemma.ts"
import { dutyInvariants, monitoredModel, withDuties } from "../../spec/monitor.ts"
import { fulfils } from "../../spec/postconditions.ts"
import { ruleDuties, type Rules, ruleViolations } from "../../spec/step-rules.ts"
import { waits } from "../../spec/timer-discipline.ts"
import {
  type AnyModel,
  ignore,
  isSameValue,
  machine,
  named,
  type Properties,
  system,
  unordered,
} from "../../src/index.ts"

const Message = Schema.TaggedUnion({ Ping: {}, Pong: {} })
const { next, process, send } = machine({ durable: { pings: Schema.Int }, messages: Message })

/** A client sends one ping, which a server counts and answers. */
const pinging = (_constants: {}, { change = {} }: { readonly change?: Change; readonly timers?: never }) => {
  const client = process({
    initial: { pings: 0 },
    start: (state) => next(state, send("server", { _tag: "Ping" })),
    receive: { Pong: () => ignore },
  })
  const server = process({
    initial: { pings: 0 },
    receive: { Ping: ({ pings }, _, { from }) => next({ pings: pings + 1 }, send(from, { _tag: "Pong" })) },
  })
  const processes = withBug([named("client", client), named("server", server)], { target: "server", change })
  return system({ name: "ping", processes, network: unordered() })
}

const properties = (made: ReturnType<typeof pinging>): Properties => ({
  countsOnce: made.always(({ state }) => state.server.pings <= 1),
  serverDuties: fulfils<{ readonly pings: number }, typeof Message.Type>(made, ["server"], {
    receive: { Ping: (outcome, _, from) => sendsOnly(outcome, from, { _tag: "Pong" }) },
    restart: ({ after, before }) => after.pings === before.pings,
  }),
})

const { broken, modelWith, violating } = configurationRows(pinging, [properties], {})

const deaf: Change = { receive: { Ping: () => ignore } }

const outcomeOf = (model: AnyModel, options: CheckOptions = {}): Outcome => ({
  suite: "ping",
  configuration: "changed",
  constants: {},
  expected: { verdict: "holds" },
  model,
  report: Effect.runSync(check(model, options)),
})

const outcomeWith = (change: Change, options?: CheckOptions): Outcome =>
  outcomeOf(modelWith({ change }, properties)({}), options)

describe("the report of a violated duty", () => {
  it.each<CheckOptions>([{}, { reduceAll: true }, { search: "walk" }])(
    "names the process and the message that it ignored, with the options %j",
    (options) => {
      const text = outcomeText(outcomeWith(deaf, options), plain)
      expect(text).toContain("server violated this duty on the message Ping")
      expect(text).toContain("guarantees may still hold")
    },
  )

  it("names a restart that no run has", () => {
    expect(outcomeText(outcomeWith({ forgets: ["pings"] }), plain))
      .toContain("server would violate this duty on the restart")
  })

  it("marks the duty in JSON and in the summary", () => {
    const outcome = outcomeWith(deaf)
    const marked = checkResult(outcome).properties.filter(({ isDuty }) => isDuty)
    expect(marked.map(({ name }) => name)).toEqual(["serverDuties"])
    expect(finishedLine(renderOutcome(outcome, asJson))).toContain("(duty) ✗")
  })

  it("does not reassure the reader if a guarantee is violated too", () => {
    const outcome = outcomeWith({ receive: { Ping: () => next({ pings: 2 }) } }, { keepGoing: true })
    expect(outcome.report.properties.map(({ verdict }) => verdict)).toEqual(["violated", "violated"])
    expect(outcomeText(outcome, plain)).not.toContain("may still hold")
    expect(finishedLine(renderOutcome(outcome, asJson))).not.toContain("(duty)")
  })
})

it("marks a violated lemma of any kind in the report, in JSON and in the summary", () => {
  const made = pinging({}, {})
  const outcome = outcomeOf(made.model({ staysSilent: asLemma(made.step(() => false)) }))
  expect(outcomeText(outcome, plain)).toMatch(/staysSilent \(lemma, step, 1 step\)[^]*A lemma only states/)
  expect(checkResult(outcome).properties).toMatchObject([{ name: "staysSilent", isLemma: true }])
  expect(finishedLine(renderOutcome(outcome, asJson))).toContain("(lemma) ✗")
})

describe("a duty that varies a field", () => {
  const Offer = Schema.TaggedUnion({ Offer: { round: Schema.Int, read: Schema.Struct({ version: Schema.Int }) } })
  type Offer = typeof Offer.Type
  const { next, process, send } = machine({ durable: { isAccepted: Schema.Boolean }, messages: Offer })
  const only: Offer = { _tag: "Offer", round: 0, read: { version: 1 } }

  /** The server must accept only the one offer that the client sends. */
  const checked = (accepts: (offer: Offer) => boolean, fields: ReadonlyArray<"round" | "read">): Outcome => {
    const initial = { isAccepted: false }
    const client = process({ initial, start: (state) => next(state, send("server", only)), receive: {} })
    const server = process({ initial, receive: { Offer: (_, offer) => next({ isAccepted: accepts(offer) }) } })
    const processes = [named("client", client), named("server", server)]
    const made = system({ name: "offer", processes, network: unordered() })
    const serverDuties = fulfils<typeof initial, Offer>(made, ["server"], {
      receive: { Offer: ({ after }, offer) => after.isAccepted === isSameValue(offer, only) },
      varies: { Offer: fields },
    })
    return outcomeOf(monitoredModel(made, { serverDuties }))
  }

  it.each<[string, (offer: Offer) => boolean]>([
    ["round = 1", ({ read }) => read.version === 1],
    ["read.version = 0", ({ read, round }) => round === 0 && read.version <= 1],
    ["read.version = 2", ({ read, round }) => round === 0 && read.version >= 1],
  ])("reports a handler that is wrong only for %s, which no run sends", (change, accepts) => {
    expect(checked(accepts, []).report.verdict).toBe("holds")
    expect(outcomeText(checked(accepts, ["round", "read"]), plain))
      .toContain(`server would violate this duty if the message Offer had ${change}`)
  })

  it("offers no negative number, and adds no state", () => {
    const { report } = checked(({ read, round }) => round <= 0 && read.version === 1, ["round", "read"])
    expect(report).toMatchObject({ verdict: "holds", distinct: 2 })
  })
})

describe("a step rule", () => {
  const rules: Rules<unknown> = {
    answersChange: ({ before, reaction }) => reaction.commands.length > 0 || isSameValue(before, reaction.state),
  }

  const modelOf = (change: Change): AnyModel => {
    const { definition } = pinging({}, { change })
    const watched = system({ ...definition, ghosts: { conduct: ruleViolations(["client", "server"], rules) } })
    return withDuties(watched, { server: { handlesAll: ({ isHandled }) => isHandled } })
      .model(ruleDuties(watched, rules))
  }

  const mute: Change = { receive: { Ping: () => next({ pings: 1 }) } }

  it("is reported as a duty of the process that violates it", () => {
    const text = outcomeText(outcomeOf(modelOf(mute)), plain)
    expect(text).toContain("server violated this duty in the last step")
    expect(text).toContain("guarantees may still hold")
  })

  it("does not reassure the reader of a seeded bug", () => {
    const expected = { verdict: "violated", property: "answersChange" } as const
    const text = outcomeText({ ...outcomeOf(modelOf(mute)), expected }, plain)
    expect(text).toContain("server violated this duty")
    expect(text).not.toContain("may still hold")
  })

  it("does not take the record of another violated duty for a change of the state", () => {
    const { properties } = outcomeOf(modelOf(deaf), { keepGoing: true }).report
    expect(properties.map(({ name, verdict }) => [name, verdict]))
      .toEqual([["answersChange", "holds"], ["handlesAll", "violated"]])
  })
})

describe("a declared duty", () => {
  const row = { constants: {}, violates: "serverDuties", steps: 1 }

  it("holds for the correct handlers", () => {
    expect(outcomeWith({}).report.verdict).toBe("holds")
  })

  it.each([
    broken("broken", "The server ignores the ping", { ...row, target: "server", bug: deaf }),
    violating("violating", "The server ignores the ping", { ...row, scenario: { change: deaf } }),
  ])("is checked in a row of $name", ({ model }) => {
    expect(outcomeOf(model({})).report.verdict).toBe("violated")
  })

  it("is an error in a model without its monitor", () => {
    const made = pinging({}, { change: deaf })
    expect(() => outcomeOf(made.model(properties(made)))).toThrow("this duty needs a monitor")
    expect(() => dutyInvariants(made, { server: { answers: () => false } })).toThrow("server has duties")
  })

  it("does not keep a search from removing dead messages", () => {
    const { constants, model } = pessimisticLockSuite.configurations.find(({ name }) => name === "duplicates-2")!
    const whole = model(constants)
    const others = Object.keys(whole.properties).filter((name) => !name.endsWith("Duties"))
    const statesWith = (options: CheckOptions): number =>
      outcomeOf(withoutProperties(whole, others), options).report.distinct
    expect(statesWith({ reduce: true })).toBeLessThan(statesWith({}) / 2)
  })
})

describe("a timer that a process should not have, or lacks", () => {
  const timed = machine({ durable: { isBusy: Schema.Boolean }, messages: Message, timers: ["retry"] })
  const textOf = (isBusy: boolean, setsTimer: boolean): string => {
    const worker = timed.process({
      initial: { isBusy },
      start: (state) => setsTimer ? timed.next(state, timed.setTimer("retry")) : timed.next(state),
      receive: {},
      timers: { retry: () => ignore },
    })
    const made = system({ name: "timed", processes: [named("worker", worker)], network: unordered() })
    const timers = waits<{ readonly isBusy: boolean }>(made, ["worker"], ({ isBusy }) => isBusy ? ["retry"] : [])
    return outcomeText(outcomeOf(made.model({ timers })), plain)
  }

  it.each([true, false])("is reported as a duty (busy: %s)", (isBusy) => {
    const text = textOf(isBusy, !isBusy)
    expect(text).toContain("violated   timers (duty, always for name: worker")
    expect(text).toContain("guarantees may still hold")
  })
})
