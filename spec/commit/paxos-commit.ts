/**
 * # Paxos Commit among processes
 *
 * The properties of `src/commit/paxos-commit.ts` in addition to {@link atomicCommitment}: its Paxos instances never
 * disagree. Follows Gray and Lamport, *Consensus on Transaction Commit* (2006), section 4.
 *
 * @module
 */
import type { Schema } from "effect"
import type { Decision, PaxosCommitRoles, Vote } from "../../src/commit/index.ts"
import type {
  CommonVariables,
  DeadlockFree,
  Language,
  Processes,
  Properties,
  RecordOf,
  State,
} from "../../src/index.ts"
import { validateLimits } from "../../src/model/validation/whole-number.ts"

/**
 * The leaders' ballots, the acceptors' promises and accepted values, and the votes and decisions.
 *
 * @category Paxos Commit
 */
export type PaxosCommitVariables = {
  readonly ballot: RecordOf<string, Schema.Schema<number>>
  readonly promised: RecordOf<string, Schema.Schema<number>>
  readonly accepted: RecordOf<
    string,
    Schema.Schema<
      { readonly [participant: string]: { readonly ballot: number; readonly value: "prepared" | "aborted" } }
    >
  >
  readonly vote: RecordOf<string, typeof Vote>
  readonly decision: RecordOf<string, typeof Decision>
}

type Observed = State<PaxosCommitVariables>

/**
 * The properties of the instances of Paxos Commit.
 *
 * | property | meaning | formula |
 * |---|---|---|
 * | `oneValuePerBallot` | no two acceptors accept different values in the same ballot of an instance | `∀ i, a, b : accepted[a][i].ballot = accepted[b][i].ballot ⇒ accepted[a][i].value = accepted[b][i].value` |
 * | `leadersAgree` | a leader's decision matches that of every other leader and participant | `∀ l ∈ Leader, x : decision[l] = none ∨ decision[x] = none ∨ decision[l] = decision[x]` |
 * | `mayAllDecide` | in some run, all leaders and participants decide | |
 *
 * @param language - the property constructors of the system.
 * @param roles - the names of the processes.
 * @category Paxos Commit
 */
export const instancesAgree = (
  { always, reachable }: Pick<Language<PaxosCommitVariables>, "always" | "reachable">,
  { acceptors, leaders, participants }: PaxosCommitRoles,
): Properties => {
  const deciders = [...leaders, ...participants]
  const agree = (s: Observed, one: string, other: string): boolean =>
    s.decision[one] === "none" || s.decision[other] === "none" || s.decision[one] === s.decision[other]
  return {
    // With a single acceptor, there is no pair to compare.
    ...acceptors.length > 1 && {
      oneValuePerBallot: always(
        { instance: participants, one: acceptors, other: acceptors },
        (s, { instance, one, other }) => {
          const [accepted, elsewhere] = [s.accepted[one]?.[instance], s.accepted[other]?.[instance]]
          return accepted === undefined || elsewhere === undefined ||
            accepted.ballot !== elsewhere.ballot || accepted.value === elsewhere.value
        },
      ),
    },
    leadersAgree: always({ leader: leaders, other: deciders }, (s, { leader, other }) => agree(s, leader, other)),
    mayAllDecide: reachable((s) => deciders.every((name) => s.decision[name] !== "none")),
  }
}

/**
 * Witnesses that a leader decides as early as it can.
 *
 * | property | meaning |
 * |---|---|
 * | `mayAbortAtOnce` | in some run, a leader aborts in ballot 0 while a vote is outstanding: one *no* suffices |
 * | `mayDecideLate` | in some run, a leader that has started a higher ballot decides from the values accepted in ballot 0 |
 *
 * The first needs two participants. The second needs enough ballots for the first leader to own two.
 *
 * @param system - Paxos Commit.
 * @param roles - the names of the processes.
 * @param ballots - the number of ballots.
 * @category Paxos Commit
 */
export const decidesEarly = (
  { reachable }: Pick<Language<PaxosCommitVariables>, "reachable">,
  { acceptors, leaders, participants }: PaxosCommitRoles,
  ballots: number,
): Properties => {
  validateLimits({ ballots })
  const [first = "l1"] = leaders
  return {
    ...participants.length > 1 && {
      mayAbortAtOnce: reachable((s) =>
        s.decision[first] === "aborted" && acceptors.every((a) => s.promised[a] === 0) &&
        participants.some((p) => s.vote[p] === "none" && s.decision[p] === "none")
      ),
    },
    ...ballots > leaders.length && {
      mayDecideLate: reachable((s) =>
        s.ballot[first] !== 0 && s.decision[first] !== "none" &&
        acceptors.every((a) => Object.values(s.accepted[a] ?? {}).every(({ ballot }) => ballot === 0))
      ),
    },
  }
}

/**
 * In every terminal state, each live leader and participant knows the decision. Like {@link nonBlocking}, this says
 * nothing about infinite runs.
 *
 * @param system - Paxos Commit.
 * @param roles - the names of the processes.
 * @category Paxos Commit
 */
export const allLiveProcessesDecide = (
  { deadlockFree }: Pick<Language<PaxosCommitVariables & Pick<CommonVariables<Processes>, "status">>, "deadlockFree">,
  { leaders, participants }: PaxosCommitRoles,
): DeadlockFree =>
  deadlockFree((s) =>
    [...leaders, ...participants].every((name) => s.decision[name] !== "none" || s.status[name] !== "up")
  )
