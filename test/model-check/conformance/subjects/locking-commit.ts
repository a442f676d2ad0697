/**
 * Presumed abort for several transactions, in which each participant has one lock. No bug shows in a single transaction.
 *
 * @module
 */
import {
  type AtomicCommitSubject,
  checkAtomicCommit,
  type CommitState,
} from "../../../../model-check/conformance/index.ts"
import { family } from "./family.ts"

interface Branch {
  readonly name: string
  readonly state: CommitState
}

const BUGS = {
  "shares a tally among transactions": "agreement",
  "restarts its counter after a crash": "nonTriviality",
  "clears the log when any transaction ends": "agreement",
  "recovers only the last record": "progress",
  "rolls back the holder of the lock": "agreement",
  "keeps the lock after a vote of no": "nonTriviality",
}

/** It also runs without `transactions`. */
export const lockingCommit = (bug?: keyof typeof BUGS): AtomicCommitSubject => ({
  recovers: true,
  state: (participant, name = "t1") => participant.state(name),
  participant: ({ coordinator, disk, vote, vetoes = vote ? [] : ["t1"] }) => {
    const branches = new Map(disk.get<Array<[number, Branch]>>("log"))
    const save = (id: number, branch: Branch): void => disk.set("log", [...branches.set(id, branch)])
    const recovered = [...branches].slice(bug === "recovers only the last record" ? -1 : 0)
    let holder = recovered.find(([, { state }]) => state === "prepared")?.[0]
    const end = (id: number, state: CommitState | undefined): void => {
      const isForHolder = id === holder || (bug === "rolls back the holder of the lock" && state === "aborted")
      const branch = branches.get(holder!)
      if (state === undefined || !isForHolder || branch?.state !== "prepared") return
      save(holder!, { ...branch, state })
      holder = undefined
    }
    const poll = (id: number): void =>
      void setTimeout(async () => {
        if (id !== holder) return
        end(id, await coordinator.decision(id).catch(() => undefined))
        poll(id)
      }, 3_000)
    if (holder !== undefined) poll(holder)
    return {
      end,
      state: (name: string) => branches.values().find((branch) => branch.name === name)?.state ?? "working",
      prepare(id: number, name: string): boolean {
        if (branches.has(id)) return branches.get(id)!.state !== "aborted"
        const isYes = holder === undefined && !vetoes.includes(name)
        save(id, { name, state: isYes ? "prepared" : "aborted" })
        if (isYes || bug === "keeps the lock after a vote of no") holder ??= id
        if (isYes) poll(id)
        return isYes
      },
    }
  },
  coordinator: ({ disk, participants }) => {
    const voting = new Set<number>()
    const shared = { commits: true }
    const log = (): Array<number> => disk.get("committed") ?? []
    const decision = (id: number) => voting.has(id) ? undefined : log().includes(id) ? "committed" : "aborted"
    let counter = bug === "restarts its counter after a crash" ? 0 : disk.get<number>("counter") ?? 0
    return {
      decision,
      async run(name = "t1") {
        const id = ++counter
        disk.set("counter", id)
        voting.add(id)
        const tally = Object.assign(bug === "shares a tally among transactions" ? shared : {}, { commits: true })
        await Promise.all(participants.map(async (one) => {
          if (!await one.prepare(id, name).catch(() => false)) tally.commits = false
        }))
        if (tally.commits) disk.set("committed", [...log(), id])
        voting.delete(id)
        const isKept = (other: number): boolean => other !== id && bug !== "clears the log when any transaction ends"
        Promise.all(participants.map((one) => one.end(id, decision(id))))
          .then(() => disk.set("committed", log().filter(isKept)), () => {})
        return tally.commits
      },
    }
  },
})

export const severalTransactions = family(
  "three transactions with locks",
  BUGS,
  (bug, options) => checkAtomicCommit({ ...lockingCommit(bug), transactions: 3 }, options),
)
