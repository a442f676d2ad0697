/**
 * The rules of a role, grouped by the event that runs them. The sources attach several rules to one message, each in
 * the file of its topic, but a reader looks a message up once.
 *
 * @module
 */
import type { Rule } from "./roles.ts"

/** The words for a handler's key, in the order of the page. A name may follow them. */
const EVENTS: { readonly [key: string]: string } = {
  start: "On start",
  inputs: "On input",
  receive: "On message",
  timers: "On timeout",
  closed: "When a connection closes",
  restart: "On recovery",
  chances: "To draw at random",
  choose: "To route a request",
  release: "When a request ends",
  join: "When a backend joins",
  leave: "When a backend leaves",
}

type Event = Rule["events"][number]

const rankOf = ({ key }: Event): number => Object.keys(EVENTS).indexOf(key)

/** Rules in the order of their events. */
export const inPageOrder = (rules: ReadonlyArray<Rule>): ReadonlyArray<Rule> =>
  rules.toSorted((one, other) => rankOf(one.events[0]) - rankOf(other.events[0]))

const eventWords = (events: ReadonlyArray<Event>): string =>
  Array.from(Map.groupBy(events, ({ key }) => key), ([key, same]) => {
    const names = same.flatMap(({ name = key }) => name === key ? [] : `\`${name}\``)
    return `${EVENTS[key]} ${names.join(", ")}`.trimEnd()
  }).join(" · ")

/** The rules of one event, or of several events that have the same rules. */
export interface EventRules {
  /** Markdown: ``On message `Prepare` ``. */
  readonly title: string
  /** In the order in which they run. */
  readonly rules: ReadonlyArray<Rule>
}

/** An entry for each event of these rules. No event is in two entries. */
export const byEvent = (rules: ReadonlyArray<Rule>): ReadonlyArray<EventRules> => {
  const uses = rules.flatMap((rule) => rule.events.map((event) => ({ event, rule })))
    .toSorted((one, other) => rankOf(one.event) - rankOf(other.event))
  const events = Array.from(Map.groupBy(uses, ({ event }) => eventWords([event])).values(), (same) => ({
    event: same[0].event,
    // A wrapper's handler is found once for each use of the wrapper.
    rules: [...new Set(same.map(({ rule }) => rule))],
  }))
  return Array.from(
    Map.groupBy(events, (one) => one.rules.map((rule) => rules.indexOf(rule)).join()).values(),
    (same) => ({ title: eventWords(same.map(({ event }) => event)), rules: same[0].rules }),
  )
}

/** The changes that an extension makes to other rules, each as a rule of their events. */
export const changesBy = (rules: ReadonlyArray<Rule>, extension: string | undefined): ReadonlyArray<Rule> =>
  rules.flatMap((rule) =>
    rule.changes.filter(({ name }) => name === extension).map(({ meaning }) => ({ ...rule, text: meaning }))
  )
