import { acquires } from "../../../model-check/suites/progress.ts"
import { leaderElectionWaits, mutualExclusion } from "../../../spec/lock/index.ts"
import { leaderElection } from "../../../src/lock/index.ts"
import type { AnyState } from "../../../src/model/actions/action.ts"
import { type Environment, faultMatrix, WITNESS } from "../declaration.ts"
import { CLIENTS, jumping, noClockJumps } from "./shared.ts"

const restartsInPartition = ({ faults: { crashRecovery }, network }: Environment): boolean =>
  typeof crashRecovery === "object" && crashRecovery.of?.includes("c1") === true &&
  (network.partitions !== 0 || network.links !== 0)

/**
 * Steers the search to a counterexample that is too long to find otherwise: c1 crashes once its update has succeeded,
 * and is cut off from the store until it has drained.
 */
const outlastsDraining = (s: AnyState): boolean => {
  if (s.left.crashRecovery > 0) return s.left.partitions > 0 || s.left.links > 0
  if (s.cut !== null && s.cut.includes("store") !== s.cut.includes("c2")) return false
  const isCutOff = s.cut !== null || s.cutLinks.includes("store → c1")
  return s.state.store.owner === "c1" && s.status.c2 === "up" && (isCutOff || !s.state.c1.isDraining) &&
    (s.phase.c1 === "holding" ||
      s.network.where({ to: "c1" }).some(({ message }: AnyState) => message._tag === "Updated"))
}

export const matrices = [faultMatrix({
  title: "Two candidates, whose timeout is one round trip",
  roles: { store: ["store"], candidate: CLIENTS },
  networks: ["unordered"],
  delay: { min: 1, max: 1 },
  limits: { safety: { maxStates: 80_000, walks: 10 }, progress: { maxStates: 3_000, walks: 5 } },
  retries: [{ maxStates: 0, walks: 300 }],
  system: ({ faults, jumps, network }) =>
    leaderElection({
      candidates: 2,
      lease: { duration: 5, renewDeadline: 1, retryPeriod: 1, timeout: 2, expiryBy: "change" },
      mayOverlap: jumps > 0,
      updates: 1,
      network,
      clock: jumping(jumps, 5, 8),
      faults,
    }),
  safety: (system, environment) => ({
    ...system.model({
      exclusive: mutualExclusion(system).exclusive,
      // Unlike `exclusive`, this does not depend on the other candidate having an update left.
      leaseOutlastsLeader: system.always(
        { leader: CLIENTS, other: CLIENTS },
        (s, { leader, other }) =>
          leader === other || s.phase[leader] !== "holding" || s.status[leader] === "stopped" ||
          !s.state[other].isOver ||
          s.state[other].version < s.state.store.version,
      ),
      ...leaderElectionWaits(system),
    }),
    ...restartsInPartition(environment) && { constraint: outlastsDraining },
  }),
  progress: ({ leadsTo, model }) =>
    model({
      // Renewals are bounded, so every lease expires, and each candidate must then try to take the record.
      takesOver: leadsTo(
        { c: CLIENTS },
        (s, { c }) => s.state[c].updates === 0,
        (s, { c }) => s.state[c].updates > 0 || s.status[c] === "stopped",
      ),
    }),
  completes: acquires,
  assumptions: [
    {
      text: "No candidate is paused.",
      brokenBy: ["pause of candidate"],
      forfeits: ["exclusive", "leaseOutlastsLeader"],
    },
    {
      text: "The responses that are in flight when a candidate restarts have a bounded delay.",
      brokenBy: ["crashRecovery of candidate + partitions", "crashRecovery of candidate + links"],
      forfeits: ["exclusive", "leaseOutlastsLeader"],
    },
    {
      text:
        "A restarted candidate drains old responses. The runtime ensures that in a new folder too, unless it records a trace.",
      brokenBy: ["replacement of candidate"],
      forfeits: ["exclusive", "leaseOutlastsLeader"],
    },
    {
      text: "The store recovers from every crash.",
      brokenBy: ["crashStop of store"],
      forfeits: ["takesOver"],
    },
    {
      text: "Some candidate survives.",
      brokenBy: ["crashStop of candidate + crashStop of candidate"],
      forfeits: [WITNESS],
    },
    noClockJumps("exclusive", "leaseOutlastsLeader"),
  ],
})]
