/**
 * Checks the mark on a real connection to PostgreSQL. All of this runs outside the simulation.
 *
 * @module
 */
import { ProtocolError } from "../base/protocol-error.ts"
import { isLogin } from "../control/refused-queries.ts"
import { type Pool, type QueryResult, rowsOf } from "../postgres/driver.ts"
import { isHarmless } from "../postgres/harmless.ts"
import { identityOf, requireMark, requireMarkOfTarget } from "../postgres/mark.ts"
import { statementsOf, syntaxAt } from "../postgres/sql.ts"
import type { Extract, Guard, HeldConnection, Listener } from "./held-connection.ts"
import { encode, errorOf, Fields, Framer, type Message, message } from "./postgres-messages.ts"
import { resultsOf } from "./postgres-wire.ts"

type Client = Pick<Pool, "query">

/** The messages up to a simple query or a `Sync`. A query of the simulation can only come between two requests. */
interface Request {
  readonly messages: Array<Message>
  /** The SQL that it sends. */
  readonly texts: Array<string>
  /** The named statements of earlier requests that it runs. An unnamed one was checked when it was parsed. */
  readonly names: Array<string>
}

const attempt = <A>(parse: () => A): A | undefined => {
  try {
    return parse()
  } catch (error) {
    if (error instanceof ProtocolError) return undefined
    throw error
  }
}

/** Reads every field, since a message of another protocol may happen to start with the same type and length. */
const requestsIn = (bytes: Buffer): ReadonlyArray<Request> => {
  const [framer, parsed, requests] = [new Framer(), new Set([""]), new Array<Request>()]
  let request: Request | undefined
  for (const one of framer.split(bytes)) {
    if (request === undefined) requests.push(request = { messages: [], texts: [], names: [] })
    request.messages.push(one)
    const fields = new Fields(one.body)
    const { int16, int32, list, string, value } = fields
    if (one.type === "Q") request.texts.push(string())
    else if (one.type === "P") {
      parsed.add(string())
      request.texts.push(string())
      list(int32)
    } else if (one.type === "B") {
      const [, name] = [string(), string(), list(int16), list(value), list(int16)]
      if (!parsed.has(name)) request.names.push(name)
    }
    if (/[QPB]/.test(one.type) && fields.rest.length > 0) throw new ProtocolError()
    if (/[QS]/.test(one.type)) request = undefined
  }
  if (framer.rest.length > 0) throw new ProtocolError()
  return requests
}

/** Whether a write is known to be for PostgreSQL, and to change no data. */
export const sparesPostgres = (bytes: Buffer): boolean =>
  isLogin(bytes) || (attempt(() => requestsIn(bytes))
    ?.every(({ names, texts }) => names.length === 0 && texts.flatMap(statementsOf).every(isHarmless)) ?? false)

/** The replies to these show where that of the next query starts. They succeed even in an aborted transaction. */
const EMPTY_QUERIES = [message("Q", ""), message("Q", "")]

const EMPTY_REPLY = encode([message("I")])

const responseIn: Extract<ReadonlyArray<Message>> = (received) => {
  for (let at = -1; (at = received.indexOf(EMPTY_REPLY, at + 1)) >= 0;) {
    const framer = new Framer()
    const messages = attempt(() => framer.split(received.subarray(at))) ?? []
    const end = /^IA*ZA*IA*Z[^IZ]+Z/.exec(messages.map(({ type }) => type).join(""))?.[0].length
    if (end === undefined) continue
    const others = messages.filter(({ type }, index) => type === "A" || index >= end)
    const reply = messages.slice(0, end)
    return { reply, others: Buffer.concat([received.subarray(0, at), encode(others), framer.rest]) }
  }
  return undefined
}

const clientOn = (connection: HeldConnection): Client => ({
  query: async ({ text = "" }): Promise<QueryResult> => {
    const response = await connection.ask(encode([...EMPTY_QUERIES, message("Q", text)]), responseIn)
    const error = response.find(({ type }) => type === "E")
    if (error !== undefined) throw errorOf(error)
    return resultsOf(response)[0]
  },
})

/** Behind a pooler, a statement has another name. */
const textsOf = async (client: Client, names: ReadonlyArray<string>): Promise<ReadonlyArray<string | undefined>> => {
  if (names.length === 0) return []
  const known = await rowsOf<{ name: string; statement: string }>(client, "table pg_catalog.pg_prepared_statements")
  return names.map((name) => known.find((row) => row.name === name)?.statement)
}

/** A syntax error that quotes the reason. The server then fails the request in its turn, and any transaction with it. */
const failing = ({ messages }: Request, reason: string): ReadonlyArray<Message> => {
  const text = `$refused$${reason}$refused$`
  if (messages.at(-1)!.type === "Q") return [message("Q", text)]
  return [message("P", "", text, Buffer.alloc(2)), ...messages.filter(({ type }) => type === "H" || type === "S")]
}

/** Holds back each request that may write, until it has seen the mark. */
export class PostgresGuard implements Guard {
  #isMarked = false

  review(bytes: Buffer): ReturnType<Guard["review"]> {
    const requests = attempt(() => requestsIn(bytes)) ?? []
    if (!requests.some((request) => this.#needsCheck(request))) return undefined
    return async (connection, listener) => {
      for (const request of requests) {
        const sent = await this.#check(request, clientOn(connection), listener)
          .then(() => request.messages, (error) => failing(request, listener.refuses(error)))
        connection.queue(encode(sent))
      }
    }
  }

  #needsCheck({ names, texts }: Request): boolean {
    return this.#isMarked ? texts.some((text) => /database/i.test(text)) : names.length + texts.length > 0
  }

  async #check({ names, texts }: Request, client: Client, listener: Listener): Promise<void> {
    const statements = texts.flatMap(statementsOf)
    // Within a transaction, the check would take its snapshot early, or fail after an error.
    const opensTransaction = statements.some((tokens) => /^(?:begin|start)$/.test(syntaxAt(tokens, 0)))
    if (!this.#isMarked && (opensTransaction || names.length > 0 || !statements.every(isHarmless))) {
      try {
        await requireMark(client)
        listener.uses(await identityOf(client))
        this.#isMarked = true
      } catch (error) {
        const prepared = await textsOf(client, names)
        statements.push(...prepared.flatMap((text) => statementsOf(text ?? "")))
        if (prepared.includes(undefined) || !statements.every(isHarmless)) throw error
      }
    }
    for (const tokens of statements) await requireMarkOfTarget(client, tokens)
  }
}
