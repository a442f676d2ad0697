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
import { named, type Processes } from "../src/system/blueprint.ts"
import type { GhostStep } from "../src/system/process/ghost.ts"
import { ignore } from "../src/system/process/process.ts"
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

/** Stands for any server: at any time, it sends any response that a client handles, with any of the `numbers`. */
const anyServer = (clients: Processes, servers: ReadonlyArray<string>, numbers: ReadonlyArray<number>) => {
  const { input, next, process, send } = machine({ durable: {}, messages: clients[0].process.messages })
  const respond = (client: Processes[number]) =>
    input(
      { tag: Object.keys(client.process.receive), number: numbers, server: servers },
      (state, { number, server, tag }) => {
        const fields = {
          Response: { sequence: number, result: null },
          SessionExpired: { upTo: number },
          NotLeader: { sequence: number, leader: server },
          NewView: { view: { number, members: [server], complete: [server] } },
        }[tag]
        return next(state, send(client.name, { _tag: tag, ...fields }))
      },
    )
  const inputs = Object.fromEntries(clients.map((client) => [`respond to ${client.name}`, respond(client)]))
  return process({ initial: {}, inputs, receive: { Request: () => ignore } })
}

/** The definition for one client of each kind, given the servers and operations. `options` is for the scope. */
export const requestsAreAsked =
  (
    options: string,
    clientsOf: (servers: ReadonlyArray<string>, operations: ReadonlyArray<Schema.Json>) => Processes,
  ): ProofDefinition =>
  (any) => {
    const servers = any.names("s", "servers")
    any.fixed("options", options)
    // Only null exposes a `??`, and only another falsy value exposes `|| null`.
    const clients = clientsOf(servers, [null, 0, ...any.names("o", "operations")])
    const watched = clients.map(({ name }) => name)
    const server = anyServer(clients, servers, range(0, any.integer("largestNumber", 1)))
    const language = any.system({
      processes: [...clients, ...servers.map((name) => named(name, server))],
      ghosts: { operationIsGiven: hasHeld(watched, operationIsGiven) },
    })
    return {
      operationIsGiven: ruleClaim(
        language,
        watched,
        "operationIsGiven",
        "A client stores and requests only the operation that it was last asked to run.",
      ),
    }
  }
