/**
 * Raft over one-way messages, after figure 2 of the paper. Reads go through the log.
 *
 * @module
 */
import crypto from "node:crypto"
import { checkReplicatedStore, type KitOptions } from "../../../../model-check/conformance/index.ts"
import type { NodeContext } from "../../../../model-check/simulation/index.ts"
import { type Family, family } from "./family.ts"

type Entry = { readonly term: number; readonly key?: string; readonly value?: string }
type Body =
  | { type: "RequestVote"; length: number; lastTerm: number }
  | { type: "Vote"; isGranted: boolean }
  | { type: "Append"; after: number; afterTerm: number; entries: Array<Entry>; commit: number }
  | { type: "Appended"; match: number | undefined }
type Message = Body & { readonly term: number; readonly from: number }

const BUGS = {
  "forgets whom it voted for": "linearizability",
  "forgets its term": "linearizability",
  "sends its vote before it stores it": "linearizability",
  "acknowledges entries before it stores them": "linearizability",
  "votes twice in a term": "linearizability",
  "votes for the longer log": "linearizability",
  "compares only the last terms": "linearizability",
  "counts a vote of an earlier term": "linearizability",
  "commits an entry of an earlier term": "linearizability",
  "obeys a deposed leader": "linearizability",
  "skips the check of the previous term": "linearizability",
  "truncates on every append": "linearizability",
  "responds by index alone": "linearizability",
  "commits beyond the appended entries": "linearizability",
  "reads locally": "linearizability",
}

/**
 * These need a server that leads twice, and is overwritten in between. With three servers they need still more terms,
 * since an entry that one follower has acknowledged is at a majority.
 */
const BUGS_OF_FIVE = { "counts an acknowledgement of an earlier term": "linearizability" }
const KNOWN_MISSES = { "keeps its match indices": "linearizability" }

type Bug = keyof typeof BUGS | keyof typeof BUGS_OF_FIVE | keyof typeof KNOWN_MISSES

const BATCH = 2

export class Server {
  readonly #context: NodeContext<Server>
  readonly #bug: Bug | undefined
  readonly #waiting = new Map<number, { readonly entry: Entry; readonly done: PromiseWithResolvers<void> }>()
  readonly #log: Array<Entry>
  #term: number
  #vote: number | undefined
  #role: "follower" | "candidate" | "leader" = "follower"
  #votes = new Set<number>()
  #next: Array<number> = []
  #match: Array<number> = []
  #commit = 0
  #timer: NodeJS.Timeout | undefined

  constructor(context: NodeContext<Server>, bug?: Bug) {
    const { log = [], term = 0, vote } = context.disk.get("state") ?? {}
    this.#context = context
    this.#bug = bug
    this.#log = log
    this.#term = bug === "forgets its term" ? this.#termAt(log.length) : term
    this.#vote = bug === "forgets whom it voted for" ? undefined : vote
    this.#resetTimer()
  }

  async write(key: string, value: string): Promise<void> {
    await this.#submit({ term: this.#term, key, value })
  }

  async read(key: string): Promise<string | undefined> {
    const isLocal = this.#bug === "reads locally" && this.#role === "leader" &&
      this.#termAt(this.#commit) === this.#term
    const length = isLocal ? this.#commit : await this.#submit({ term: this.#term })
    return this.#log.slice(0, length).findLast((entry) => entry.key === key)?.value
  }

  receive(message: Message): void {
    const { from, term } = message
    if (term > this.#term) {
      if (this.#role === "leader") this.#resetTimer()
      this.#role = "follower"
      this.#term = term
      this.#vote = undefined
      this.#persist()
    }
    const isCurrent = term === this.#term
    if (message.type === "RequestVote") this.#considerVote(message)
    else if (message.type === "Append") this.#append(message)
    else if (message.type === "Vote") {
      const counts = message.isGranted && (isCurrent || this.#bug === "counts a vote of an earlier term")
      if (counts && this.#role === "candidate" && this.#isMajority(this.#votes.add(from).size)) this.#lead()
    } else if (this.#role === "leader" && (isCurrent || this.#bug === "counts an acknowledgement of an earlier term")) {
      this.#acknowledged(from, message.match)
    }
  }

  #campaign(): void {
    this.#role = "candidate"
    this.#term++
    this.#vote = this.#context.id
    this.#votes = new Set([this.#vote])
    this.#persist()
    this.#resetTimer()
    const { length } = this.#log
    for (const to of this.#others) this.#send(to, { type: "RequestVote", length, lastTerm: this.#termAt(length) })
  }

  #considerVote({ from, lastTerm, length, term }: Message & { type: "RequestVote" }): void {
    const byTerm = this.#bug === "votes for the longer log" ? 0 : lastTerm - this.#termAt(this.#log.length)
    const byLength = this.#bug === "compares only the last terms" ? 0 : length - this.#log.length
    const isFree = (this.#vote ?? from) === from || this.#bug === "votes twice in a term"
    if (term < this.#term || !isFree || (byTerm || byLength) < 0) {
      return this.#send(from, { type: "Vote", isGranted: false })
    }
    this.#vote = from
    this.#resetTimer()
    if (this.#bug !== "sends its vote before it stores it") this.#persist()
    this.#send(from, { type: "Vote", isGranted: true })
    if (this.#bug === "sends its vote before it stores it") this.#persist()
  }

  #lead(): void {
    this.#role = "leader"
    this.#next = this.#context.peers.map(() => this.#log.length)
    if (this.#bug !== "keeps its match indices") this.#match = []
    this.#heartbeat()
  }

  #heartbeat(): void {
    clearTimeout(this.#timer)
    this.#timer = setTimeout(() => this.#heartbeat(), 50)
    for (const to of this.#others) this.#replicate(to)
  }

  #replicate(to: number): void {
    const after = this.#next[to]
    const entries = this.#log.slice(after, after + BATCH)
    this.#send(to, { type: "Append", after, afterTerm: this.#termAt(after), entries, commit: this.#commit })
  }

  #append({ after, afterTerm, commit, entries, from, term }: Message & { type: "Append" }): void {
    const log = this.#log
    const isObeyed = term === this.#term || this.#bug === "obeys a deposed leader"
    if (isObeyed) {
      this.#role = "follower"
      this.#resetTimer()
    }
    const matches = this.#termAt(after) === afterTerm || this.#bug === "skips the check of the previous term"
    if (!isObeyed || after > log.length || !matches) return this.#send(from, { type: "Appended", match: undefined })
    const isChanged = entries.some((entry, index) => log[after + index]?.term !== entry.term) ||
      (this.#bug === "truncates on every append" && log.length > after + entries.length)
    const isLate = this.#bug === "acknowledges entries before it stores them"
    if (isChanged) log.splice(after, Infinity, ...entries)
    if (isChanged && !isLate) this.#persist()
    const match = after + entries.length
    this.#send(from, { type: "Appended", match })
    if (isChanged && isLate) this.#persist()
    this.#commitTo(Math.min(commit, this.#bug === "commits beyond the appended entries" ? log.length : match))
  }

  #acknowledged(from: number, match: number | undefined): void {
    if (match === undefined) this.#next[from] = Math.max(0, this.#next[from] - BATCH)
    else this.#next[from] = this.#match[from] = Math.max(this.#match[from] ?? 0, match)
    for (let length = this.#log.length; length > this.#commit; length--) {
      const mayCount = this.#termAt(length) === this.#term || this.#bug === "commits an entry of an earlier term"
      if (mayCount && this.#isMajority(1 + this.#match.filter((stored) => stored >= length).length)) {
        this.#commitTo(length)
      }
    }
    if (this.#next[from] < this.#log.length) this.#replicate(from)
  }

  #commitTo(length: number): void {
    while (this.#commit < length) {
      const { done, entry } = this.#waiting.get(++this.#commit) ?? {}
      if (entry?.term === this.#termAt(this.#commit) || this.#bug === "responds by index alone") done?.resolve()
      else done?.reject(new Error("deposed"))
    }
  }

  async #submit(entry: Entry): Promise<number> {
    if (this.#role !== "leader") throw new Error("not the leader")
    const length = this.#log.push(entry)
    const done = Promise.withResolvers<void>()
    this.#waiting.set(length, { entry, done })
    this.#persist()
    this.#heartbeat()
    await done.promise
    return length
  }

  get #others(): Array<number> {
    return [...this.#context.peers.keys()].toSpliced(this.#context.id, 1)
  }

  #isMajority(count: number): boolean {
    return count > this.#context.peers.length / 2
  }

  #termAt(length: number): number {
    return this.#log[length - 1]?.term ?? 0
  }

  #resetTimer(): void {
    clearTimeout(this.#timer)
    this.#timer = setTimeout(() => this.#campaign(), crypto.randomInt(150, 300))
  }

  #persist(): void {
    this.#context.disk.set("state", { term: this.#term, vote: this.#vote, log: this.#log })
  }

  #send(to: number, body: Body): void {
    this.#context.peers[to].receive({ ...body, term: this.#term, from: this.#context.id }).catch(() => {})
  }
}

const checkOf = (nodes: number) => (bug: Bug | undefined, options?: KitOptions) =>
  checkReplicatedStore<Server>({ nodes, node: (context) => new Server(context, bug) }, options)

export const rafts: ReadonlyArray<Family> = [
  family("Raft over one-way messages", BUGS, checkOf(3)),
  family("Raft of five", BUGS_OF_FIVE, checkOf(5)),
]

/** The default effort misses these bugs. */
export const missedRafts: Family = family("Raft of five", KNOWN_MISSES, checkOf(5))
