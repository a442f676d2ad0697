/**
 * The narration that the semaphore and reader–writer lock pages share, since both have the same server and clients.
 *
 * @module
 */
import type { ProtocolNarration } from "../../suite-definition/protocol-page.ts"
import { isChanged, isSent, onlyIf } from "../step-effects.ts"

const SERVER = "server"

const holds = (s: any, client: string): boolean =>
  s.state.server.held.some((one: { readonly client: string }) => one.client === client)

const clientsOf = (all: ReadonlyArray<{ readonly client: string }>): string =>
  all.map(({ client }) => client).join(", ") || "nobody"

/** The appearance of a client's lane: holding the lock, waiting for it, or neither. */
export const clientStyle: NonNullable<ProtocolNarration["look"]> = (s, client) =>
  s.phase[client] === "holding" ? "done" : s.phase[client] === "waiting" ? "waits" : "free"

/** The lanes, state columns and sentences for shared-lock clients and their server. */
export const sharedLockStyle = {
  look: (s, process) =>
    process === SERVER
      ? "free"
      : clientStyle(s, process),
  lanes: ([server = "", first = "", ...others]) => [first, server, ...others],
  state: {
    process: (s, process) => s.status[process] ?? "up",
    lock: (s, process) => process === SERVER ? clientsOf(s.state.server.held) : s.phase[process],
    queue: (s, process) => process === SERVER ? s.state.server.queue.map(({ client }: any) => client) : "–",
  },
  words: {
    acquire: ({ process }) => `${process} sends a request.`,
    release: ({ process }) => `${process} releases the lock.`,
    Acquire: onlyIf(
      (step) => isChanged(step) || isSent(step, "Granted"),
      ({ after, from }) => holds(after, from) ? `The server grants the request of ${from}.` : `${from} must wait.`,
    ),
    Granted: ({ process }) => `${process} receives the grant.`,
    Release: ({ from }) => `The server receives the release from ${from}.`,
    timeout: onlyIf(
      isChanged,
      ({ process, timer }) => process === SERVER ? `The lease of ${timer} expires.` : `The term of ${process} ends.`,
    ),
    tick: "Time passes.",
    pause: ({ process }) => `${process} is paused.`,
    resume: ({ process }) => `${process} resumes.`,
    crash: ({ process }) => process === SERVER ? "The server crashes." : `${process} crashes.`,
    restart: ({ process }) => process === SERVER ? "The server restarts." : `${process} restarts.`,
    stop: ({ process }) => `${process} crashes permanently.`,
  },
  claims: {
    notOvertaken: "no client is overtaken",
    noDeadlock: "no client waits forever",
    starvationFree: "every waiting client is eventually served",
  },
} as const satisfies ProtocolNarration & { readonly claims: { readonly [property: string]: string } }
