/**
 * The naive twin of the simulation: an interpreter of random programs over plain data, which enumerates all states. It
 * shares no code with the simulation, runs no promise, and offers every fault wherever it applies.
 *
 * @module
 */
import type { Call, Program } from "./random-program.ts"

type Delay = readonly [since: number, until: number]

interface Packet extends Call {
  readonly process: number
  /** The incarnation of the process, and its instruction; `at` is -1 if the call is not awaited. */
  readonly life: number
  readonly at: number
  isReply: boolean
  value: number | "lost"
  late?: Delay | undefined
  /** Whether its call has failed, so that it has left its connection and gets no reply. */
  isStray?: boolean
  /** Whether it is the error of a broken connection, and nothing held it back when the connection broke. */
  isImmediate?: boolean
}

interface Process {
  status: "new" | "waiting" | "returned" | "crashed"
  life: number
  at: number
  last: number
  replies: number
  timer?: { readonly due: number; readonly isTimeout: boolean } | undefined
  pause?: Delay | undefined
  readonly log: Array<unknown>
}

interface State {
  now: number
  shared: number
  packets: Array<Packet>
  readonly registers: Array<number>
  readonly takers: Array<Array<Packet>>
  readonly processes: Array<Process>
  readonly left: Record<"late" | "lost" | "pause" | "crash", number>
}

export const bruteForce = (program: Program): { readonly outcomes: Set<string>; readonly canDeadlock: boolean } => {
  const isDead = (state: State, { life, process }: Packet): boolean =>
    state.processes[process].life !== life || state.processes[process].status === "crashed"
  const isSameLane = (one: Packet, other: Packet): boolean =>
    program.ordered && !one.isStray && !other.isStray &&
    (["process", "life", "remote", "isReply"] as const).every((key) => one[key] === other[key])

  const resume = (state: State, index: number): void => {
    const process = state.processes[index]
    const send = (call: Call, at: number): unknown =>
      state.packets.push({
        ...call,
        process: index,
        life: process.life,
        at,
        isReply: false,
        value: process.last + index + 1,
      })
    Object.assign(process, { status: "waiting", timer: undefined, replies: 0 })
    for (let instruction; (instruction = program.processes[index][++process.at]) !== undefined;) {
      if (instruction.op === "clock") process.log.push(`t${state.now}`)
      if (instruction.op === "shared") process.log.push(`s${state.shared++}`)
      if (instruction.op === "skipIfOdd") process.at += process.last % 2
      if (instruction.op === "send") send(instruction.call, -1)
      if (instruction.op === "sleep") {
        return void (process.timer = { due: state.now + instruction.delay, isTimeout: false })
      }
      if (instruction.op === "call") {
        for (const call of instruction.calls) send(call, process.at)
        process.replies = instruction.calls.length
        if (instruction.timeout !== null) process.timer = { due: state.now + instruction.timeout, isTimeout: true }
        return
      }
    }
    process.log.push("end")
    process.status = "returned"
  }
  const reply = (state: State, request: Packet, value: Packet["value"]): void => {
    if (!isDead(state, request) && !request.isStray) {
      state.packets.push({ ...request, isReply: true, value, late: undefined })
    }
  }
  const deliver = (state: State, packet: Packet): void => {
    const { at, method, remote, value } = packet
    const { registers, takers } = state
    const process = state.processes[packet.process]
    if (packet.isReply) {
      if (at < 0) return
      process.log.push(value)
      if (value !== "lost") process.last = value
      if (at === process.at && --process.replies === 0) resume(state, packet.process)
      return
    }
    if (method === "add") registers[remote]++
    if (method === "set") registers[remote] = value as number
    if (method === "take") takers[remote].push(packet)
    while (registers[remote] > 0 && takers[remote].length > 0) {
      reply(state, takers[remote].shift()!, registers[remote]--)
    }
    if (method !== "take") reply(state, packet, registers[remote])
  }

  const outcomes = new Set<string>()
  let canDeadlock = false
  const { maxDelay, ...left } = program.faults
  const initial: State = {
    now: 0,
    shared: 0,
    packets: [],
    registers: [0, 0],
    takers: [[], []],
    left,
    processes: program.processes.map(() => ({ status: "new", life: 0, at: -1, last: 0, replies: 0, log: [] })),
  }
  // A set visits the elements that are added while it is iterated.
  const states = new Set([JSON.stringify(initial)])
  for (const text of states) {
    const state = JSON.parse(text) as State
    const { now, packets, processes } = state
    const step = (change: (next: State) => unknown, fault?: keyof State["left"]): void => {
      if (fault !== undefined && state.left[fault] === 0) return
      const next = JSON.parse(text) as State
      if (fault !== undefined) next.left[fault]--
      change(next)
      states.add(JSON.stringify(next))
    }
    const isOver = ({ pause, status }: Process): boolean => (status === "returned" || status === "crashed") && !pause
    if (packets.every(({ isImmediate }) => isImmediate) && processes.every(isOver)) {
      // The simulation delivers an immediate error in the step that breaks the connection, so none outlasts it.
      if (packets.length === 0) outcomes.add(JSON.stringify([state.registers, processes.map(({ log }) => log)]))
      continue
    }

    let isUrgent = false
    const instants: Array<number> = []
    /** Whether a delayed event may happen now. Also records its deadline. */
    const may = ([since, until]: Delay = [-1, now]): boolean => {
      if (until > now) instants.push(until)
      else isUrgent = true
      return since < now
    }
    const pause = (index: number): void => step((next) => next.processes[index].pause = [now, now + maxDelay], "pause")
    /** Breaks the connection of a call that is running, or whose request is late. */
    const reset = (find: (next: State) => Packet): void => {
      if (isDead(state, find(state)) || find(state).isStray) return
      step((next) => {
        const request = find(next)
        reply(next, request, "lost")
        const error = next.packets.at(-1)!
        const isBehindReply = packets.some((earlier) => !earlier.isImmediate && isSameLane(earlier, error))
        error.isImmediate = !isBehindReply && !processes[error.process].pause
        request.isStray = true
        if (request.late !== undefined) request.late = [-1, request.late[1]]
      }, "lost")
    }
    packets.forEach((packet, index) => {
      if (packets.slice(0, index).some((earlier) => isSameLane(earlier, packet))) return
      if ((packet.isReply && processes[packet.process].pause) || !may(packet.late)) return
      const take = (next: State): Packet => next.packets.splice(index, 1)[0]
      step((next) => deliver(next, take(next)))
      if (packet.late === undefined) step((next) => next.packets[index].late = [now, now + maxDelay], "late")
      if (packet.isReply && (packet.late?.[1] ?? now) <= now) pause(packet.process)
      if (packet.isStray) return
      if (isDead(state, packet)) {
        step((next) => next.packets = next.packets.filter((other, at) => at !== index && !isSameLane(other, packet)))
      } else if (!packet.isReply) step((next) => reply(next, take(next), "lost"), "lost")
      else if (packet.value !== "lost") step((next) => deliver(next, { ...take(next), value: "lost" }), "lost")
    })
    processes.forEach((process, index) => {
      const { status, timer } = process
      if (timer !== undefined && timer.due > now) instants.push(timer.due)
      if (process.pause !== undefined) {
        if (may(process.pause)) step((next) => next.processes[index].pause = undefined)
      } else if (status === "new" || (timer !== undefined && timer.due <= now)) {
        isUrgent = true
        pause(index)
        step((next) => (timer?.isTimeout && next.processes[index].log.push("timeout"), resume(next, index)))
      }
    })
    if (!isUrgent && instants.length === 0) {
      canDeadlock = true
      continue
    }
    state.takers.forEach((takers, remote) => takers.forEach((_, at) => reset((next) => next.takers[remote][at])))
    packets.forEach(({ isReply, late }, index) => !isReply && late && reset((next) => next.packets[index]))
    if (!isUrgent) step((next) => next.now = Math.min(...instants))
    processes.forEach(({ life, log, pause, status }, index) => {
      const isBusy = pause !== undefined || packets.some((packet) => packet.process === index && packet.life === life)
      if (status !== "waiting" && !(status === "returned" && isBusy)) return
      step((next) => {
        const status = program.restart ? "new" : "crashed"
        next.processes[index] = { status, life: life + 1, at: -1, last: 0, replies: 0, log }
        next.packets = next.packets.filter(({ isReply, process }) => !isReply || process !== index)
      }, "crash")
    })
  }
  return { outcomes, canDeadlock }
}
