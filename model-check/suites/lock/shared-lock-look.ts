/**
 * How the pages of locks that several may hold tell a trace: a semaphore and a reader–writer lock have the same server and the same clients.
 *
 * @module
 */
import type { ToldProtocol } from "../../suite-definition/protocol-page.ts"

const SERVER = "server"

const holds = (s: any, client: string): boolean =>
  s.state.server.held.some((one: { readonly client: string }) => one.client === client)

const clientsOf = (all: ReadonlyArray<{ readonly client: string }>): string =>
  all.map(({ client }) => client).join(", ") || "nobody"

/** How the lane of a client looks: it holds the lock, waits for it, or neither. */
export const clientLook: NonNullable<ToldProtocol["look"]> = (s, client) =>
  s.phase[client] === "holding" ? "done" : s.phase[client] === "waiting" ? "waits" : "free"

/** Who holds the lock, and who waits, as these clients and their server tell it. */
export const sharedLockLook = {
  look: (s, process) =>
    process === SERVER
      ? "free"
      : clientLook(s, process),
  lanes: ([server = "", first = "", ...others]) => [first, server, ...others],
  state: {
    process: (s, process) => s.status[process] ?? "up",
    lock: (s, process) => process === SERVER ? clientsOf(s.state.server.held) : s.phase[process],
    queue: (s, process) => process === SERVER ? clientsOf(s.state.server.queue) : "–",
  },
  words: {
    acquire: ({ process }) => `${process} asks.`,
    release: ({ process }) => `${process} gives it back.`,
    Acquire: ({ after, from }) => holds(after, from) ? `The server says yes to ${from}.` : `${from} must wait.`,
    Granted: ({ process }) => `${process} has it.`,
    Release: ({ from }) => `The server has it back from ${from}.`,
    timeout: ({ process, timer }) =>
      process === SERVER ? `The lease of ${timer} has ended.` : `The time of ${process} is up. It gives it back.`,
    tick: "Time passes.",
    pause: ({ process }) => `${process} falls asleep.`,
    resume: ({ process }) => `${process} wakes up.`,
    crash: ({ process }) => process === SERVER ? "The server crashes." : `${process} crashes.`,
    restart: ({ process }) => process === SERVER ? "The server is back." : `${process} is back.`,
    stop: ({ process }) => `${process} stops for ever.`,
  },
  claims: {
    notOvertaken: "no client is overtaken",
    noDeadlock: "no client waits for ever",
    starvationFree: "each client that waits has its turn in the end",
  },
} as const satisfies ToldProtocol & { readonly claims: { readonly [property: string]: string } }
