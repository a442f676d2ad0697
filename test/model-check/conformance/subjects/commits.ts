/**
 * Two-phase commit with presumed abort, written with Effect. Participants poll for the decision; it is never broadcast.
 *
 * @module
 */
import { Effect, Schedule } from "effect"
import {
  type AtomicCommitSubject,
  checkAtomicCommit,
  type CommitState,
} from "../../../../model-check/conformance/index.ts"
import { type Family, family } from "./family.ts"
import { severalTransactions } from "./locking-commit.ts"

interface Branch {
  state(): CommitState
  prepare(): Effect.Effect<void, "no">
}

interface Manager {
  run(): Effect.Effect<boolean>
  inquire(): Effect.Effect<CommitState, "undecided">
}

const BUGS = {
  "presumes abort while it collects votes": "agreement",
  "does not log the commit": "agreement",
  "does not log the vote": "progress",
  "does not ask after a restart": "progress",
  "aborts after three failed inquiries": "agreement",
  "aborts after two minutes of failed inquiries": "agreement",
  "commits on a timeout": "validity",
  "times out before any reply": "nonTriviality",
}

export const presumedAbort = (bug?: keyof typeof BUGS): AtomicCommitSubject<Branch, Manager> => ({
  recovers: true,
  state: (branch) => branch.state(),
  participant: ({ coordinator, disk, vote }) => {
    let state = disk.get<CommitState>("state") ?? "working"
    const patience = bug === "aborts after two minutes of failed inquiries" ? 170 : Infinity
    const times = bug === "aborts after three failed inquiries" ? 3 : patience
    const resolve = Effect.tryPromise(() => coordinator.inquire()).pipe(
      Effect.retry({ schedule: Schedule.spaced(700), times }),
      Effect.orElseSucceed((): CommitState => "aborted"),
      Effect.map((decision) => disk.set("state", state = decision)),
      Effect.delay(15),
    )
    if (state === "prepared" && bug !== "does not ask after a restart") Effect.runFork(resolve)
    return {
      state: () => state,
      prepare: () =>
        Effect.gen(function*() {
          state = vote ? "prepared" : "aborted"
          if (bug !== "does not log the vote") disk.set("state", state)
          yield* vote ? Effect.forkDetach(resolve) : Effect.fail("no" as const)
        }),
    }
  },
  coordinator: ({ disk, participants }) => {
    let decision: CommitState | undefined = disk.get("decision") ?? "aborted"
    return {
      inquire: () => decision === undefined ? Effect.fail("undecided") : Effect.succeed(decision),
      run: () =>
        Effect.gen(function*() {
          if (bug !== "presumes abort while it collects votes") decision = undefined
          const commits = yield* Effect.forEach(participants, (one) => Effect.tryPromise(() => one.prepare()), {
            concurrency: "unbounded",
          }).pipe(
            Effect.timeout(bug === "times out before any reply" ? 1 : 5_000),
            Effect.match({
              onSuccess: () => true,
              onFailure: ({ _tag }) => _tag === "TimeoutError" && bug === "commits on a timeout",
            }),
          )
          decision = commits ? "committed" : "aborted"
          if (commits && bug !== "does not log the commit") disk.set("decision", decision)
          return commits
        }),
    }
  },
})

export const commits: ReadonlyArray<Family> = [
  family("presumed abort in Effect", BUGS, (bug, options) => checkAtomicCommit(presumedAbort(bug), options)),
  severalTransactions,
]
