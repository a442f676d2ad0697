import { Effect } from "effect"
import { describe, expect, it } from "vitest"
import { threePhaseCommit, twoPhaseCommit, twoPhaseParticipant } from "../../../src/commit/index.ts"
import { composedProcess, unordered } from "../../../src/index.ts"
import type { RunnableSystem, ServedNode } from "../../../src/runtime/index.ts"
import { NEVER, type TcpNodes, tcpNodes, until } from "./tcp-nodes.ts"

const voting = (milliseconds = NEVER, vote: Effect.Effect<unknown> = Effect.succeed({ yes: true })) => ({
  milliseconds,
  inputs: { vote: () => vote },
})
const patient = { milliseconds: NEVER }
const options = { participants: 2, maxDecisionRequests: "unbounded" } as const
const [lossless, lossy] = [unordered(), unordered({ loss: "unbounded" })]

const decisionOf = (node: ServedNode, id: string) => node.until(({ decision }) => decision !== "none" && decision, id)

describe.each<[string, RunnableSystem]>([
  ["two-phase commit", twoPhaseCommit({ ...options, network: lossless })],
  ["two-phase commit with loss", twoPhaseCommit({ ...options, network: lossy })],
  ["three-phase commit", threePhaseCommit({ ...options, network: lossless })],
])("in %s, a participant in the wrong folder", (_, system) => {
  it("tells no peer to abort, is not recorded, and is stopped by the coordinator", async () => {
    const { count, reasonOf, remembers, run, start, stop } = await tcpNodes(system)
    const p2 = await start("p2", voting())
    const coordinator = await start("coordinator", patient)
    await run(coordinator.begin("t1"))
    await run(p2.until(({ vote }) => vote === "yes", "t1"))
    await run(coordinator.until(({ awaited }) => !awaited.includes("p2"), "t1"))
    // The participants never meet, so only the coordinator knows the log of p1.
    await stop("p2")
    await start("p1", voting())
    // If the network may lose messages, nothing repeats the first `Prepare`.
    for (let id = 2; !remembers("coordinator", "p1"); id++) {
      await run(Effect.andThen(coordinator.begin(`t${id}`), Effect.sleep(50)))
    }
    await stop("coordinator", "p1")

    const misplaced = await start("p1", { ...voting(20), log: new Map() })
    const uncertain = await start("p2", voting(20))
    await until(() => count("frames", "p2", "p1") > 8)
    expect(await run(misplaced.state("t1"))).toBeUndefined()
    expect(await run(uncertain.state("t1"))).toMatchObject({ decision: "none" })
    expect(remembers("p2", "p1")).toBe(false)

    await start("coordinator", patient)
    expect(await reasonOf(misplaced)).toContain("is not the one that coordinator remembers")
    await stop("p1")
    await start("p1", voting())
  })
})

it("in three-phase commit, a restart announces no abort from a log that the coordinator has not accepted", async () => {
  const { count, isolated, run, start, stop } = await tcpNodes(threePhaseCommit({ ...options, network: lossless }))
  isolated.add("p1")
  const p2 = await start("p2", voting())
  await run((await start("coordinator", patient)).begin("t1"))
  await run(p2.until(({ vote }) => vote === "yes", "t1"))
  await stop("coordinator", "p2")
  isolated.clear()

  const p1 = await start("p1", voting(20))
  await run(p1.begin("t1"))
  expect(await run(decisionOf(p1, "t1"))).toBe("aborted")
  await stop("p1")
  const uncertain = await start("p2", voting())
  await start("p1", voting())
  await until(() => count("frames", "p2", "p1") > 2 || count("frames", "p1", "p2") > 0)
  expect(count("frames", "p1", "p2")).toBe(0)

  await start("coordinator", patient)
  await until(() => count("frames", "p1", "p2") > 0)
  expect(await run(decisionOf(uncertain, "t1"))).toBe("aborted")
})

it("in three-phase commit, a participant votes only once the coordinator has accepted its log", async () => {
  const { count, run, start, unintroduced } = await tcpNodes(threePhaseCommit({ ...options, network: lossless }))
  unintroduced.add("p1")
  const p1 = await start("p1", voting())
  await run((await start("coordinator", patient)).begin("t1"))
  await until(() => count("arrivals", "coordinator", "p1") > 0)
  expect([count("frames", "coordinator", "p1"), await run(p1.state("t1"))]).toEqual([0, undefined])

  unintroduced.clear()
  await run(p1.until(({ vote }) => vote === "yes", "t1"))
})

it("in two-phase commit, a transaction ends the probation before the introduction is retried", async () => {
  const { backedOff, remembers, run, start } = await tcpNodes(twoPhaseCommit({ ...options, network: lossless }))
  backedOff.add("p1").add("coordinator")
  await start("p1", voting())
  await start("p2", voting())
  const coordinator = await start("coordinator", patient)
  backedOff.delete("p1")

  await run(coordinator.begin("t1"))
  // A peer records a log only after its probation.
  await expect(until(() => remembers("p2", "p1"))).resolves.toBe(true)
})

describe("a participant that has not voted tells its peer to abort while the coordinator is down", () => {
  const system = twoPhaseCommit({ ...options, network: lossy })

  /** Leaves p2 uncertain about t2, of which p1 has not heard. */
  const inDoubt = async (cluster: TcpNodes) => {
    const { isolated, run, start, stop } = cluster
    isolated.add("p1")
    const p2 = await start("p2", voting())
    await run((await start("coordinator", patient)).begin("t2"))
    await run(p2.until(({ vote }) => vote === "yes", "t2"))
    await stop("p2", "coordinator")
    isolated.clear()
  }
  const outcomeAtPeer = async ({ run, start }: TcpNodes) => run(decisionOf(await start("p2", voting(20)), "t2"))

  it("if the coordinator has admitted its new log", async () => {
    const cluster = await tcpNodes(system)
    await cluster.start("coordinator", patient)
    await cluster.start("p1", voting())
    await cluster.stop("coordinator")
    await inDoubt(cluster)
    expect(await outcomeAtPeer(cluster)).toBe("aborted")
  })

  it("if the coordinator has started after it", async () => {
    const cluster = await tcpNodes(system)
    await cluster.start("p1", voting())
    await cluster.start("coordinator", patient)
    // The questions about parameters and admission, and the introduction.
    await until(() => cluster.count("questions", "coordinator", "p1") >= 3)
    await cluster.stop("coordinator")
    await inDoubt(cluster)
    expect(await outcomeAtPeer(cluster)).toBe("aborted")
  })

  it.each([["with", true], ["without", false]])("if it restarts with a log %s stamps", async (_, hasStamps) => {
    const cluster = await tcpNodes(system)
    // Without a vote, only the stamp shows that it has met the coordinator.
    const p1 = await cluster.start("p1", hasStamps ? voting(NEVER, Effect.never) : voting())
    await cluster.run((await cluster.start("coordinator", patient)).begin("t1"))
    await cluster.run(p1.until(({ asked, vote }) => hasStamps ? asked : vote === "yes", "t1"))
    await cluster.stop("p1", "coordinator")
    await inDoubt(cluster)
    if (!hasStamps) cluster.logOf("p1").delete("stamp/coordinator")
    await cluster.start("p1", voting())
    expect(await outcomeAtPeer(cluster)).toBe("aborted")
  })

  it("if the operator has accepted the loss of its log", async () => {
    const cluster = await tcpNodes(system)
    await inDoubt(cluster)
    await cluster.start("p1", { ...voting(), acceptDataLoss: true })
    expect(await outcomeAtPeer(cluster)).toBe("aborted")
  })
})

it("a composed process keeps the witness of its participant", () => {
  const { start, witness } = composedProcess({ commit: twoPhaseParticipant("boss", ["p2"]) })
  expect(witness).toMatchObject({ name: "boss", requests: ["DecisionRequest"] })
  expect([start.state, { ...start.state, "commit.vote": "yes" }].map(witness!.hasMet)).toEqual([false, true])
})
