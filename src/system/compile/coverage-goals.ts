/**
 * The coverage goals (milestones) of a system: each handler should run in some behaviour, or the check says little
 * about it.
 *
 * @module
 */
import type { Milestone } from "../../model/model.ts"
import type { Blueprint } from "../blueprint.ts"
import type { Envelope } from "../environment/network.ts"
import { affectedBy } from "../faults/affected.ts"
import type { Event } from "../process/process.ts"
import { effectsOf } from "./effects.ts"

const receives = (process: string, tag: string) => `${process} receives ${tag}`
const timer = (process: string, timer: string) => `${process}: timer ${timer}`
const closed = (process: string) => `${process} learns that a connection is closed`
const isSent = (tag: string) => `${tag} is sent`
const takesStep = (process: string) => `${process} takes a step`

/** The remark for a process that has no `restart` handler, and so runs `start` again after a crash. */
const startsAgain = (process: string) => `${process}: \`start\` ran again after a crash, as there is no \`restart\``

const otherwise = "its handler never returned `next`"

/** The milestones that sending these messages reaches. */
export const sentBy = (sent: ReadonlyArray<Envelope>) => sent.map(({ message }) => isSent(message._tag))

/** The milestones of a system. Messages that are sent on start need none. */
export const milestonesOf = ({ processes }: Blueprint): ReadonlyArray<Milestone> => {
  const atStart = new Set(
    [...processes].flatMap(([name, { start }]) => sentBy(effectsOf(processes, name, start.commands).sent)),
  )
  const tags = new Set([...processes.values()].flatMap(({ receive }) => Object.keys(receive)))
  const sent = [...tags].map(isSent).filter((milestone) => !atStart.has(milestone))
  const processGoals = [...processes].flatMap(([name, process]): ReadonlyArray<Milestone> => {
    const { inputs, receive, timers } = process
    const handlerGoals = [
      ...Object.keys(receive).map((tag) => ({ name: receives(name, tag), otherwise, needs: isSent(tag) })),
      ...Object.keys(timers).map((of) => ({ name: timer(name, of), otherwise, needs: "timeout" })),
      ...(process.closed === undefined ? [] : [{ name: closed(name), otherwise, needs: "closed" }]),
    ]
    return handlerGoals.length + Object.keys(inputs).length === 0
      ? []
      : [...handlerGoals, { name: takesStep(name), otherwise: "none of its handlers ever returned `next`" }]
  })
  return [...sent.map((name) => ({ name, otherwise: "no process ever sent it" })), ...processGoals]
}

/** The process or message with which each milestone, and each remark on a process, begins. */
export const subjectsOf = ({ processes }: Blueprint): ReadonlyMap<string, string> =>
  new Map([...processes].flatMap(([name, { receive, timers }]) => [
    ...[closed, takesStep, startsAgain].map((about) => [about(name), name] as const),
    ...Object.keys(timers).map((of) => [timer(name, of), name] as const),
    ...Object.keys(receive).flatMap((tag) => [[receives(name, tag), name], [isSent(tag), tag]] as const),
  ]))

/** The milestones and actions that concern no handler of the user's, such as those of shipped protocols. */
export const shippedGoalsOf = ({ processes }: Blueprint): ReadonlyArray<string> => {
  // A system has these actions even if no process sends anything.
  const [ofShipped, ofUser] = [new Set(["deliver", "loseUnsent"]), new Set<string>()]
  for (const [name, process] of processes) {
    const { inputs, receive, shipped, timers, unforced } = process
    const add = (isShipped: boolean | undefined, ...goals: ReadonlyArray<string>): void => {
      for (const goal of [...goals, takesStep(name)]) (isShipped ? ofShipped : ofUser).add(goal)
    }
    for (const tag of Object.keys(receive)) {
      add(shipped?.receive.includes(tag), receives(name, tag), isSent(tag), "deliver")
    }
    for (const of of Object.keys(timers)) add(shipped?.timers.includes(of), timer(name, of), "timeout")
    for (const input of Object.keys(inputs)) add(shipped?.inputs.includes(input), `${name}.${input}`)
    if (process.closed !== undefined) add(shipped?.closed, closed(name), "closed")
    if (Object.keys(unforced).length > 0) add(shipped !== undefined, "loseUnforced")
  }
  return [...ofShipped].filter((goal) => !ofUser.has(goal))
}

/** The possible remarks on a system: those of its definition, and one for each process that may run `start` again. */
export const remarksOf = ({ definition, faults, processes }: Blueprint): ReadonlyArray<string> => [
  ...definition.remarks ?? [],
  ...[...processes].filter(([name, { restart, startAgain }]) =>
    restart === startAgain && affectedBy(faults, "crashRecovery").has(name)
  ).map(([name]) => startsAgain(name)),
]

/**
 * The milestones that a step reaches, apart from its sends. Inputs and restarts are actions of the model, so action
 * coverage already counts them.
 */
export const reachedBy = (process: string, event: Event): ReadonlyArray<string> => {
  const reached = [takesStep(process)]
  switch (event._tag) {
    case "Message":
      return [receives(process, event.message._tag), ...reached]
    case "Timer":
      return [timer(process, event.timer), ...reached]
    case "Closed":
      return [closed(process), ...reached]
    case "Restart":
      return [startsAgain(process), ...reached]
    case "Input":
      return reached
  }
}
