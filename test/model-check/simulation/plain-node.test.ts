/**
 * Compares simulation with plain Node, which runs the same programs without any proxy.
 *
 * @module
 */
import * as fc from "fast-check"
import { setImmediate as turn } from "node:timers/promises"
import { expect, it } from "vitest"
import { simulate } from "../../../model-check/simulation/index.ts"
import { endless } from "../../support/endless.ts"
import { reaching, sameCount } from "../../support/reaching.ts"
import { slow } from "../../support/slow.ts"
import { ACTIONS, callsOf, instantiate, type Platform, type Statement, statements } from "./application-program.ts"

type Program = ReadonlyArray<ReadonlyArray<Statement>>

/** A client that rejects as soon as its signal is aborted. */
const abortable: Platform["wire"] = (work, signal) =>
  new Promise((resolve, reject) => {
    signal?.addEventListener("abort", () => reject(signal.reason))
    Promise.resolve(work()).then(resolve, reject)
  })

/** @param latency - gives the number of turns of the event loop that the next message takes. */
const inPlainNode = async (program: Program, latency: () => number, delaysEvents = false): Promise<string> => {
  let inFlight = 0
  const travel = async (): Promise<void> => {
    inFlight++
    // At least one, since two messages never arrive in the same turn.
    for (let turns = latency(); turns >= 0; turns--) await turn()
    inFlight--
  }
  const { bodies, outcome } = instantiate(
    {
      remote: (_, target) => target,
      fetch: (handler) => (url) => handler(new Request(url)),
      wire: (work, signal) =>
        abortable(async () => {
          await travel()
          // An aborted request may or may not have been sent.
          if (latency() % 2 === 0) signal?.throwIfAborted()
          return Promise.resolve(work()).finally(travel)
        }, signal),
      notify: (emit) => delaysEvents ? void travel().then(emit) : emit(),
    },
    program,
    false,
  )
  await Promise.all(bodies.map((body) => travel().then(body)))
  const drained = (): Promise<unknown> => turn().then(() => inFlight > 0 && drained())
  await drained()
  return outcome()
}

const simulated = async (program: Program, ordered: boolean, limits = {}) => {
  const outcomes = new Set<string>()
  const { report } = await simulate((world) => {
    const platform: Platform = { remote: world.remote, fetch: world.fetch, wire: abortable, notify: (emit) => emit() }
    const { bodies, outcome } = instantiate(platform, program, ordered)
    bodies.forEach((body, index) => world.process("ab"[index], body))
    return () => void outcomes.add(outcome())
  }, { maxSeconds: 500, ...limits })
  return { outcomes, report }
}

const callsIn = (program: Program): number => program.flat().reduce((sum, statement) => sum + callsOf(statement), 0)

it("runs a single process without faults exactly as plain Node does", async () => {
  const sequential = Object.keys(ACTIONS).filter((action) => action !== "parallel")
  const used = sameCount(sequential, 0)
  const bodies = fc.array(statements(sequential), { minLength: 3, maxLength: 8 })
  await fc.assert(
    fc.property(bodies, fc.boolean(), async (body, ordered) => {
      const { outcomes, report } = await simulated([body], ordered, { maxDeviations: 1 })
      expect(report).not.toMatch(/^violated/)
      expect([...outcomes]).toEqual([await inPlainNode([body], () => 0)])
      for (const { action } of body) used[action]++
    }),
    reaching(300, sameCount(sequential, 60), () => used),
  )
})

slow("explores every outcome that plain Node has with random latencies, or names the assumption", async () => {
  const body = fc.array(statements(Object.keys(ACTIONS)), { minLength: 1, maxLength: 2 })
  const programs = fc.tuple(body, body).filter((program) => [2, 3].includes(callsIn(program)))
  const latencies = endless(fc.noBias(fc.nat(5)))
  const reached = { races: 0, excluded: 0 }
  await fc.assert(
    fc.property(programs, fc.boolean(), latencies, async (program, ordered, stream) => {
      const sample = async (delaysEvents: boolean): Promise<Set<string>> =>
        new Set(
          await Array.fromAsync({ length: 15 }, () => inPlainNode(program, () => stream.next().value, delaysEvents)),
        )
      const unordered = await simulated(program, false)
      const plain = await sample(false)
      expect(unordered.report).toMatch(/^holds/)
      expect([...plain.difference(unordered.outcomes)]).toEqual([])
      if (plain.size > 1) reached.races++

      const expectCovered = (seen: Set<string>, { outcomes, report }: typeof unordered, assumption: string): void => {
        if (seen.isSubsetOf(outcomes)) return
        expect(report).toContain(assumption)
        reached.excluded++
      }
      expectCovered(await sample(true), unordered, "reach their listeners immediately")
      if (ordered) expectCovered(plain, await simulated(program, true), "ordered: false")
    }),
    reaching(200, { races: 100, excluded: 20 }, () => reached),
  )
})
