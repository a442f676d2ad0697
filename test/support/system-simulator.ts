/**
 * A simulator of systems, written from docs/systems.md and the doc comment of `System`, and from nothing else.
 *
 * It knows nothing of models: a state is a plain object, and {@link simulator} gives the initial one and all steps from any
 * other, event by event in the documented order. Two states are equal if their variables have the same {@link text}. Whatever systems compile into must reach the same states by the same events.
 *
 * @module
 */
import {
  type Budget,
  type Envelope,
  type History,
  invoked,
  type Observation,
  type Processes,
  type Reply,
  returned,
  type Status,
  type SystemDefinition,
  type Timer,
} from "../../src/index.ts"
import {
  type AnyProcess,
  type Command,
  type Deferred,
  type Event,
  type Ignored,
  type Next,
} from "../../src/system/process/process.ts"

type By<A> = { readonly [name: string]: A }
type Local = By<unknown>

/** `from`'s end of a connection. */
interface End {
  readonly _tag: "Channel"
  readonly from: string
  readonly to: string
}

/** A message in flight. `sentAt` is the global time of sending if delays are bounded, and otherwise 0. */
interface InFlight extends Envelope {
  readonly sentAt: number
}

/**
 * The state of a system, from which its variables are derived. Clocks have a value here even if no process can read
 * them.
 */
export interface Core {
  readonly state: By<Local>
  readonly status: By<Status>
  readonly timers: ReadonlyArray<Timer>
  readonly replies: ReadonlyArray<Reply>
  readonly cut: ReadonlyArray<string> | null
  readonly cutLinks: ReadonlyArray<string>
  readonly left: By<Budget>
  readonly leftOf: By<By<Budget>>
  /** All messages in flight in sending order, for every kind of network. */
  readonly flying: ReadonlyArray<InFlight>
  /**
   * The messages that must still be delivered. Tracked only for liveness on a network that retains delivered messages.
   */
  readonly due: ReadonlyArray<InFlight>
  /** Only during a step: the process that reacted, and the messages that it sent. */
  readonly acting: string | undefined
  readonly posted: ReadonlyArray<InFlight>
  /** On `connections`: the ends that have not yet noticed that their connection is closed. */
  readonly broken: ReadonlyArray<End>
  /** Per process: its unforced fields before each write that a crash may lose, in order. */
  readonly unforced: By<ReadonlyArray<Local>>
  readonly clock: number
  readonly offset: By<number>
  readonly history: History
  /** The value of each ghost variable, per process. */
  readonly ghosts: By<By<unknown>>
}

/** A step: the event, its arguments, whether it is a fault, and the next state. */
interface SystemStep {
  readonly event: string
  readonly args: By<unknown>
  readonly isFault: boolean
  readonly to: Core
}

/** A system's initial state, its successor function, and its variables as documented. */
export interface Simulator {
  readonly initial: Core
  readonly steps: (state: Core) => ReadonlyArray<SystemStep>
  readonly variables: (state: Core) => By<unknown>
  /** Whether something is due after the horizon of the clock. */
  readonly goesOn: (state: Core) => boolean
}

/** The canonical text of plain data: equal values have equal texts, and different values have different ones. */
export const text = (value: unknown): string => {
  if (Array.isArray(value)) return `[${value.map(text).join()}]`
  if (typeof value !== "object" || value === null) return JSON.stringify(value)
  const fields = Object.entries(value).toSorted(([one], [other]) => (one < other ? -1 : 1))
  return `{${fields.map(([name, field]) => `${JSON.stringify(name)}:${text(field)}`).join()}}`
}

const isEqual = (one: unknown, other: unknown): boolean => text(one) === text(other)

const has = (elements: ReadonlyArray<unknown>, element: unknown): boolean =>
  elements.some((other) => isEqual(other, element))

/** Sorts a bag or set into canonical order. */
export const inOrder = <A>(elements: ReadonlyArray<A>): ReadonlyArray<A> =>
  elements.map((element) => [text(element), element] as const)
    .toSorted(([one], [other]) => (one < other ? -1 : one > other ? 1 : 0))
    .map(([, element]) => element)

const subsets = <A>(elements: ReadonlyArray<A>): ReadonlyArray<ReadonlyArray<A>> =>
  elements.reduce<ReadonlyArray<ReadonlyArray<A>>>(
    (found, element) => found.concat(found.map((subset) => [...subset, element])),
    [[]],
  )

/** All combinations of arguments; their domains must be given as lists. */
const combinations = (parameters: By<unknown>): ReadonlyArray<By<unknown>> =>
  Object.entries(parameters).reduce<ReadonlyArray<By<unknown>>>(
    (rows, [name, domain]) =>
      rows.flatMap((row) => (domain as ReadonlyArray<unknown>).map((value) => ({ ...row, [name]: value }))),
    [{}],
  )

const channelOf = ({ from, to }: { readonly from: string; readonly to: string }): string => `${from} → ${to}`

/** The faults that affect a process. */
const PROCESS_FAULTS = ["crashStop", "crashRecovery", "replacement", "pause"] as const

/** The fault events, apart from crashes in the middle of a step. */
const FAULTS: ReadonlySet<string> = new Set([
  "redeliver",
  "lose",
  "loseUnsent",
  "loseUnforced",
  "crash",
  "wipe",
  "stop",
  "pause",
  "disconnect",
  "cut",
  "cutLink",
  "drift",
  "jump",
])

/** The status of a process while each fault affects it. */
const FAULT_STATUS: By<Status> = { crashStop: "stopped", crashRecovery: "down", replacement: "wiped", pause: "paused" }

/** The reaction to an event that is not deferred. */
type Reaction = Next<Local> | Ignored

/** An event that a process may react to. */
interface Occurrence {
  readonly event: string
  readonly args: By<unknown>
  readonly process: string
  readonly reaction: Reaction
  /** The event as the process sees it. */
  readonly on: Event
  /** The observation for the history, recorded only if the reaction is a step. */
  readonly observation?: Observation
  /** The state in which the message is off the network, or the timer no longer set. */
  readonly before: Core
}

/** The initial state and start handler of a process. */
interface ProcessStart {
  readonly initial: Local
  readonly start: (state: any) => Next<any>
}

/**
 * Builds the simulator of a system.
 *
 * @param restartDefaults - the start handlers of processes without a restart handler, by name.
 * @param hasLiveness - whether a liveness property is checked.
 */
export const simulator = (
  definition: SystemDefinition<Processes>,
  restartDefaults: By<ProcessStart> = {},
  hasLiveness = false,
): Simulator => {
  const { clock, detector, faults = {}, ghosts = {}, network, recording } = definition
  const processes = new Map<string, AnyProcess>(definition.processes.map(({ name, process }) => [name, process]))
  const names = [...processes.keys()]
  const processOf = (name: string) => processes.get(name) as AnyProcess
  const isOrdered = network.order !== "unordered"
  const isConnected = network.order === "connections"
  /** Whether a message that was sent can be received forever: the network is a set. */
  const keepsCopies = !isOrdered && network.duplication === "unbounded"
  const tracksPending = keepsCopies && hasLiveness
  const { late = 0, rate = { min: 1, max: 1 }, skew = 0 } = clock ?? {}
  const { delay } = network
  const { kind, of: watched = names, recovered, wrongSuspicions = 0 } = typeof detector === "object"
    ? detector
    : { kind: detector, recovered: undefined }

  // State queries.

  const isUp = (s: Core, name: string) => s.status[name] === "up"
  const now = (s: Core, name: string) => s.clock + s.offset[name]
  const isDue = (s: Core, { at, process }: Timer, since = 0) => at === null || now(s, process) >= at + since
  /** A process's view of its clock: the time, and which of its timers are due. */
  const clockOf = (s: Core, name: string) => ({
    now: now(s, name),
    isDue: (timer: string) =>
      clock !== undefined && s.timers.some((set) => set.process === name && set.timer === timer && isDue(s, set)),
  })
  const ageOf = (s: Core, { sentAt }: InFlight) => Math.min(s.clock - sentAt, delay?.max ?? 0)
  const isReadable = clock?.horizon !== undefined
  /** Messages and timers as the variables represent them, with their age or deadline. */
  const shownMessage = (s: Core, { sentAt, ...envelope }: InFlight): Envelope =>
    delay === undefined ? envelope : { ...envelope, ...{ age: ageOf(s, { ...envelope, sentAt }) } }
  const shownTimer = (s: Core, timer: Timer): Timer =>
    clock === undefined || isReadable
      ? timer
      : { ...timer, at: Math.max(timer.at as number - now(s, timer.process), 0 - late) }
  const isPartitioned = ({ cut, cutLinks }: Core, link: { readonly from: string; readonly to: string }) =>
    (cut !== null && cut.includes(link.from) !== cut.includes(link.to)) || has(cutLinks, channelOf(link))
  /** For each fault: the groups of processes, and how many of each may be affected simultaneously. */
  const bounds = Object.entries(faults).flatMap(([fault, given]) => {
    if (typeof given !== "object") return []
    const { domains = [], maxConcurrent = names.length, of = names } = given
    return [{ of, maxConcurrent, total: undefined }, ...domains].map((group) => ({ total: undefined, ...group, fault }))
  })
  /** The key in `left` of a group's fault budget. */
  const counterOf = ({ fault, of }: (typeof bounds)[number]) => `${fault} of ${of.join(", ")}`
  const hasRoom = (s: Core, fault: string, name: string) =>
    bounds.every((bound) => {
      if (bound.fault !== fault || !bound.of.includes(name)) return true
      const affected = names.filter((other) => bound.of.includes(other) && s.status[other] === FAULT_STATUS[fault])
      return affected.length < bound.maxConcurrent && s.left[counterOf(bound)] !== 0
    })
  const isLeft = (s: Core, fault: string, name?: string) =>
    s.left[fault] !== 0 && (name === undefined || (s.leftOf[fault]?.[name] !== 0 && hasRoom(s, fault, name)))

  const isGone = (s: Core, name: string) => s.status[name] !== "up" && s.status[name] !== "paused"
  const end = (from: string, to: string): End => ({ _tag: "Channel", from, to })

  // State updates.

  const less = (budget: Budget | undefined): Budget =>
    budget === "unbounded" || budget === undefined ? "unbounded" : budget - 1
  const spent = (s: Core, fault: string, name?: string): Core => ({
    ...s,
    left: {
      ...s.left,
      [fault]: less(s.left[fault]),
      ...Object.fromEntries(
        bounds.filter((bound) => bound.fault === fault && name !== undefined && bound.of.includes(name))
          .map(counterOf).flatMap((counter) => counter in s.left ? [[counter, less(s.left[counter])]] : []),
      ),
    },
    leftOf: name === undefined
      ? s.leftOf
      : { ...s.leftOf, [fault]: { ...s.leftOf[fault], [name]: less(s.leftOf[fault]?.[name]) } },
  })
  const becomes = (s: Core, name: string, status: Status): Core => ({ ...s, status: { ...s.status, [name]: status } })
  const withoutTimers = (s: Core, name: string, timer?: string): Core => ({
    ...s,
    timers: s.timers.filter((set) => set.process !== name || (timer !== undefined && set.timer !== timer)),
  })
  const withoutPending = (s: Core, envelope: InFlight) => s.due.filter((other) => !isEqual(other, envelope))
  const arrived = (s: Core, index: number): Core => ({
    ...s,
    flying: s.flying.filter((_, other) => other !== index),
    due: withoutPending(s, s.flying[index]),
  })
  const noted = (s: Core, observation: Observation): Core => {
    const invocation = recording?.invocation(observation)
    const response = recording?.response(observation)
    const history = invocation === undefined ? s.history : invoked(s.history, invocation.client, invocation.operation)
    return {
      ...s,
      history: response === undefined ? history : returned(history, response.client, response.result),
    }
  }
  const execute = (s: Core, from: string, command: Command): Core => {
    switch (command._tag) {
      case "Send": {
        const { message, to } = command
        const envelope: InFlight = { _tag: "Envelope", from, to, message, sentAt: delay === undefined ? 0 : s.clock }
        if (isConnected && (isGone(s, to) || has(s.broken, end(from, to)))) {
          const broken = has(s.broken, end(from, to)) ? s.broken : [...s.broken, end(from, to)]
          return noted({ ...s, broken }, { _tag: "Sent", from, to, message })
        }
        const isReceivable = s.status[to] !== "stopped"
        const flying = isReceivable && !(keepsCopies && has(s.flying, envelope)) ? [...s.flying, envelope] : s.flying
        const posted = isReceivable ? [...s.posted, envelope] : s.posted
        return noted({ ...s, flying, posted }, { _tag: "Sent", from, to, message })
      }
      case "SetTimer": {
        const { after, timer } = command
        const at = clock === undefined ? null : now(s, from) + after
        const others = withoutTimers(s, from, timer)
        return { ...others, timers: [...others.timers, { _tag: "Timer", process: from, timer, at }] }
      }
      case "CancelTimer":
        return withoutTimers(s, from, command.timer)
      case "SendReply": {
        const { value } = command
        const reply: Reply = { _tag: "Reply", from, value }
        const replies = has(s.replies, reply) ? s.replies : [...s.replies, reply]
        return noted({ ...s, replies }, { _tag: "Replied", from, value })
      }
    }
  }
  /** Whether a command has an effect that no later crash can undo: a reply, or an entry in the history. */
  const isIrrevocable = (from: string, command: Command): boolean => {
    if (command._tag === "SendReply") return true
    if (command._tag !== "Send") return false
    const { message, to } = command
    const sent: Observation = { _tag: "Sent", from, to, message }
    return recording?.invocation(sent) !== undefined || recording?.response(sent) !== undefined
  }
  const only = (fields: By<unknown>, local: Local | undefined): Local =>
    Object.fromEntries(Object.keys(fields).map((field) => [field, local?.[field]]))
  /** The processes that can lose writes in a crash: they have unforced fields, and may recover. */
  const forgetful = new Set(names.filter((name) => {
    const given = faults.crashRecovery ?? 0
    const { each, of = names, total } = typeof given === "object" ? given : { total: given }
    return total !== 0 && each !== 0 && of.includes(name) && Object.keys(processOf(name).unforced).length > 0
  }))
  const unforcedBy = (s: Core, name: string): ReadonlyArray<Local> => s.unforced[name] ?? []
  const settled = (s: Core, name: string): Core => ({ ...s, unforced: { ...s.unforced, [name]: [] } })
  const written = (s: Core, name: string, local: Local): Core => {
    const after = { ...s, state: { ...s.state, [name]: local } }
    const { durable, unforced } = processOf(name)
    if (!isEqual(only(durable, s.state[name]), only(durable, local))) return settled(after, name)
    const was = only(unforced, s.state[name])
    if (!forgetful.has(name) || isEqual(was, only(unforced, local))) return after
    return { ...after, unforced: { ...s.unforced, [name]: [...unforcedBy(s, name), was] } }
  }
  /** The writes whose loss is observable, because the earlier value differs from the current one. */
  const losable = (s: Core): ReadonlyArray<{ readonly process: string; readonly before: Local }> =>
    names.flatMap((process) => {
      const now = only(processOf(process).unforced, s.state[process])
      const others = unforcedBy(s, process).filter((before) => !isEqual(before, now))
      return others.filter((before, index) => !has(others.slice(0, index), before)).map((before) => ({
        process,
        before,
      }))
    })
  /** Updates a process's ghost variables from its previous state, the event and its reaction. */
  const updateGhosts = (s: Core, process: string, event: Event, reaction: Next<Local>): Core => ({
    ...s,
    ghosts: Object.fromEntries(
      Object.entries(s.ghosts).map(([name, values]) => [
        name,
        Object.fromEntries(
          Object.entries(values).map(([of, value]) => [
            of,
            of === process
              ? ghosts[name]?.next(value, { before: s.state[process], event, reaction })
              : value,
          ]),
        ),
      ]),
    ),
  })
  /**
   * Applies a step of a process: updates its ghosts, writes its state, records the event in the history, and executes
   * the commands in order. The start handler is not a step.
   */
  const reacted = (s: Core, name: string, reaction: Reaction, on?: Event, observation?: Observation): Core => {
    if (reaction._tag === "Ignored") return s
    const after = written(on === undefined ? s : updateGhosts(s, name, on, reaction), name, reaction.state)
    return reaction.commands.reduce<Core>(
      (state, command) => execute(state, name, command),
      { ...(observation === undefined ? after : noted(after, observation)), acting: name },
    )
  }
  /** Takes a process down, removing its timers and connections. */
  const left = (s: Core, name: string, status: Status): Core => {
    const isDueStill = ({ from, to }: InFlight) => from !== name && (to !== name || status !== "stopped")
    const quiet = { ...s, acting: undefined, posted: [], due: s.due.filter(isDueStill) }
    const there = withoutTimers(becomes(quiet, name, status), name)
    const gone = status === "down" ? there : settled(there, name)
    if (!isConnected) {
      return status === "stopped"
        ? { ...gone, flying: gone.flying.filter(({ to }) => to !== name) }
        : gone
    }
    const others = names.filter((other) => other !== name && !isGone(s, other))
    return {
      ...gone,
      flying: gone.flying.filter(({ from, to }) => from !== name && to !== name),
      broken: [
        ...gone.broken.filter(({ from, to }) => from !== name && to !== name),
        ...others.map((other) => end(other, name)),
      ],
    }
  }
  const crashed = (s: Core, name: string): Core => {
    const { durable, start, unforced } = processOf(name)
    const local = Object.entries(s.state[name])
      .map(([field, value]) => [field, field in { ...durable, ...unforced } ? value : start.state[field]])
    return left(written(spent(s, "crashRecovery", name), name, Object.fromEntries(local)), name, "down")
  }

  // The events, in the documented order.

  /**
   * The indices of the messages that an event can affect: one of each group of equal messages, or in `fifo` one end of
   * each channel.
   */
  const indices = (s: Core, end: "first" | "last"): ReadonlyArray<number> => {
    const { flying } = s
    const isBefore = (one: InFlight, other: InFlight) =>
      isOrdered ? channelOf(one) === channelOf(other) : isEqual(shownMessage(s, one), shownMessage(s, other))
    return flying.flatMap((envelope, index) => {
      const others = end === "first" ? flying.slice(0, index) : flying.slice(index + 1)
      return others.some((other) => isBefore(other, envelope)) ? [] : [index]
    })
  }
  const argsOf = (s: Core, envelope: InFlight): By<unknown> =>
    isOrdered
      ? { channel: { _tag: "Channel", from: envelope.from, to: envelope.to } }
      : { envelope: shownMessage(s, envelope) }

  /** The deliveries that can happen, or can once the message is old enough. */
  const arrivals = (s: Core): ReadonlyArray<Occurrence & { readonly age: number }> =>
    indices(s, "first").flatMap((index) => {
      const envelope = s.flying[index]
      const { from, message, to } = envelope
      if (!isUp(s, to) || isPartitioned(s, envelope) || has(s.broken, end(to, from))) return []
      const context = { from, ...clockOf(s, to) }
      const reaction: Reaction | Deferred = (processOf(to).receive[message._tag] as any)(s.state[to], message, context)
      if (reaction._tag === "Deferred") return []
      const isIgnored = reaction._tag === "Ignored"
      if (isIgnored && network.ignored === "kept") return []
      const observation: Observation = { _tag: "Delivered", from, to, message }
      const delivery = {
        args: argsOf(s, envelope),
        process: to,
        reaction,
        on: { _tag: "Message", message } as const,
        observation,
        age: ageOf(s, envelope),
      }
      return [
        ...(keepsCopies && isIgnored && !has(s.due, envelope)
          ? []
          : [{
            ...delivery,
            event: "deliver",
            before: keepsCopies ? { ...s, due: withoutPending(s, envelope) } : arrived(s, index),
          }]),
        ...(!keepsCopies && !isIgnored && isLeft(s, "duplication")
          ? [{ ...delivery, event: "redeliver", before: spent(s, "duplication") }]
          : []),
      ]
    })
  const deliveries = (s: Core): ReadonlyArray<Occurrence> => arrivals(s).filter(({ age }) => age >= (delay?.min ?? 0))
  const closings = (s: Core): ReadonlyArray<Occurrence> =>
    s.broken.filter(({ from }) => isUp(s, from)).map((broken) => {
      const { from: process, to } = broken
      const context = { from: to, ...clockOf(s, process) }
      const reaction: Reaction = (processOf(process).closed?.(s.state[process], context) as Reaction) ??
        { _tag: "Ignored" }
      const before = { ...s, broken: s.broken.filter((other) => other !== broken) }
      return { event: "closed", args: { end: broken }, process, reaction, on: { _tag: "Closed", from: to }, before }
    })
  /** Whether a timer can fire without a false suspicion. */
  const isAccurate = (s: Core, { process, timer }: Timer): boolean => {
    if (kind === undefined || !watched.includes(timer)) return true
    const isFlushed = kind !== "failStop" || !s.flying.some(({ from, to }) => from === timer && to === process)
    const silent = isPartitioned(s, { from: timer, to: process })
    // The process has failed and recovered if its budget has decreased.
    const wasGone = budgets.some(({ each, fault }) =>
      ["crashRecovery", "replacement"].includes(fault) && s.leftOf[fault]?.[timer] !== each[timer]
    )
    const isBack = recovered === "suspected" && !isGone(s, timer) && wasGone
    return silent || isBack || (isGone(s, timer) && isFlushed)
  }
  /**
   * The state after charging a timeout to the budget of false suspicions, if needed; empty if the timer cannot fire.
   */
  const suspected = (s: Core, timer: Timer): ReadonlyArray<Core> => {
    if (kind === "unreliable" || isAccurate(s, timer)) return [s]
    return kind === "eventuallyPerfect" && isLeft(s, "wrongSuspicions") ? [spent(s, "wrongSuspicions")] : []
  }
  const timeouts = (state: Core): ReadonlyArray<Occurrence> =>
    state.timers.filter((timer) => isUp(state, timer.process) && isDue(state, timer)).flatMap((timer) =>
      suspected(state, timer).map((s) => ({ s, timer }))
    ).map(({ s, timer }) => {
      const { process } = timer
      const reaction = processOf(process).timers[timer.timer](s.state[process], clockOf(s, process)) as Reaction
      const before = withoutTimers(s, process, timer.timer)
      return {
        event: "timeout",
        args: { timer: shownTimer(s, timer) },
        process,
        reaction,
        on: { _tag: "Timer", timer: timer.timer },
        before,
      }
    })
  const choices = (s: Core): ReadonlyArray<Occurrence> =>
    names.filter((name) => isUp(s, name)).flatMap((process) =>
      Object.entries(processOf(process).inputs).flatMap(([input, { on, parameters }]) =>
        combinations(parameters).flatMap((args) => {
          const reaction = on(s.state[process], args, clockOf(s, process))
          const observation: Observation = { _tag: "Chosen", process, input, args }
          return reaction._tag !== "Next"
            ? []
            : [{
              event: `${process}.${input}`,
              args,
              process,
              reaction,
              on: { _tag: "Input", input, args },
              observation,
              before: s,
            }]
        })
      )
    )

  type Row = readonly [event: string, args: By<unknown>, to: Core]
  const taken = ({ args, before, event, observation, on, process, reaction }: Occurrence): Row => [
    event,
    args,
    reacted(before, process, reaction, on, observation),
  ]
  const rows = (s: Core): ReadonlyArray<Row> => {
    const occurrences = [...deliveries(s), ...closings(s), ...timeouts(s), ...choices(s)]
    const of = (status: Status) => names.filter((name) => s.status[name] === status)
    /** The processes that a fault can affect. */
    const candidatesFor = (fault: string) => of("up").filter((name) => isLeft(s, fault, name))
    const isWaitedFor = (timer: Timer) => isUp(s, timer.process) && isDue(s, timer, late)
    const mayPass = !s.timers.some(isWaitedFor) &&
      !arrivals(s).some(({ age }) => delay !== undefined && age === delay.max)
    const paces = Array.from({ length: rate.max - rate.min + 1 }, (_, more) => rate.min + more)
    const moved = (name: string, by: number): Core => ({
      ...s,
      offset: { ...s.offset, [name]: s.offset[name] + by },
    })
    return [
      // deliver, redeliver, closed, timeout, p.i
      ...occurrences.map(taken),
      ...(isLeft(s, "loss") ? indices(s, "first") : []).map((index): Row => [
        "lose",
        argsOf(s, s.flying[index]),
        arrived(spent(s, "loss"), index),
      ]),
      ...candidatesFor("crashRecovery").map((process): Row => ["crash", { process }, crashed(s, process)]),
      ...of("down").map((process): Row => {
        const { durable, restart, unforced } = processOf(process)
        const { [process]: startup } = restartDefaults
        const found = s.state[process]
        const reaction = startup === undefined
          ? restart(found, clockOf(s, process)) as Reaction
          : startup.start({ ...startup.initial, ...only({ ...durable, ...unforced }, found) })
        const up = settled(becomes(s, process, "up"), process)
        return ["restart", { process }, reacted(up, process, reaction, { _tag: "Restart" })]
      }),
      // deliverAndCrash, redeliverAndCrash, closedAndCrash, timeoutAndCrash, p.iAndCrash; and the same with AndStop
      ...occurrences.flatMap(({ reaction, ...occurrence }): ReadonlyArray<Row> => {
        if (reaction._tag === "Ignored" || reaction.commands.length === 0) return []
        const { before, event, on, process } = occurrence
        const [, args, to] = taken({ ...occurrence, reaction: { ...reaction, commands: [] } })
        // The ghosts still see the commands.
        const after = { ...to, ghosts: updateGhosts(before, process, on, reaction).ghosts }
        const isMissed = reaction.commands.some((command) => isIrrevocable(process, command))
        return [
          ...(isLeft(s, "crashRecovery", process)
            ? [[`${event}AndCrash`, args, crashed(after, process)] satisfies Row]
            : []),
          ...(isMissed && isLeft(s, "crashStop", process)
            ? [[`${event}AndStop`, args, left(spent(after, "crashStop", process), process, "stopped")] satisfies Row]
            : []),
        ]
      }),
      ...candidatesFor("crashStop").map((process): Row => [
        "stop",
        { process },
        left(spent(s, "crashStop", process), process, "stopped"),
      ]),
      ...((!isOrdered && network.loss === "unbounded") || keepsCopies || isConnected ? [] : indices(s, "last")).flatMap(
        (index): ReadonlyArray<Row> => {
          const envelope = s.flying[index]
          const sender = s.status[envelope.from]
          return sender !== "up" && sender !== "paused" ? [["loseUnsent", argsOf(s, envelope), arrived(s, index)]] : []
        },
      ),
      ...losable(s).filter(({ process }) => s.status[process] === "down").map(({ before, process }): Row => [
        "loseUnforced",
        { write: { _tag: "Unforced", process, before } },
        settled({ ...s, state: { ...s.state, [process]: { ...s.state[process], ...before } } }, process),
      ]),
      ...candidatesFor("replacement").map((process): Row => {
        const lost = written(spent(s, "replacement", process), process, processOf(process).start.state)
        return ["wipe", { process }, left(lost, process, "wiped")]
      }),
      ...of("wiped").map((process): Row => [
        "replace",
        { process },
        reacted(becomes(s, process, "up"), process, processOf(process).start as Next<Local>),
      ]),
      ...candidatesFor("pause").map((
        process,
      ): Row => ["pause", { process }, becomes(spent(s, "pause", process), process, "paused")]),
      ...of("paused").map((process): Row => ["resume", { process }, becomes(s, process, "up")]),
      ...(isConnected && isLeft(s, "disconnects") ? names : []).flatMap((one, index) =>
        names.slice(index + 1).filter((other) => !isGone(s, one) && !isGone(s, other)).map((other): Row => {
          const isBetween = ({ from, to }: { readonly from: string; readonly to: string }) =>
            (from === one && to === other) || (from === other && to === one)
          return [
            "disconnect",
            { ends: [one, other] },
            {
              ...spent(s, "disconnects"),
              flying: s.flying.filter((envelope) => !isBetween(envelope)),
              broken: [...s.broken.filter((broken) => !isBetween(broken)), end(one, other), end(other, one)],
            },
          ]
        })
      ),
      ...(s.cut === null && isLeft(s, "partitions") ? subsets(names.slice(1)) : [])
        .filter((side) => side.length > 0)
        .map((side): Row => ["cut", { side }, { ...spent(s, "partitions"), cut: side }]),
      ...(s.cut === null ? [] : [["heal", {}, { ...s, cut: null }] satisfies Row]),
      ...names.flatMap((from) => names.filter((to) => to !== from).map((to) => ({ from, to }))).flatMap(
        (direction): ReadonlyArray<Row> => {
          const args = { link: { _tag: "Channel", ...direction } }
          const name = channelOf(direction)
          if (has(s.cutLinks, name)) {
            return [["healLink", args, { ...s, cutLinks: s.cutLinks.filter((other) => other !== name) }]]
          }
          const cutLinks = inOrder([...s.cutLinks, name])
          return isLeft(s, "links") ? [["cutLink", args, { ...spent(s, "links"), cutLinks }]] : []
        },
      ),
      ...(clock !== undefined && s.clock < (clock.horizon ?? Infinity) && mayPass
        ? combinations(Object.fromEntries(names.map((name) => [name, paces]))).map((by): Row => [
          "tick",
          paces.length === 1 ? {} : { by },
          {
            ...s,
            clock: s.clock + 1,
            offset: Object.fromEntries(
              names.map((name) => [name, s.offset[name] + (by[name] as number) - 1]),
            ),
          },
        ])
        : []),
      ...(skew > 0 ? names : []).flatMap((process) =>
        [-1, 1].flatMap((by): ReadonlyArray<Row> => {
          const isWithin = Math.abs(s.offset[process] + by) <= skew
          const isHeldUp = by > 0 && s.timers.some((timer) => timer.process === process && isWaitedFor(timer))
          return isWithin && !isHeldUp ? [["drift", { process, by }, moved(process, by)]] : []
        })
      ),
      ...(isLeft(s, "jumps") ? names : []).flatMap((process) =>
        (clock?.jumps?.by ?? []).map((by): Row => ["jump", { process, by }, spent(moved(process, by), "jumps")])
      ),
    ]
  }

  // The initial state: the processes run their start handlers in order.

  const budgets = PROCESS_FAULTS.map((fault) => {
    const given = faults[fault] ?? 0
    const { each = "unbounded", of = names, total } = typeof given === "object" ? given : { total: given }
    const ofProcess = (name: string): Budget => total === 0 || !of.includes(name) ? 0 : each
    // A fault that cannot happen to any process cannot happen.
    return {
      fault,
      total: each === 0 ? 0 : total,
      each: Object.fromEntries(names.map((name) => [name, ofProcess(name)])),
    }
  })
  const local = (name: string) => processOf(name).start.state as Local
  const before: Core = {
    state: Object.fromEntries(names.map((name) => [name, local(name)])),
    status: Object.fromEntries(names.map((name) => [name, "up"])),
    timers: [],
    replies: [],
    cut: null,
    cutLinks: [],
    left: {
      loss: network.loss,
      duplication: network.duplication,
      partitions: network.partitions,
      links: network.links,
      disconnects: network.disconnects,
      ...Object.fromEntries(budgets.map(({ fault, total }) => [fault, total])),
      jumps: clock?.jumps?.total ?? 0,
      wrongSuspicions,
      // The smaller of two budgets for the same group applies.
      ...Object.fromEntries(
        bounds.flatMap((bound) =>
          typeof bound.total === "number" && budgets.some(({ fault, total }) => fault === bound.fault && total !== 0)
            ? [[counterOf(bound), bound.total] as const]
            : []
        ).toSorted(([, one], [, other]) => other - one),
      ),
    },
    leftOf: Object.fromEntries(budgets.map(({ each, fault }) => [fault, each])),
    flying: [],
    due: [],
    acting: undefined,
    posted: [],
    broken: [],
    unforced: {},
    clock: 0,
    offset: Object.fromEntries(names.map((name) => [name, 0])),
    history: {},
    ghosts: Object.fromEntries(
      Object.entries(ghosts).map(([name, { initial, of }]) => [
        name,
        Object.fromEntries(of.map((process) => [process, initial])),
      ]),
    ),
  }
  const started = names.reduce((s, name) => reacted(s, name, processOf(name).start as Next<Local>), before)
  const initial: Core = { ...started, acting: undefined, posted: [], due: tracksPending ? started.posted : [] }

  // The documented variables.

  const observed = new Set(names.flatMap((name) => processOf(name).observed as ReadonlyArray<string>))
  const variables = (s: Core): By<unknown> => {
    const {
      acting: _acting,
      broken,
      clock: time,
      due,
      flying,
      posted: _posted,
      ghosts: ghostValues,
      history,
      offset,
      unforced: _,
      ...core
    } = s
    return {
      ...core,
      ...ghostValues,
      ...Object.fromEntries([...observed].map((field) => [
        field,
        Object.fromEntries(
          names.filter((name) => processOf(name).observed.includes(field))
            .map((name) => [name, core.state[name]?.[field]]),
        ),
      ])),
      timers: inOrder(core.timers.map((timer) => shownTimer(s, timer))),
      replies: inOrder(core.replies),
      ...(isOrdered
        ? {
          channels: Object.fromEntries(
            names.flatMap((from) => names.map((to) => channelOf({ from, to }))).map((channel) => [
              channel,
              flying.filter((envelope) => channelOf(envelope) === channel)
                .map(({ message, ...envelope }) =>
                  delay === undefined ? message : { _tag: "Aged", message, age: ageOf(s, { message, ...envelope }) }
                ),
            ]),
          ),
        }
        : { network: inOrder(flying.map((envelope) => shownMessage(s, envelope))) }),
      ...(tracksPending && { "yet to arrive": inOrder(due.map((envelope) => shownMessage(s, envelope))) }),
      ...(isConnected && { broken: inOrder(broken) }),
      ...(isReadable && { clock: time, offset }),
      ...(recording !== undefined && { history }),
      ...(names.some((name) => Object.keys(processOf(name).unforced).length > 0) && {
        unforced: inOrder(losable(s).map((write) => ({ _tag: "Unforced", ...write }))),
      }),
    }
  }
  /** The observable state, without the pending deliveries. */
  const seen = (s: Core): string => text(variables({ ...s, due: [] }))
  const isIgnored = (s: Core, envelope: InFlight, local: unknown): boolean => {
    const { from, message, to } = envelope
    if (!isUp(s, to) || isPartitioned(s, envelope) || network.ignored === "kept") return false
    return (processOf(to).receive[message._tag] as any)(local, message, { from, ...clockOf(s, to) })._tag === "Ignored"
  }
  /** Whether a retransmitted message would change the state, directly or through its responses. */
  const matters = (s: Core, envelope: InFlight, before: ReadonlyArray<InFlight>): boolean => {
    if (has(before, envelope)) return false
    const args = argsOf(s, envelope)
    const arrival = arrivals({ ...s, due: [envelope] }).find((other) => isEqual(other.args, args))
    if (arrival === undefined || arrival.reaction._tag === "Ignored") return arrival === undefined
    const [, , to] = taken(arrival)
    return seen(to) !== seen(s) || to.posted.some((answer) => matters(s, answer, [...before, envelope]))
  }
  /** Completes a step by updating the pending deliveries. */
  const finishStep = (s: Core, { acting, posted, ...to }: Core): Core => {
    const after = { ...to, acting: undefined, posted: [] }
    if (!tracksPending || acting === undefined) return after
    const isReceivable = (envelope: InFlight) => !isIgnored(s, envelope, to.state[envelope.to])
    const isNew = seen(after) !== seen(s)
    const sent = posted.filter((envelope) => isReceivable(envelope) && (isNew || matters(s, envelope, [])))
    const due = to.due.filter((envelope) =>
      !has(sent, envelope) && ((envelope.to !== acting && !has(posted, envelope)) || isReceivable(envelope))
    )
    return { ...after, due: [...due, ...sent.filter((envelope, index) => !has(sent.slice(0, index), envelope))] }
  }
  /** Whether a step is a fault. For repeated deliveries and false suspicions, this depends on the state. */
  const isFault = (s: Core, [event, args]: Row): boolean =>
    FAULTS.has(event) || event.endsWith("AndCrash") || event.endsWith("AndStop") ||
    (event === "timeout" && !isAccurate(s, args["timer"] as Timer)) ||
    (event === "deliver" && tracksPending && !s.due.some((envelope) => isEqual(argsOf(s, envelope), args)))
  const goesOn = (s: Core): boolean =>
    clock?.horizon === s.clock &&
    (s.timers.some((timer) => isUp(s, timer.process) && !isDue(s, timer)) ||
      arrivals(s).some(({ age }) => age < (delay?.min ?? 0)))
  return {
    initial,
    steps: (s) =>
      rows(s).map((row) => ({ event: row[0], args: row[1], to: finishStep(s, row[2]), isFault: isFault(s, row) })),
    variables,
    goesOn,
  }
}

/** The state graph of a system, with states numbered in breadth-first order. */
export interface SystemGraph {
  readonly states: ReadonlyArray<Core>
  readonly texts: ReadonlyArray<string>
  /** The fewest steps that lead to each state. */
  readonly depths: ReadonlyArray<number>
  readonly steps: ReadonlyArray<
    ReadonlyArray<Omit<SystemStep, "to"> & { readonly to: number }>
  >
}

/** The state graph of a system, or `undefined` if it has more states than the limit. */
export const reach = ({ initial, steps, variables }: Simulator, limit: number): SystemGraph | undefined => {
  const states: Array<Core> = []
  const texts: Array<string> = []
  const depths: Array<number> = []
  const known = new Map<string, number>()
  const number = (state: Core, depth: number): number => {
    const name = text(variables(state))
    const found = known.get(name)
    if (found !== undefined) return found
    known.set(name, states.length)
    texts.push(name)
    depths.push(depth)
    return states.push(state) - 1
  }
  number(initial, 0)
  const all: Array<SystemGraph["steps"][number]> = []
  for (let from = 0; from < states.length; from++) {
    if (states.length > limit) return undefined
    const depth = depths[from] + 1
    all.push(steps(states[from]).map(({ to, ...step }) => ({ ...step, to: number(to, depth) })))
  }
  return { states, texts, depths, steps: all }
}
