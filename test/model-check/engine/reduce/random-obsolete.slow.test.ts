/**
 * The reduction of obsolete messages against the full search, on random systems with right and wrong declarations.
 */
import * as fc from "fast-check"
import { expect, it } from "vitest"
import { runPlan } from "../../../../model-check/check/run-plan.ts"
import { ExplicitSearch } from "../../../../model-check/engine/explore/explicit-search.ts"
import { ObsoleteSearch } from "../../../../model-check/engine/explore/obsolete-search.ts"
import type { Report } from "../../../../model-check/engine/report.ts"
import {
  type AnyModel,
  type AnyProcess,
  encode,
  FAULTS,
  ignore,
  isQuiet,
  NotObsolete,
  system,
  timersWhen,
  variant,
} from "../../../../src/index.ts"
import { systemPartsOf } from "../../../../src/model/system-parts.ts"
import { type SystemDescription, systemDescription, systemOf } from "../../../support/random-system.ts"
import { reaching } from "../../../support/reaching.ts"

/** Larger systems are skipped. */
const MAX_STATES = 120

const bits = (length: number) => fc.array(fc.boolean(), { minLength: length, maxLength: length })

/**
 * A declaration. Fuel only decreases until a replacement, so `belowFuel` is stable; `anyhow` is arbitrary. The handlers
 * ignore what is declared, except in the local states `handledIn`.
 */
const declaration = fc.record({
  belowFuel: fc.array(fc.constantFrom(0, 1, 1, 1, 2), { minLength: 3, maxLength: 3 }),
  anyhow: bits(12),
  handledIn: bits(4),
  fault: fc.constantFrom("none", "none", "none", "none", "unstable", "handled"),
})
type Declaration = typeof declaration extends fc.Arbitrary<infer A> ? A : never

const MESSAGES = [{ _tag: "Put", n: 0 }, { _tag: "Get" }, { _tag: "Got", n: 1, by: "a" }] as const
const TAGS: ReadonlyArray<string> = MESSAGES.map(({ _tag }) => _tag)
const DONE = { _tag: "Reply", from: "p", value: "done" }

const declaring = (process: AnyProcess, { anyhow, belowFuel, fault, handledIn }: Declaration): AnyProcess => {
  const row = ({ kept, lost }: any): number => 2 * kept + lost
  const obsolete = (state: any, { _tag }: any): boolean =>
    fault === "unstable"
      ? anyhow[3 * row(state) + TAGS.indexOf(_tag)] === true
      : state.fuel < belowFuel[TAGS.indexOf(_tag)]
  const receive = Object.entries(process.receive).map(([tag, on]): [string, typeof on] => [
    tag,
    (state, message, context) =>
      obsolete(state, message) && !(fault === "handled" && handledIn[row(state)])
        ? ignore
        : on(state, message, context),
  ])
  return { ...process, obsolete, receive: Object.fromEntries(receive) }
}

/** Ways to observe the network, of which a case has at most one. */
const OBSERVERS = ["size", "search", "member", "each", "stutter", "constraint", "guard", "action"] as const

const example = fc.record({
  description: systemDescription,
  declarations: fc.array(declaration, { minLength: 3, maxLength: 3 }),
  /** Most networks would turn the reduction off, so most cases get one that does not. */
  isAnyNetwork: fc.nat(9).map((n) => n === 0),
  /** A case has at most one fault besides those of messages. */
  fault: fc.constantFrom(...FAULTS, "crashRecovery" as const, "partitions" as const, undefined),
  observer: fc.oneof({ weight: 3, arbitrary: fc.constant(undefined) }, fc.constantFrom(...OBSERVERS)),
  ends: fc.constantFrom(undefined, undefined, undefined, {}, { stutters: "allowed" }, { faults: "allowed" }),
  /** The local state of p in which a behaviour must not end, if any. */
  stuck: fc.nat(7),
  /** Messages that are in flight from the start, so that there are some to drop. */
  sent: fc.array(
    fc.record({
      kind: fc.constant("send" as const),
      to: fc.constantFrom(0, 0, 1),
      message: fc.constantFrom(...MESSAGES),
    }),
    { minLength: 1, maxLength: 2 },
  ),
  search: fc.constantFrom("bfs" as const, "bfs" as const, "dfs" as const),
  exact: fc.boolean(),
  hasKernel: fc.nat(7).map((n) => n === 0),
  slice: fc.constantFrom(0, Infinity),
})
type Example = typeof example extends fc.Arbitrary<infer A> ? A : never

const describedBy = ({ description, fault, isAnyNetwork, sent }: Example): SystemDescription => {
  const { behaviours, clock, detector, network } = description
  const loss = network.loss === "unbounded" ? network.loss : 0
  return {
    ...description,
    // With one unit of fuel each, messages become obsolete during a run, and the systems stay small.
    behaviours: behaviours.slice(0, 2).map((behaviour, index) => ({
      ...behaviour,
      fuel: 1 - index,
      ...index === 0 &&
        { starts: { ...behaviour.starts, commands: [...behaviour.starts.commands.slice(0, 1), ...sent] } },
      onInput: { ...behaviour.onInput, put: [] },
    })),
    faults: {
      crashStop: 0,
      crashRecovery: 0,
      replacement: 0,
      pause: 0,
      ...fault !== undefined && fault !== "partitions" && { [fault]: 1 },
    },
    recorded: null,
    ghosts: {},
    ...!isAnyNetwork && {
      network: {
        ...network,
        order: "unordered",
        loss,
        delay: undefined,
        links: 0,
        partitions: Number(fault === "partitions"),
      },
      clock: clock?.late === 0 ? clock : null,
      detector: detector?.kind === "failStop" ? null : detector,
    },
  }
}

const modelOf = (given: Example): AnyModel => {
  const { declarations, ends, observer, stuck } = given
  const { definition } = systemOf(describedBy(given))
  const processes = definition.processes.map(({ name, process }, index) => ({
    name,
    process: declaring(process, declarations[index]),
  }))
  const { always, deadlockFree, each, model, reachable, step }: any = system({ ...definition, processes })
  const isUnordered = definition.network.order === "unordered"
  const observes = (how: typeof observer) => isUnordered && observer === how
  const of = processes.map(({ name }) => name)
  const get = { _tag: "Envelope", from: "p", to: "p", message: { _tag: "Get" } }
  const plain: AnyModel = model(
    {
      spent: always((s: any) => s.state.p.fuel > 0 || s.state.p.lost === 0 || s.kept.p === 0),
      keeps: step({ of }, (before: any, after: any, { of }: any) => before.kept[of] <= after.kept[of]),
      replies: reachable((s: any) => s.replies.size > 1),
      budgets: always((s: any) => s.left.loss !== 0 || s.left.duplication !== 0 || s.state.p.fuel === 0),
      ...ends && { ends: deadlockFree((s: any) => 2 * s.kept.p + s.state.p.lost !== stuck || s.timers.size > 0, ends) },
      ...observes("size") && { quiet: reachable((s: any) => s.state.p.fuel === 0 && isQuiet(s)) },
      ...observes("search") && { none: always((s: any) => s.state.p.fuel > 0 || !s.network.some({ to: "p" })) },
      ...observes("member") && { absent: always((s: any) => s.state.p.fuel > 0 || !s.network.has(get)) },
      ...observes("each") && { early: always({ e: each("network", { to: "p" }) }, (s: any) => s.state.p.fuel > 0) },
      ...observer === "stutter" && {
        moves: step((before: any, after: any) => before.state.p.fuel > 0 || before.state.p !== after.state.p),
      },
    },
    observes("constraint") ? (s: any) => s.network.size < 2 || s.state.p.fuel > 0 : undefined,
  )
  if (observes("guard")) return timersWhen(plain, "quiet", (s: any) => isQuiet(s))
  if (!observes("action")) return plain
  return variant(plain, "peeking", ({ action, each }: any) => ({
    actions: { peek: action({ e: each("network") }, () => ({ replies: { add: [DONE] } })) },
  }))
}

/** The full search, and the number of its states that differ in more than obsolete messages. */
const unreduced = (model: AnyModel) => {
  const states: Array<any> = []
  const { receivers } = systemPartsOf(model).obsolete!
  const search = new ExplicitSearch(model, { keepGoing: true, maxStates: MAX_STATES }, {
    observe: ({ layout }) => ({
      found: (_, __, ___, words, base) => void states.push(layout.plain(words, base)),
    }),
  })
  search.run(Infinity)
  fc.pre(search.stopped === undefined)
  const keys = states.map((state) => {
    const isLive = (envelope: any) =>
      !receivers.find(({ name }) => name === envelope.to)?.isObsolete(state.state[envelope.to], envelope)
    return encode({ ...state, network: state.network?.filter(isLive) ?? null })
  })
  return { report: search.report(), classes: new Set(keys).size }
}

/** Whether the local state that an error names is the one before or after the last step of its trace. */
const isShownByTrace = ({ process, state: local, trace }: NotObsolete): boolean =>
  trace.steps.slice(-2).some(({ state }: any) => encode(state.state[process]) === encode(local))

const verdicts = ({ properties, verdict }: Report, withLengths: boolean) => ({
  verdict,
  properties: properties.map(({ name, trace, verdict }) => [name, verdict, withLengths && trace?.steps.length]),
})

it("agrees with the full search, or rejects a wrong declaration", () => {
  const seen = new Map<string, number>()
  const count = (what: string) => void seen.set(what, 1 + (seen.get(what) ?? 0))
  const total = (start: string) => [...seen].reduce((sum, [what, n]) => what.startsWith(start) ? sum + n : sum, 0)
  fc.assert(
    fc.property(example, (given) => {
      const model = modelOf(given)
      const isOutside = model.constraint !== undefined && (model.initial[0] as any).network.length > 1 &&
        (model.initial[0] as any).state.p.fuel === 0
      fc.pre(!isOutside)
      const { classes, report: full } = unreduced(model)
      const options = { keepGoing: true, exact: given.exact, search: given.search }
      const search = runPlan(model, options, ({ on }) =>
        on.has("obsolete")
          ? new ObsoleteSearch(model, options, given.hasKernel ? { kernel: 0 } : {})
          : new ExplicitSearch(model, options))
      const isSuspect = given.declarations.slice(0, model.processes!.length).some(({ fault }) => fault !== "none") ||
        "wipe" in model.actions
      try {
        while (search.run(given.slice) !== true);
      } catch (error) {
        if (!(error instanceof NotObsolete && isSuspect && isShownByTrace(error))) throw error
        return count(`rejected: ${error.reason}`)
      }
      const report = search.report()
      expect(verdicts(report, given.search === "bfs")).toEqual(verdicts(full, given.search === "bfs"))
      const obstacle = report.typedRemarks?.find(({ kind }) => kind === "plan")?.text
      expect(report.distinct).toBe(obstacle === undefined ? classes : full.distinct)
      if (obstacle !== undefined) count(`off: ${obstacle.replace(/.*?: /, "")}`)
      else if (classes === full.distinct) count("nothing merged")
      else {
        count("merged")
        if (isSuspect) count("merged, with a harmless fault")
        if (report.properties.some(({ name }) => name === "ends")) count("merged, free of deadlock")
        if (report.properties.some(({ trace }) => (trace?.steps.length ?? 0) > 2)) count("merged, with a trace")
      }
    }),
    reaching(
      160,
      { merged: 20, revived: 4, handled: 2, off: 4 },
      () => ({
        merged: seen.get("merged"),
        revived: total("rejected: revived"),
        handled: total("rejected: handled"),
        off: total("off: the property"),
      }),
    ),
  )
})
