/**
 * Experiments: clients of a real system, each in a process of its own, and what becomes of them.
 *
 * @module
 */
import { Effect } from "effect"
import { existsSync, mkdtempSync, rmSync } from "node:fs"
import { tmpdir } from "node:os"
import { dirname, join, resolve } from "node:path"
import { fileURLToPath, pathToFileURL } from "node:url"
import { withKnownKeys } from "../../../src/model/definition.ts"
import { InvalidDefinition } from "../../../src/model/errors.ts"
import { show } from "../../../src/model/show.ts"
import { placeOf } from "../../../src/model/user-code.ts"
import { isJudgedObject, type JudgedObject } from "../../oracle/histories/consistency.ts"
import { vocabularyOf } from "../vocabulary.ts"
import { ClientFailed, type ClientProcess, ClientRefused, startClient } from "./client-start.ts"
import type { Address, ClientSettings } from "./client.ts"
import { type ClientLink, faultInjection } from "./fault-injection.ts"
import { isOnTheWay, planOf } from "./fault-plan.ts"
import type { InjectedFault } from "./fault.ts"
import { openLink } from "./link.ts"
import { eventsIn } from "./read-history.ts"
import { type Run, runOf } from "./run.ts"
import { checkServer, type Server } from "./server.ts"

/** The clients of an experiment. */
export interface Clients {
  /**
   * The file that exports a turn as its default, see {@link Client}. A path is relative to the file that calls {@link experiment}, or, if there is no such file, to
   * the working directory.
   */
  readonly file: string | URL
  /** How many there are, each in a process of its own; 3 unless given. */
  readonly count?: number
  /** How many turns each takes; 20 unless given. */
  readonly turns?: number
}

/** What is tried. */
export interface ExperimentOptions<Operation = any, Result = any> {
  /** The object that the system claims to be, such as `mutex()`. */
  readonly object: JudgedObject<Operation, Result>
  readonly clients: Clients
  /** The servers that the clients use, by the names that they know them by. The test has started them. */
  readonly servers?: { readonly [name: string]: Server }
  /** Chooses the random numbers of the clients, and when faults happen; 0 unless given. */
  readonly seed?: number
  /** What goes wrong, such as `kill(redis)`. */
  readonly faults?: ReadonlyArray<InjectedFault>
  /** For how many milliseconds a client waits for an answer; 5000 unless given. Then it is killed, and its operation is `unanswered`. */
  readonly answersWithin?: number
  /** How many seconds the clients may take in all; 600 unless given. An experiment that takes longer fails. */
  readonly maxSeconds?: number
  /** Ends the experiment before its time. */
  readonly signal?: AbortSignal
}

const OPTIONS = ["object", "clients", "servers", "seed", "faults", "answersWithin", "maxSeconds", "signal"] as const

/** @throws InvalidDefinition */
const whole = (what: string, number: number, least: number): number => {
  if (Number.isSafeInteger(number) && number >= least) return number
  throw new InvalidDefinition({ reason: `${what} is ${show(number)}; give a whole number from ${least} on` })
}

/**
 * Windows has neither `ps`, by which an experiment finds the processes that it may touch, nor SIGSTOP.
 *
 * @throws InvalidDefinition
 */
const refuseOnWindows = ({ faults = [], servers = {} }: ExperimentOptions): void => {
  if (process.platform !== "win32" || (faults.length === 0 && Object.keys(servers).length === 0)) return
  const reason =
    "an experiment with servers or faults needs ps and SIGSTOP, which Windows lacks; run it on Linux, macOS or WSL"
  throw new InvalidDefinition({ reason })
}

/**
 * The file of a client.
 *
 * @param caller - the file that asks for it, if that is known.
 */
const clientFile = (file: string | URL, caller: string | undefined): Effect.Effect<string, ClientRefused> => {
  const folders = [...caller === undefined ? [] : [dirname(caller)], process.cwd()]
  const isPath = typeof file === "string" && !file.startsWith("file:")
  const places = isPath ? folders.map((folder) => resolve(folder, file)) : [fileURLToPath(file)]
  const found = places.find((place) => existsSync(place))
  return found === undefined
    ? Effect.fail(
      new ClientRefused({ file: String(file), reason: `there is no ${[...new Set(places)].join(", and no ")}` }),
    )
    : Effect.succeed(pathToFileURL(found).href)
}

/**
 * Where a client reaches the servers. A link is only where something happens to it: it takes time, too.
 *
 * @returns the addresses, by the names of the servers, and the links that are among them.
 */
const connected = Effect.fnUntraced(function*(
  client: number,
  servers: { readonly [name: string]: Server },
  faults: ReadonlyArray<InjectedFault>,
) {
  const links: Array<ClientLink> = []
  const addresses: { [name: string]: Address } = {}
  for (const [name, server] of Object.entries(servers)) {
    const isLinked = faults.some((fault) => fault.server === server && isOnTheWay(fault))
    const opened = isLinked ? yield* openLink(server.port) : undefined
    if (opened !== undefined) links.push({ client, server, link: opened.link })
    addresses[name] = { host: "127.0.0.1", port: opened?.port ?? server.port }
  }
  return { addresses, links }
})

const conducted = Effect.fnUntraced(function*<Operation, Result>(
  options: ExperimentOptions<Operation, Result>,
  caller: string | undefined,
) {
  const { answersWithin = 5_000, clients, faults = [], maxSeconds = 600, object, seed = 0, servers = {} } = options
  const { count = 3, file, turns = 20 } = clients
  const { owned, plainAnswers, steps } = vocabularyOf(object)
  const plan = planOf(faults, seed, { clients: count, turns, steps, servers: Object.values(servers) })
  const url = yield* clientFile(file, caller)
  const concerned = new Set([...Object.values(servers), ...faults.flatMap(({ server }) => server ?? [])])
  yield* Effect.forEach(concerned, checkServer)
  const folder = yield* Effect.acquireRelease(
    Effect.sync(() => mkdtempSync(join(tmpdir(), "touchstone-experiment-"))),
    (folder) => Effect.sync(() => rmSync(folder, { recursive: true, force: true })),
  )
  const history = join(folder, "history.jsonl")
  const numbers = Array.from({ length: count }, (_, client) => client)
  const connections = yield* Effect.forEach(numbers, (client) => connected(client, servers, faults))
  const injection = yield* faultInjection(faults, connections.flatMap(({ links }) => links))

  const processes: Array<ClientProcess> = []
  for (const client of numbers) {
    const settings: ClientSettings = {
      hasWords: steps.length > 0,
      owned,
      plainAnswers,
      answersWithin,
      client,
      due: plan.flatMap((fault) => fault.due !== undefined && (fault.client ?? client) === client ? [fault.due] : []),
      file: url,
      history,
      seed,
      servers: connections[client]?.addresses ?? {},
      turns,
    }
    processes.push(yield* startClient(settings, (fault) => injection.happen(fault, processes[client])))
  }
  const together = { concurrency: "unbounded" } as const
  yield* Effect.forEach(processes, ({ ready }) => ready, together)
  for (const [number, { due }] of plan.entries()) if (due === undefined) injection.happen(number)
  const reason =
    `it has not ended within ${maxSeconds} s; is there a loop without end? If it needs longer, say maxSeconds`
  const late = (client: number) => Effect.fail(new ClientFailed({ client, turn: undefined, reason }))
  const runs = processes.map(({ run }, client) =>
    Effect.timeoutOrElse(run, { duration: 1_000 * maxSeconds, orElse: () => late(client) })
  )
  const givenUp = yield* Effect.all(runs, together).pipe(
    Effect.raceFirst(Effect.andThen(injection.failed, Effect.never)),
  )
  const unanswered = givenUp.filter((operation) => operation !== undefined).length
  return runOf<Operation, Result>(object, eventsIn(history).events, unanswered, plan, injection.happened)
})

/**
 * Lets clients use a system, each in a process of its own, and records what they do. What the experiment has started is gone when it is over, however it ends.
 *
 * @returns a promise of what was recorded, rejected with a {@link ClientRefused}, {@link ClientFailed}, {@link ServerRefused} or InvalidDefinition.
 *
 * @example
 * ```ts
 * import { register } from "touchstone"
 * import { experiment } from "touchstone/experiment"
 * import { mkdtempSync, writeFileSync } from "node:fs"
 * import { tmpdir } from "node:os"
 * import { join } from "node:path"
 *
 * const file = join(mkdtempSync(join(tmpdir(), "client-")), "client.mjs")
 * writeFileSync(file, `export default ({ call }) => call({ _tag: "Read" }, () => ({ _tag: "ReadOk", value: 0 }))`)
 *
 * const run = await experiment({ object: register(0), clients: { file, count: 2, turns: 3 } })
 * run.operations.length // => 6
 * ```
 */
export const experiment = async <Operation, Result>(
  options: ExperimentOptions<Operation, Result>,
): Promise<Run<Operation, Result>> => {
  // It ends with the line and the column.
  const caller = placeOf(new Error())?.replace(/:\d+:\d+$/, "")
  const { answersWithin = 1, clients, maxSeconds = 1, object, seed = 0, signal } = withKnownKeys(
    "an experiment",
    options,
    OPTIONS,
  )
  const { count = 1, turns = 1 } = withKnownKeys("the clients of an experiment", clients, ["file", "count", "turns"])
  if (!isJudgedObject(object)) {
    throw new InvalidDefinition({ reason: "what does the system claim to be? Give an object, such as mutex()" })
  }
  whole("the number of clients", count, 1)
  whole("the number of turns", turns, 1)
  whole("answersWithin", answersWithin, 1)
  whole("maxSeconds", maxSeconds, 1)
  whole("the seed", seed, Number.MIN_SAFE_INTEGER)
  refuseOnWindows(options)
  return Effect.runPromise(Effect.scoped(conducted(options, caller)), signal && { signal })
}
