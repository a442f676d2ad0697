/**
 * The columns of the endurance test: what happens to a deployment while it is under load.
 *
 * @module
 */
import type { Protocol, Trial } from "./trial.ts"

/** The number of keys that the clients of a store overwrite. */
export const KEYS = 20

type Scenario = (trial: Trial) => void

const restart = (trial: Trial, name: string): void => {
  trial.crash(name)
  trial.start(name)
}

/** A late request must cost no more than an early one. */
const steadyLoad: Scenario = (trial) => {
  const costs = () => {
    const { sent, written } = trial.bytes
    trial.serves("availability", 2_000, 0.8)
    return { sent: trial.bytes.sent - sent, written: trial.bytes.written - written }
  }
  const early = costs()
  trial.run(14_000)
  const late = costs()
  for (const kind of ["sent", "written"] as const) {
    trial.expect("bytes", late[kind] <= 2 * early[kind], `${early[kind]} bytes ${kind} at first, ${late[kind]} later`)
  }
}

const singleLosses = ({ roles, shareAfterLoss }: Protocol): Scenario => (trial) => {
  const kindOf = (frame: string): string => JSON.parse(frame).message?._tag ?? "acknowledgement"
  const leadership = () =>
    trial.names.map((name) => trial.state(name) ?? {})
      .map(({ currentTerm, promised, view }) => view?.number ?? view ?? currentTerm ?? promised).join()
  const kinds = new Set<string>()
  trial.onSend = (_from, _to, frame) => kinds.add(kindOf(frame))
  trial.run(500)
  trial.onSend = () => {}
  const before = leadership()
  for (const kind of [...kinds]) {
    trial.drops = (from, to, frame) =>
      kinds.has(kind) && roles.includes(from) && roles.includes(to) && kindOf(frame) === kind && kinds.delete(kind)
    trial.serves("availability", 2_000, shareAfterLoss)
  }
  trial.expect("stability", leadership() === before, "the view has changed")
}

const slowCatchUp = (name: string): Scenario => (trial) => {
  const { valueBytes } = trial
  trial.drops = (from, to) => from === name || to === name
  trial.valueBytes = 50_000
  trial.run(4_000)
  Object.assign(trial, { valueBytes, drops: () => false, bytesPerMillisecond: 1_250 })
  trial.serves("availability", 6_000)
}

const overwrites: Scenario = (trial) => {
  trial.valueBytes = 30_000
  for (let second = 0; second < 75; second++) {
    trial.run(1_000)
    const copies = trial.diskBytes("s1") / (KEYS * trial.valueBytes)
    // This server keeps its values in memory.
    if (copies < 1 / KEYS) return
    trial.expect("memory", copies <= 20, "the log has more than 20 times the size of the store")
  }
}

/** The scenarios in which no message is lost, and no process crashes. */
export const FAULTLESS: ReadonlySet<string> = new Set(["steady load", "slow links", "values are overwritten"])

/** The scenarios that apply to a protocol, with their names. */
export function* scenariosOf(protocol: Protocol): Generator<readonly [name: string, scenario: Scenario]> {
  const { hasValues, keepsHistory, roles, spare = [] } = protocol
  const [near, far] = roles.slice(-2)
  const cut = (absent: string, drops: Trial["drops"]): Scenario => (trial) => {
    trial.drops = drops
    trial.outage(absent, spare.includes(far), () => trial.drops = () => false)
  }
  yield ["steady load", steadyLoad]
  for (const name of roles) {
    yield [`${name} restarts`, (trial) => restart(trial, name)]
    yield [`${name} is down`, (trial) => {
      trial.crash(name)
      trial.outage(name, spare.includes(name), () => trial.start(name))
    }]
  }
  yield [`${roles[0]} restarts while ${far} is down`, (trial) => {
    trial.crash(far)
    trial.run(2_000)
    restart(trial, roles[0])
    trial.start(far)
  }]
  yield ["cut link", cut(far, (from, to) => (from === near && to === far) || (from === far && to === near))]
  yield [`cut link towards ${near}`, cut(near, (from, to) => from === far && to === near)]
  yield [`cut link towards ${far}`, cut(far, (from, to) => from === near && to === far)]
  yield ["slow links", (trial) => {
    trial.bytesPerMillisecond = 50
    trial.serves("availability", 2_000)
  }]
  yield ["single losses", singleLosses(protocol)]
  if (hasValues) yield [`${far} catches up over slow links`, slowCatchUp(far)]
  if (hasValues && !keepsHistory) yield ["values are overwritten", overwrites]
}
