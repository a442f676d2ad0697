import { expect, it } from "vitest"
import { checkConsensus } from "../../../model-check/conformance/index.ts"
import { oneWayPaxos } from "./subjects/one-way-paxos.ts"

it("passes Paxos over one-way messages that may arrive twice", async () => {
  expect(await checkConsensus(oneWayPaxos, { atomicWrites: false, duplicates: true })).toMatchObject({
    verdict: "passed",
  })
})
