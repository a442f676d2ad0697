import { atomicCommitment } from "../../../spec/commit/atomic-commitment.ts"
import { erasing, forgetting, withDecisions, withErasedDecisions } from "../../../spec/commit/presumed-abort.ts"
import { stabilizing } from "../../../spec/stabilization.ts"
import { forgetfulPresumedAbort, presumedAbort } from "../../../src/commit/index.ts"
import type { AnyModel, Budget } from "../../../src/index.ts"
import type { AnyState } from "../../../src/model/actions/action.ts"
import { type Environment, faultMatrix, WITNESS } from "../declaration.ts"

const participants = ["p1", "p2"]

const definitionOf = ({ faults, network }: Environment, retries: Budget) => ({
  participants: participants.length,
  maxDecisionRequests: retries,
  maxAnnouncements: retries,
  network,
  faults,
})

/** Every live process finishes, except that the coordinator must remember a commit for a participant that is down. */
const finishing = (model: AnyModel): AnyModel =>
  stabilizing(model, {
    goal: ({ phase, state, status }) => {
      const isStopped = (name: string): boolean => status[name] === "stopped"
      const isDone = (name: string): boolean => phase[name] === "forgotten" || isStopped(name)
      return participants.every(isDone) &&
        (isDone("coordinator") || (phase.coordinator === "committing" && state.coordinator.awaited.every(isStopped)))
    },
    inputs: ["vote"],
    within: 40,
  })

const shared = {
  roles: { coordinator: ["coordinator"], participant: participants },
  networks: ["unordered", "fifo", "connections"],
  completes: (before: AnyState, after: AnyState) =>
    participants.some((p) => before.vote[p] === "yes" && before.decision[p] !== after.decision[p]),
  assumptions: [
    {
      text: "The coordinator recovers from every crash.",
      brokenBy: ["crashStop of coordinator"],
      forfeits: ["recoversInTime", WITNESS],
    },
    {
      text: "Some participant survives.",
      brokenBy: ["crashStop of participant + crashStop of participant"],
      forfeits: [WITNESS],
    },
  ],
  limits: { progress: { maxStates: 0, walks: 30, depth: 150, scheduler: "profiles" } },
} as const

export const matrices = [
  faultMatrix({
    ...shared,
    title: "Two participants",
    system: (environment) => withDecisions(presumedAbort(definitionOf(environment, 1))),
    safety: (system) => ({ ...atomicCommitment(system), ...forgetting(system) }),
    progress: (_, environment) => finishing(presumedAbort(definitionOf(environment, "unbounded")).model()),
  }),
  faultMatrix({
    ...shared,
    title: "Two participants, with erasure of finished transactions",
    limits: { ...shared.limits, safety: { maxStates: 0 } },
    system: (environment) => withErasedDecisions(forgetfulPresumedAbort(definitionOf(environment, 1))),
    safety: (system) => ({ ...atomicCommitment(system), erasesOnlyDecided: erasing(system)["erasesOnlyDecided"] }),
    progress: (_, environment) => finishing(forgetfulPresumedAbort(definitionOf(environment, "unbounded")).model()),
  }),
]
