import { Effect } from "effect"
import * as fc from "fast-check"
import { describe, expect, it } from "vitest"
import { check } from "../../../model-check/check/check.ts"
import { proofText } from "../../../model-check/proof/text.ts"
import type { AnyState } from "../../../src/model/actions/action.ts"
import { type Envelope, unordered } from "../../../src/system/environment/network.ts"
import { instantiate } from "../../../src/system/proof/instance.ts"
import type { Proof } from "../../../src/system/proof/proof.ts"
import { viewsOf } from "../../../src/system/proof/view.ts"
import { system } from "../../../src/system/system.ts"
import { reaching } from "../../support/reaching.ts"
import { replay } from "../../support/replay.ts"
import { proofsOf } from "./modules.ts"
import { choices, type Chooser, mappedPairs, pairKeys, requests, tickets } from "./random-protocol.ts"
import { resultOf } from "./solver.ts"

/** The explicit checker's verdict on a claim, with the engine's own faults: those that a scope names. */
const checked = async (proof: Proof, size: number, scope: string): Promise<string> => {
  const { statements, system: given } = instantiate(proof.define, size)
  const [faults] = /(?<=under )[^.]*/.exec(scope)!
  const duplicates = faults.includes("duplication")
  const isBetweenSteps = faults.includes("between steps")
  const { always, model, step } = system<any, any, any, any, any>({
    name: "explicit",
    processes: given.processes,
    // A duplicating network stands for all messages ever sent. A lost one stays there, and is never delivered.
    network: unordered(duplicates ? { duplication: "unbounded" } : { loss: faults.includes("message loss") ? 1 : 0 }),
    // A process that stops between steps is one that takes no further step.
    faults: faults.includes("crash-recovery") ? { crashRecovery: 1 } : { crashStop: isBetweenSteps ? 0 : 1 },
  })
  const views = viewsOf(given)
  const view = (s: AnyState) =>
    views({
      state: (process) => s.state[process],
      envelopes: (tag) => Array.from<Envelope>(s.network).filter(({ message }) => message._tag === tag),
      isArmed: (process, timer) => s.timers.some({ process, timer }),
      ghost: (process, ghost) => s[ghost][process],
      now: () => s.clock,
    })
  // The engine resets volatile state at the crash, and a proof at the restart.
  const isDown = (s: AnyState): boolean =>
    faults.includes("crash-recovery") && given.processes.some(({ name }) => s.status[name] === "down")
  const { holds, kind } = statements["claim"]
  const test = (s: AnyState, t: AnyState): boolean => isDown(s) || isDown(t) || holds(view(s), view(t))
  const whole = model({ claim: kind === "step" ? step(test) : always((s: AnyState) => test(s, s)) })
  const actions = Object.entries(whole.actions).filter(([name]) => !isBetweenSteps || !/AndCrash|loseUnsent/.test(name))
  const scoped = { ...whole, actions: Object.fromEntries(actions) }
  return (await Effect.runPromise(check(scoped, { maxStates: 1_500 }))).verdict
}

/** The first violation or error at the sizes 1 to 5. The larger instances are explored only in part. */
const failureOf = async (proof: Proof, scope: string): Promise<string | undefined> => {
  for (const size of [1, 2, 3, 4, 5]) {
    const verdict = await checked(proof, size, scope).catch((error: Error) => error.message)
    if (verdict !== "holds" && verdict !== "incomplete") return `size ${size}: ${verdict}`
  }
  return undefined
}

/** The generators, each with a pattern of the report and the checker's result with all faults that shows its case. */
const KINDS: ReadonlyArray<readonly [string, (pick: Chooser) => string | Promise<string>, RegExp]> = [
  ["any claim", (pick) => requests(pick, "any claim", pick([true, false])), /proved {2}claim.*no failure$/s],
  ["a message must be sent", (pick) => requests(pick, "needs a message", true), /proved {2}claim.*violated$/s],
  ["a message must be in flight", (pick) => requests(pick, "needs a message", false), /proved {2}claim.*violated$/s],
  [
    "a bug in large instances",
    (pick) => requests(pick, "bug in large instances", pick([true, false])),
    /not-inductive.*\(p: [45]\).*size [45]: violated$/s,
  ],
  ["a Schema check", (pick) => requests(pick, "Schema check", pick([true, false])), /refused.*size [45]: .*Schema/s],
  ["a queue and a record", (pick) => tickets(pick, true), /proved {2}claim.*no failure$/s],
  ["the wrong end of a queue", (pick) => tickets(pick, false), /not-inductive: waiting.*violated$/s],
  ["an injective map", (pick) => mappedPairs(pick, true), /proved {2}claim.*no failure$/s],
  ["a map with collisions", (pick) => mappedPairs(pick, false), /it maps two elements.*size [45]: violated$/s],
  ["keys of two names", (pick) => pairKeys(pick, true), /proved {2}claim.*no failure$/s],
  ["keys that collide", (pick) => pairKeys(pick, false), /not-inductive.*\(p: 4\).*size 4: violated$/s],
]

describe("a proved claim holds in the explicit checker at sizes 1 to 5, with the faults of its scope", () => {
  it.each(KINDS)("%s", async (name, generate, witness) => {
    let witnesses = 0
    const isSound = fc.property(fc.noShrink(choices), async (pick) => {
      const text = await generate(pick)
      const proof = (await proofsOf(text))[0]
      const result = await resultOf(proof, { maxStates: 1 })
      const { scope } = proof.summary()
      const withAllFaults = await failureOf(proof, scope)
      if (witness.test(`${proofText(result)}\n${withAllFaults ?? "no failure"}`)) witnesses++
      if (result.verdict !== "proved") return
      const failure = result.scope === scope ? withAllFaults : await failureOf(proof, result.scope)
      expect(failure && `${failure}\n${text}`).toBeUndefined()
    })
    await fc.assert(isSound, {
      ...reaching(8, { witnesses: 1 }, () => ({ witnesses })),
      seed: replay.seed + name.length,
    })
  })
})
