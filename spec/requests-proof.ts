/**
 * # Proof that a client requests what it was asked
 *
 * The proofs of replicated services start from the requests that arrive. This one ties each request to the argument of
 * the deployed client's input `ask`, whatever the servers respond. It needs no lemma.
 *
 * @module
 */
import type { Schema } from "effect"
import { range } from "../src/model/variables/domain.ts"
import { PROBE } from "../src/replication/sessions.ts"
import { named } from "../src/system/blueprint.ts"
import type { GhostStep } from "../src/system/process/ghost.ts"
import { type AnyProcess, ignore } from "../src/system/process/process.ts"
import { machine } from "../src/system/process/shipped-machine.ts"
import type { ProofDefinition } from "../src/system/proof/language.ts"
import { hasHeld, ruleClaim } from "./rule-claims.ts"
import { argumentsOf, sentIn } from "./step-rules.ts"

interface Asked {
  readonly sequence: number
  readonly operation: unknown
}

const operationIsGiven = (step: GhostStep<{ readonly asked: Asked | null }>): boolean => {
  const { before, reaction: { state: { asked } } } = step
  const given = argumentsOf(step, "ask") ?? before.asked
  // A probe is never executed.
  const requests = sentIn<Asked & { readonly _tag: string }>(step)
    .filter(({ _tag, sequence }) => _tag === "Request" && sequence !== PROBE)
  const isGiven = ({ operation }: Asked) => given !== null && operation === given.operation
  return (asked === null ? given === null : isGiven(asked)) && requests.every(isGiven)
}

/** Stands for any server: at any time, it sends any response that the client handles, with any of the `numbers`. */
const anyServer = (client: AnyProcess, servers: ReadonlyArray<string>, numbers: ReadonlyArray<number>) => {
  const { input, next, process, send } = machine({ durable: {}, messages: client.messages })
  const respond = input(
    { tag: Object.keys(client.receive), number: numbers, server: servers },
    (state, { number, server, tag }) => {
      const fields = {
        Response: { sequence: number, result: null },
        SessionExpired: { upTo: number },
        NotLeader: { sequence: number, leader: server },
        NewView: { view: { number, members: [server], complete: [server] } },
      }[tag]
      return next(state, send("client", { _tag: tag, ...fields }))
    },
  )
  return process({ initial: {}, inputs: { respond }, receive: { Request: () => ignore } })
}

/** The definition for a client, which is built from its servers and its operations. `options` is for the scope. */
export const requestsAreAsked = (
  options: string,
  clientOf: (servers: ReadonlyArray<string>, operations: ReadonlyArray<Schema.Json>) => AnyProcess,
): ProofDefinition =>
(any) => {
  const servers = any.names("s", "servers")
  any.fixed("options", options)
  // `||` and `??` both replace null.
  const operations = [null, ...any.names("o", "operations")]
  const client = clientOf(servers, operations)
  const server = anyServer(client, servers, range(0, any.integer("largestNumber", 1)))
  const language = any.system({
    processes: [named("client", client), ...servers.map((name) => named(name, server))],
    ghosts: { operationIsGiven: hasHeld(["client"], operationIsGiven) },
  })
  return {
    operationIsGiven: ruleClaim(
      language,
      ["client"],
      "operationIsGiven",
      "A client stores and requests only the operation that it was last asked to run.",
    ),
  }
}
