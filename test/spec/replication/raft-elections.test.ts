import { describe, expect, it } from "vitest"
import { RaftElections } from "../../../spec/replication/index.ts"
import { InvalidDefinition } from "../../../src/index.ts"

describe("RaftElections", () => {
  it.each(["s1-s4", "s2-s2", "s1", "s1 – s2"])("rejects the link %j", (link) => {
    const elections = () => RaftElections({ servers: 3, links: ["s2-s1", link], preVote: false, checkQuorum: false })
    const reason = `${link} is not a link between two of the servers s1, s2, s3; write a link as s1-s2`
    expect(elections).toThrow(new InvalidDefinition({ reason }))
  })
})
