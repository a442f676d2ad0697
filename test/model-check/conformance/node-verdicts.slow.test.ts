import { describe, expect, it } from "vitest"
import { checkAtomicCommit, checkReplicatedStore } from "../../../model-check/conformance/index.ts"
import { all } from "../../support/replay.ts"
import { long } from "../../support/slow.ts"
import { commits } from "./subjects/commits.ts"
import { consensus } from "./subjects/consensus.ts"
import { lockingCommit } from "./subjects/locking-commit.ts"
import { pipelinedRaft } from "./subjects/pipelined-raft.ts"
import { missedRafts, rafts } from "./subjects/raft.ts"
import { stores } from "./subjects/stores.ts"

/** These bugs need several faults in the right order, and take seconds to find, so only the nightly run tries them. */
const RARE =
  /reuses a ballot|forgets its promise|older state|own state|in the background|its term|twice|longer log|last terms|earlier term|deposed leader|previous term|every append|index alone|beyond the|reads locally|whom|its vote before|without raising|late table/

describe.each([...commits, ...consensus, ...stores, ...rafts, pipelinedRaft])("$name", ({ bugs, check }) => {
  it("passes", async () => {
    const options = all ? { effort: 3 } : { effort: 0.05, atomicWrites: true }
    expect((await check(undefined, options)).report).toMatch(/^\w+ passed/)
  })

  const tried = Object.entries(bugs).filter(([bug]) => all || !RARE.test(bug))
  it.each(tried)("if it %s, violates %s", async (bug, expected) => {
    const { property, replay, report } = await check(bug)
    expect(property).toBe(expected)
    expect(report.match(/^ +\d+ ms /gm)!.length).toBeLessThanOrEqual(40)
    expect(report).toMatch(/subjects\/[\w-]+\.ts:\d+/)
    expect((await check(bug, { replay: replay! })).report).toBe(report)
  })
})

it.each([{}, { transactions: 1 }])("a pass of the commit kit with %o says that one transaction ran", async (option) => {
  const subject = lockingCommit("keeps the lock after a vote of no")
  const names = new Set<string | undefined>()
  const state: typeof subject.state = (participant, name) => {
    names.add(name)
    return subject.state(participant)
  }
  const { report } = await checkAtomicCommit({ ...subject, ...option, state }, { effort: 0.02 })
  expect(report).toMatch(/^\w+ passed[^]*Only one transaction runs/)
  expect([...names]).toEqual([option.transactions && "t1"])
})

it("shows both votes of a Raft server that forgets its vote", async () => {
  // Finding and shrinking this execution takes seconds, so only the nightly run does it.
  const replay =
    "checkReplicatedStore//12::k9qk::5:3:1yr7h51:phrpns.4p9tyr.d2ivw5.1rgfyt9.mqg2iy.r2gkm1.rqq36v.5yhsef.13bx553.hifnpp.tgmip3.9yrzb.cqkox6.q9e45q.x70w6p.19ug6h7.ih286b.1srlcef.5jxqej.1soc760.xownuh.9pe4gz:10z74s5.0.0.0.0.0:11d690f"
  const { report } = await rafts[0].check("forgets whom it voted for", all ? {} : { replay })
  const votes = Array.from(report.matchAll(/(n\d) → (n\d).*isGranted: true, term: (\d+)/g))
  const candidates = Map.groupBy(votes, ([, voter, , term]) => `${voter} ${term}`)
  expect([...candidates.values()].some((group) => new Set(group.map(([, , to]) => to)).size > 1)).toBe(true)
})

it("truncates the backlog of a Raft leader, and isolates it when it has committed an old entry", async () => {
  const { report } = await pipelinedRaft.check("commits an entry of an earlier term", { seed: 4 })
  expect(report).toMatch(
    /FAULT only the first \d of (n\d)'s messages reach[^]*\1.write.*: .*\n[^]*FAULT partition: \1 /,
  )
})

long("shows the late vote that a Raft candidate counts", async () => {
  const { report } = await rafts[0].check("counts a vote of an earlier term")
  expect(report).toMatch(/FAULT late: .*'Vote', isGranted: true[^]*lines in between/)
})

// If the kit finds one of these, move it to the other bugs, and update docs/limits.md.
long("the default effort misses a bug of a Raft leader's second term, and the result names that limit", async () => {
  // An open fact would add a second search, which finds one of these bugs by chance.
  const options = { effort: 1, atomicWrites: true }
  for (const bug of Object.keys(missedRafts.bugs)) {
    expect(await missedRafts.check(bug, options)).toMatchObject({
      verdict: "passed",
      limits: expect.arrayContaining([expect.stringContaining("second term")]),
    })
  }
})

it("a store passes although its retransmissions have backed off for longer than the timeout", async () => {
  const sleep = (milliseconds: number) => new Promise((resolve) => setTimeout(resolve, milliseconds))
  let longest = 0
  const { verdict } = await checkReplicatedStore(
    {
      node: ({ disk, peers }) => {
        // The kit takes a slow start for a slow election, and makes its faults last longer.
        let queue = sleep(3_000)
        const enqueue = (call: () => Promise<unknown>): Promise<any> =>
          queue = queue.then(async () => {
            for (let delay = 100;; delay *= 2) {
              const reply = await call().then((value) => ({ value }), () => undefined)
              if (reply !== undefined) return reply.value
              longest = Math.max(longest, delay)
              await sleep(delay)
            }
          })
        return {
          get: (key: string) => disk.get(key) ?? null,
          // A retransmitted write takes effect once.
          set: (key: string, value: string) => disk.get(value) ?? (disk.set(key, value), disk.set(value, true), true),
          read: (key: string) => enqueue(() => peers[0].get(key)),
          write: (key: string, value: string) => enqueue(() => peers[0].set(key, value)),
        }
      },
    },
    { without: ["crash"], effort: 0.05, timeout: 3_500 },
  )
  expect([verdict, longest > 30_000]).toEqual(["passed", true])
})
