/**
 * The kit for atomic commitment (Bernstein, Hadzilacos and Goodman, 1987, section 7.3). Its `agreement` ranges over all
 * times and includes the coordinator's result, so it covers `agreement`, `stability` and `truthful` of
 * `spec/commit/atomic-commitment.ts`; `nonTriviality` is `abortsForCause` there.
 *
 * @module
 */
import type * as FastCheck from "fast-check"
import { invalid } from "../../simulation/base/simulation-error.ts"
import type { Disk, NodeContext, Peer, SimulatedNode, World } from "../../simulation/index.ts"
import type { KitScenario } from "../kit/kit.ts"
import type { NodeKitOptions } from "../kit/options.ts"
import { type Async, attempt, described, type Outcome } from "../kit/outcome.ts"
import { asserted, type KitResult } from "../kit/result.ts"
import { afterSteps } from "../kit/step-limit.ts"
import { checkAtLeast, checkMethods, checkOneOf, checkShape } from "../kit/validation.ts"
import {
  excludedFaults,
  type NodeSettings,
  nodeSettingsOf,
  runNodeKit,
  sleep,
  tolerated,
  within,
} from "../nodes/nodes.ts"

/**
 * The state of a participant. One that is `prepared` has voted yes, and waits for the decision.
 *
 * @category Nodes
 */
export type CommitState = "working" | "prepared" | "committed" | "aborted"

interface Runner {
  run(): Async<boolean>
}

/**
 * A commit protocol, for {@link checkAtomicCommit}. The type parameters give the peers their methods.
 *
 * @category Nodes
 */
export interface AtomicCommitSubject<Participant = any, Coordinator = any> {
  /** Starts or restarts a participant. `vote` says whether it can commit. */
  readonly participant: (
    context: NodeContext<Participant> & { readonly vote: boolean; readonly coordinator: Peer<Coordinator> },
  ) => Participant
  /** Starts or restarts the coordinator. The kit calls its `run()` once, which returns whether it has committed. */
  readonly coordinator: (
    context: { readonly participants: Array<Peer<Participant>>; readonly disk: Disk },
  ) => Coordinator & Runner
  /** Returns the state of a participant. It is called after every step. */
  readonly state: (participant: Participant) => CommitState
  /** Whether nodes may crash, and the transaction must end after any faults. The default is `false`. */
  readonly recovers?: boolean
  /** The number of participants. By default it is 2 or 3. */
  readonly nodes?: number
}

interface Workload {
  readonly votes: ReadonlyArray<boolean>
  /** The longest delay or downtime, and about the time for which faults happen. The protocol's timeouts are unknown. */
  readonly scale: number
  /**
   * When a prepared participant loses contact with all nodes for a long time. At the last vote, its own vote may not
   * have been sent; at the first commit, the decision may be in flight. So both are tried.
   */
  readonly outageAt: "last vote" | "first commit" | undefined
}

type Decision = "committed" | "aborted"
type Case = "commit" | "veto"

const STEPS = 120_000
const STATES: ReadonlyArray<CommitState> = ["working", "prepared", "committed", "aborted"]

/** Enough milliseconds for three round trips. */
const ROUNDS = 30

/** An outage ends at either limit. Participants may poll throughout, so few workloads have one. */
const OUTAGE = { milliseconds: 3_600_000, steps: 1_500 }

const workloadsOf = (fc: typeof FastCheck, size: number | undefined): FastCheck.Arbitrary<Workload> =>
  fc.record({
    // About half of the transactions can commit, whatever their size.
    votes: fc.array(fc.nat(size ?? 3).map((drawn) => drawn < (size ?? 3)), {
      minLength: size ?? 2,
      maxLength: size ?? 3,
      size: "max",
    }),
    scale: fc.constantFrom(10, 100, 1_000, 10_000, 30_000),
    outageAt: fc.oneof(
      { weight: 49, arbitrary: fc.constant(undefined) },
      { weight: 1, arbitrary: fc.constantFrom("last vote", "first commit") },
    ),
  })

/** Follows the state of each participant, and checks the safety properties on each decision. */
const watchDecisions = (
  world: World,
  subject: AtomicCommitSubject,
  participants: ReadonlyArray<SimulatedNode<object>>,
  veto: number,
) => {
  const states = participants.map((): CommitState => "working")
  const firstTo: { [Key in Decision]?: string } = {}

  const decide = (name: string, decision: Decision): void => {
    firstTo[decision] ??= name
    const { aborted, committed } = firstTo
    if (committed && veto >= 0) world.fail("validity", `${name} has committed, but the vote of p${veto} is no`)
    if (committed && aborted) world.fail("agreement", `${committed} has committed, and ${aborted} has aborted`)
    if (aborted && veto < 0 && world.faults.length === 0) {
      world.fail("nonTriviality", `${name} has aborted, although all votes are yes and nothing has failed`)
    }
  }

  // Only `state` can throw here.
  world.invariant("noUncaughtError", () => {
    for (const [id, { instance, name }] of participants.entries()) {
      const state = instance === undefined ? states[id] : subject.state(instance)
      if (state === states[id]) continue
      checkOneOf(`state of checkAtomicCommit for ${name}`, state, STATES)
      states[id] = state
      world.note(`${name} is ${state}`)
      if (state === "committed" || state === "aborted") decide(name, state)
    }
  })
  return { decide, firstTo, states }
}

const scenarioOf = (
  subject: AtomicCommitSubject,
  settings: NodeSettings,
  { outageAt, scale, votes }: Workload,
): KitScenario<Case> =>
(world, reach) => {
  const veto = votes.indexOf(false)
  world.note(() => `the votes are ${votes.map((vote, id) => `p${id}: ${vote ? "yes" : "no"}`).join(", ")}`)
  const coordinator: SimulatedNode<Runner> = world.node("coordinator", ({ disk }) => {
    const context = { disk, participants: participants.map(({ remote }) => remote) }
    return checkMethods("coordinator of checkAtomicCommit", subject.coordinator(context), ["run"])
  })
  const participants = world.cluster<object>(
    "p",
    votes.length,
    (context) => subject.participant({ ...context, vote: votes[context.id], coordinator: coordinator.remote }),
  )
  const { decide, firstTo, states } = watchDecisions(world, subject, participants, veto)
  let result: Outcome<unknown> | undefined

  const run = async (): Promise<void> => {
    result = await attempt(() => coordinator.local.run())
    if (typeof result.value === "boolean") decide("the coordinator", result.value ? "committed" : "aborted")
    // After a fault, a missing result says that the outcome is unknown.
    else if (result.ok && (result.value !== undefined || world.faults.length === 0)) {
      throw invalid(`run of checkAtomicCommit ${described(result)}; return true for a commit, and false for an abort`)
    }
  }

  // A participant that was never asked to prepare need not learn of an abort.
  const hasEnded = (): boolean =>
    result !== undefined && states.every((state) => firstTo.committed ? state === "committed" : state !== "prepared")

  /** Returns the milliseconds for which a participant was isolated. */
  const outage = async (): Promise<number> => {
    if (!outageAt || settings.without.some((fault) => fault === "lost" || fault === "partition")) return 0
    const isDue = (): boolean =>
      outageAt === "last vote" ? states.every((state) => state === "prepared") : firstTo.committed !== undefined
    await within(ROUNDS + scale, world.until(isDue))
    const uncertain = participants[states.indexOf("prepared")]
    if (!isDue() || uncertain === undefined) return 0
    const start = world.now
    world.partition([uncertain])
    await within(OUTAGE.milliseconds, afterSteps(world, OUTAGE.steps))
    return world.now - start
  }

  const checkProgress = (isOver: boolean, timeout: number): void => {
    const isFaultFree = world.faults.length === 0
    // `run` may throw for an abort, but not if the transaction had to commit. Without recovery, a fault may block it.
    const isViolated = isOver ? isFaultFree && veto < 0 && !result?.ok : isFaultFree || subject.recovers
    if (!isViolated) return
    const when = isFaultFree ? "without any fault" : `${timeout} ms after the faults`
    const summary = states.map((state, id) => `p${id} is ${state}`).join(", ")
    world.fail("progress", `${when}, run ${result ? described(result) : "is pending"}, and ${summary}`)
  }

  world.process("kit", async () => {
    const crashes = subject.recovers && { crash: [0, 0.1, 0.25], crashInBroadcast: [0, 0.25] }
    world.setFaults(tolerated({ lost: [0, 0.1, 0.3], late: [0, 0.1, 0.3], ...crashes, maxDelay: scale }, settings))
    void run()
    const [isolation] = await Promise.all([outage(), sleep(ROUNDS + scale)])
    world.endFaults()
    // A late message may still undo a transaction that seems to have ended.
    await sleep(ROUNDS + scale)
    // An exponential backoff may have grown to a multiple of the outage.
    const timeout = settings.timeout + 10 * isolation
    checkProgress(await within(timeout, world.until(hasEnded).then(() => true)) ?? false, timeout)
    if (firstTo.committed) reach("commit")
    if (veto >= 0) reach("veto")
    world.stop()
  }, { reliable: true })
}

/**
 * Checks one transaction of a commit protocol for `agreement`, `validity`, `nonTriviality` and `progress`, while
 * messages are late or lost and, with `recovers`, nodes crash and restart.
 *
 * @throws {@link touchstone/simulation!SimulationError | SimulationError} if the subject or the options are invalid.
 *
 * @example
 * ```ts
 * import { checkAtomicCommit } from "touchstone/conformance"
 *
 * const { property } = await checkAtomicCommit({
 *   participant: () => ({}),
 *   coordinator: () => ({ run: () => false }),
 *   state: () => "working",
 * })
 * property // => "nonTriviality"
 * ```
 *
 * @category Nodes
 */
export const checkAtomicCommit = async <Participant = any, Coordinator = any>(
  subject: AtomicCommitSubject<Participant, Coordinator>,
  options?: NodeKitOptions,
): Promise<KitResult> => {
  const name = "checkAtomicCommit"
  checkShape(`the subject of ${name}`, subject, {
    participant: "function",
    coordinator: "function",
    state: "function",
    recovers: "boolean?",
    nodes: "integer?",
  })
  const { nodes, recovers } = subject
  if (nodes !== undefined) checkAtLeast(name, "nodes", nodes, 2)
  const settings = nodeSettingsOf(name, options)
  return runNodeKit<Case, Workload>({
    name,
    properties: {
      agreement: "If one node commits, none ever aborts.",
      validity: "A node commits only if all votes are yes.",
      nonTriviality: "The transaction commits if all votes are yes and nothing fails.",
      progress: `${
        recovers ? "Once the faults end" : "Without faults"
      }, run ends, no participant stays prepared, and all commit if one does.`,
    },
    faults: recovers ? ["lost", "late", "crash"] : ["lost", "late"],
    cases: { commit: "the transaction commit", veto: "a participant vote no" },
    limits: [
      "A delay or downtime lasts for at most 30 s, and a partition for at most an hour or 1,500 steps.",
      ...recovers
        ? []
        : ["No node crashes, and progress is required only without faults; { recovers: true } lifts this."],
      ...excludedFaults(settings),
    ],
    reference: "commit/two-phase-commit",
    steps: STEPS,
    workloads: `one transaction of ${nodes ?? "2 or 3"} participants${
      recovers ? "" : "; crashes need { recovers: true }"
    }`,
    generated: (fc) => workloadsOf(fc, nodes),
    scenario: (workload) => scenarioOf(subject, settings, workload),
  }, settings)
}

/**
 * {@link checkAtomicCommit} as a test: throws the report unless the verdict is `passed`.
 *
 * @example
 * ```ts
 * import { assertAtomicCommit } from "touchstone/conformance"
 *
 * const { verdict } = await assertAtomicCommit({
 *   participant: ({ vote }) => {
 *     let state = vote ? "prepared" : "aborted"
 *     return { state: () => state, vote: () => vote, end: (decision: string) => state = decision }
 *   },
 *   coordinator: ({ participants }) => ({
 *     async run() {
 *       const commits = (await Promise.all(participants.map((one) => one.vote()))).every(Boolean)
 *       await Promise.all(participants.map((one) => one.end(commits ? "committed" : "aborted")))
 *       return commits
 *     },
 *   }),
 *   state: (participant) => participant.state(),
 * }, { effort: 0.02 })
 * verdict // => "passed"
 * ```
 *
 * @category Nodes
 */
export const assertAtomicCommit = <Participant = any, Coordinator = any>(
  subject: AtomicCommitSubject<Participant, Coordinator>,
  options?: NodeKitOptions,
): Promise<KitResult> => asserted(checkAtomicCommit(subject, options))
