/** The behaviour of replication protocols that only the runtime shows, and that the endurance test does not reach. */
import { Schema } from "effect"
import { describe, expect, it } from "vitest"
import { majority } from "../../../src/consensus/index.ts"
import { register, sampled, unordered } from "../../../src/index.ts"
import {
  abdRegister,
  viewstampedReplication,
  viewstampedReplicationByHeartbeats,
} from "../../../src/replication/index.ts"
import type { RunnableSystem } from "../../../src/runtime/index.ts"
import { Deployment } from "../../endurance/deployment.ts"
import { slow } from "../../support/slow.ts"

const Operation = Schema.TaggedUnion({ Read: {}, Write: { value: Schema.String } })
const [read, write] = [{ _tag: "Read" } as const, (value: string) => ({ _tag: "Write", value } as const)]
const writer = { operations: sampled(Operation, [write("v")]), requests: "unbounded" } as const
const replicas = ["r1", "r2", "r3"]

const started = (system: RunnableSystem, milliseconds = 100) => {
  const deployment = new Deployment({ system, milliseconds: () => milliseconds })
  const [results, delivered]: [Array<unknown>, Array<any>] = [[], []]
  deployment.application = () => ({ reply: (_, result) => void results.push(result) })
  deployment.onDelivery = (_, to, frame) => delivered.push({ to, ...JSON.parse(frame).message })
  deployment.start(...deployment.names)
  const ask = (client: string, operation: unknown) => {
    deployment.input(client, "ask", { operation })
    deployment.run(10)
  }
  return { ask, delivered, deployment, results }
}

describe("an ABD client whose samples are reads", () => {
  const beside = (schema: Schema.Schema<typeof Operation.Type>) => {
    const clients = [writer, { ...writer, operations: sampled(schema, [read]) }]
    return started(abdRegister({ quorums: majority(replicas), initial: "", clients, network: unordered() }))
  }

  it("loses no write that its Schema admits", () => {
    const { ask, results } = beside(Operation)
    for (const [index, client] of ["c1", "c1", "c2", "c2", "c2", "c1"].entries()) {
      ask(client, write(`v${index}`))
      ask("c2", read)
      expect(results.at(-1)).toEqual({ _tag: "ReadOk", value: `v${index}` })
    }
  })

  it("lets the writer skip the query phase if its Schema admits only reads", () => {
    const { ask, delivered } = beside(Operation.cases.Read)
    ask("c1", write("v"))
    expect(delivered[0]._tag).toBe("Store")
  })
})

describe("a Viewstamped primary", () => {
  const service = { object: register(""), replicas, clients: [writer, writer], recovery: "viewOnDisk" } as const
  /** The timeout is longer than the outages, so that a backup returns in the same view. */
  const patient = viewstampedReplicationByHeartbeats({
    ...service,
    period: 10,
    timeout: 100,
    clock: {},
    network: unordered({ delay: { min: 0, max: 1 } }),
  })

  it("keeps no committed Prepare for an absent backup, which gets the log by a view change", () => {
    const { ask, delivered, deployment } = started(patient)
    deployment.drops = (_, to) => to === "r3"
    for (const value of "abc") ask("c1", write(value))
    deployment.run(6_000)
    deployment.drops = () => false
    deployment.run(6_000)
    expect(delivered.filter(({ _tag, to }) => _tag === "Prepare" && to === "r3")).toMatchObject([{ number: 3 }])
    expect(deployment.state("r3")).toMatchObject({ view: 2, committed: 3 })
  })

  it.each(["r1", "r3"])("commits the requests that waited while the link to %s was cut", (absent) => {
    const { ask, deployment, results } = started(patient)
    deployment.crash("r2")
    deployment.drops = (from, to) => to === absent && replicas.includes(from)
    for (const client of ["c1", "c2"]) ask(client, write(client))
    deployment.run(6_000)
    deployment.drops = () => false
    deployment.run(500)
    expect(results).toHaveLength(2)
  })

  slow("keeps the chunks of only its latest view for an absent backup", () => {
    // Without heartbeats, an idle primary is replaced after every timeout.
    const idle = viewstampedReplication({ ...service, network: unordered(), detector: "unreliable" })
    const { ask, delivered, deployment } = started(idle, 1_000)
    deployment.drops = (from, to) => from === "r3" || to === "r3"
    ask("c1", write("x".repeat(300_000)))
    deployment.run(7_500)
    deployment.drops = () => false
    deployment.run(400)
    const chunks = delivered.filter(({ _tag, to }) => _tag === "Chunk" && to === "r3")
    expect(new Set(chunks.map(({ view }) => view))).toEqual(new Set([6, 7, 8]))
    expect(deployment.state("r3").committed).toBe(1)
  })
})
