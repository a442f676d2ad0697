/**
 * The replica of Multi-Paxos. It stores the log of chosen entries, and applies it to the object in order, without gaps.
 *
 * @module
 */
import { tryApply } from "../../history/failed-operation.ts"
import type { SequentialObject } from "../../history/sequential-object.ts"
import type { MachineRole } from "../../system/composition/role.ts"
import type { MachineCommand } from "../../system/process/machine.ts"
import { ignore } from "../../system/process/process.ts"
import type { ChosenEntry, LogEntry } from "./message.ts"
import { type Applied, type Commands, server, type State, type Step } from "./state.ts"

const { next, send } = server

/**
 * Applies a log entry to the object. A request that has already been answered is not applied again.
 *
 * @category Multi-Paxos
 * @example
 * ```ts
 * import { applyEntry } from "touchstone/consensus"
 * import { register } from "touchstone"
 *
 * const write = { _tag: "Operation", client: "c1", sequence: 1, operation: { _tag: "Write", value: 7 } } as const
 * const once = applyEntry(register(0), { object: 0, answers: {} }, write)
 * once.object // => 7
 * applyEntry(register(0), once, write) === once // => true
 * ```
 */
export const applyEntry = (
  replicated: SequentialObject<any, any, any>,
  applied: Applied,
  entry: LogEntry,
): Applied => {
  if (entry._tag === "Noop" || (applied.answers[entry.client]?.sequence ?? 0) >= entry.sequence) return applied
  const { client, operation, sequence } = entry
  const [object, result] = tryApply(replicated, applied.object, operation)
  return { object, answers: { ...applied.answers, [client]: { sequence, result } } }
}

/** Whether the server knows the chosen entry of a slot. */
export const isKnown = ({ ahead, log }: State, slot: number): boolean =>
  slot < log.length || ahead.some((choice) => choice.slot === slot)

/** The response to a client's request, if that request is the client's most recently answered one. */
export const responseFor = (
  { answers }: Applied,
  { client, sequence }: { readonly client: string; readonly sequence: number },
): Commands => {
  const last = answers[client]
  return last?.sequence === sequence ? [send(client, { _tag: "Response", ...last })] : []
}

/** The initial object, before any entry is applied. */
export const nothingApplied = ({ initial }: SequentialObject<any, any, any>): Applied => ({
  object: initial,
  answers: {},
})

/**
 * Records newly chosen entries, and applies those that follow the log without a gap. A leader also responds to them.
 */
export const learn = (
  object: SequentialObject<any, any, any>,
  state: State,
  choices: ReadonlyArray<ChosenEntry>,
): Step => {
  const ahead = [...state.ahead, ...choices].toSorted((one, other) => one.slot - other.slot)
  const log = [...state.log]
  const responses: Array<MachineCommand<typeof server>> = []
  let { applied, role } = state
  for (; ahead[0]?.slot === log.length; ahead.shift()) {
    const [{ entry }] = ahead as [ChosenEntry]
    log.push(entry)
    applied = applyEntry(object, applied, entry)
    if (role._tag === "Leader" && entry._tag === "Operation") responses.push(...responseFor(applied, entry))
  }
  if (role._tag === "Leader") {
    const isOpen = ({ slot }: ChosenEntry) => !choices.some((choice) => choice.slot === slot)
    role = { ...role, proposals: role.proposals.filter(isOpen) }
  }
  return next({ ...state, log, ahead, applied, role }, responses)
}

/** The replica role of a server. */
export const replica = (object: SequentialObject<any, any, any>): MachineRole<typeof server> => ({
  receive: {
    /**
     * If the slot is new, add it to `ahead`. Move the entries that follow `log` without a gap into it, and apply each
     * operation whose `sequence` is above its client's last. A leader also drops its proposal for the slot, and sends a
     * `Response` for each moved entry that is then its client's last.
     */
    Chosen: (state, { entry, slot }) => isKnown(state, slot) ? ignore : learn(object, state, [{ slot, entry }]),
  },
  /** Rebuild `applied` by replaying `log`. The start rule also runs again. */
  restart: (state) =>
    next({
      ...state,
      applied: state.log.reduce((before, entry) => applyEntry(object, before, entry), nothingApplied(object)),
    }),
})
