/**
 * Tiny random systems that are full of echoes and signals, and of messages that nearly are one. A hub `p` sends the
 * requests `A` and `B`. The replies are `C` and `D`.
 *
 * @module
 */
import { Schema } from "effect"
import { DecoupledSearch } from "../../../../../model-check/engine/explore/decoupled-search.ts"
import { type AnyModel, defer, ignore, machine, named, system, unordered } from "../../../../../src/index.ts"
import type { Pick } from "../dead-messages/random-protocol.ts"

type Tag = "A" | "B" | "C" | "D"

/** The local state of each process. `got` lists the replies that it has accepted. */
export type Local = { readonly phase: number; readonly got: string; readonly flag: boolean }

/** The initial state of each process. */
export const initial: Local = { phase: 0, got: "", flag: false }

/** The constructors of these processes. */
const { input, next, process, send } = machine({
  durable: { phase: Schema.Int, got: Schema.String },
  volatile: { flag: Schema.Boolean },
  messages: Schema.TaggedUnion({ A: {}, B: {}, C: {}, D: {} }),
})
export { input, next, process }

/** Sends one message for each letter. */
export const sending = (to: string, tags: string) => Array.from(tags, (tag) => send(to, { _tag: tag as Tag }))

/** The report of a decoupled search alone. It throws if the search falls back. */
export const decoupled = (model: AnyModel, options: { symmetry?: boolean; maxStates?: number } = {}, slice = 100) => {
  const search = new DecoupledSearch(model, { ...options, omitsLosses: true })
  while (!search.run(slice));
  return search.report()
}

const ON_REQUEST = ["echo", "echo", "echo", "echo", "answer", "ignore", "echo unless flagged"]
const ON_REPLY = ["once", "once", "once", "count", "count", "sender", "advance", "tell", "flag", "ignore", "defer"]

const handlerOf = (
  pick: Pick,
  tag: string,
  kinds: ReadonlyArray<string>,
  peers: ReadonlyArray<string>,
  top: number,
) => {
  const row = () => ({
    kind: pick(...kinds),
    replies: pick("C", "C", "D", pick("C", "CC", "CD", tag === "A" ? "B" : "D")),
    told: pick("A", "B", "C", "D"),
  })
  const usual = row()
  const rows = [0, 1, 2].map(() => pick(usual, usual, row()))
  // The context is not destructured, since a message is no signal if its handler reads the sender.
  return (s: Local, _: unknown, context: any) => {
    const { kind, replies, told } = rows[s.phase]
    const advance = (receivers: ReadonlyArray<string>, tags = "") =>
      s.phase === top ? ignore : next({ ...s, phase: s.phase + 1 }, receivers.flatMap((to) => sending(to, tags)))
    switch (kind) {
      case "echo":
        return next(s, sending(context.from, replies))
      case "echo unless flagged":
        return s.flag ? ignore : next(s, sending(context.from, replies))
      case "answer":
        return advance([context.from], replies)
      case "advance":
        return advance([])
      case "tell":
        return advance(peers, told)
      case "once":
        return s.got === "" ? next({ ...s, got: tag }) : ignore
      case "sender":
        return s.got === "" ? next({ ...s, got: context.from }) : ignore
      case "count":
        return /^[CD]{0,2}$/.test(s.got) ? next({ ...s, got: tag === "C" ? tag + s.got : s.got + tag }) : ignore
      case "flag":
        return s.flag ? ignore : next({ ...s, flag: true })
      default:
        return kind === "defer" ? defer : ignore
    }
  }
}

const processOf = (pick: Pick, peers: ReadonlyArray<string>, first: string) => {
  const top = pick(1, 1, 2)
  const [A, B] = ["A", "B"].map((tag) => handlerOf(pick, tag, ON_REQUEST, peers, top))
  const [C, D] = ["C", "D"].map((tag) => handlerOf(pick, tag, ON_REPLY, peers, top))
  return process({
    initial,
    start: (s) => next(s, peers.flatMap((peer) => sending(peer, first))),
    receive: { A, B, C, D },
    inputs: { go: input(handlerOf(pick, "", ["advance", "tell", "ignore"], peers, top)) },
  })
}

/** A random system. If it has twins, `q` and `r` are symmetric. */
export const replyingSystem = (pick: Pick) => {
  const others = pick(["q"], ["q", "r"], ["q", "r"])
  const hasTwins = others.length > 1 && pick(false, true)
  const spoke = () => processOf(pick, ["p"], pick("", "", "", "C"))
  const twin = spoke()
  const compiled: any = system({
    name: "replying",
    processes: [
      named("p", processOf(pick, others, pick("A", "A", "AB", "AA"))),
      ...others.map((name) => named(name, hasTwins ? twin : spoke())),
    ],
    symmetric: hasTwins ? [others] : [],
    network: unordered(
      pick({}, {}, { duplication: pick(1, "unbounded") }, pick({ loss: 1 }, { partitions: 1 }, { ignored: "kept" })),
    ),
    faults: pick({}, {}, { crashRecovery: 1 }, pick({ crashRecovery: { total: 2, of: ["p"] } }, { crashStop: 1 })),
  })
  return { compiled, hasTwins, others }
}
