/**
 * The network between nodes. It is unordered by default, and a call fails if its request or its reply does not arrive.
 *
 * @module
 */
import type { Actor, Lane, PendingEvent } from "../base/actor.ts"
import type { Delay } from "../base/delay.ts"
import type { Controller } from "../remote/controller.ts"
import type { Host } from "./host.ts"

/** What a report says about a packet. They are empty unless the execution is traced. */
export interface Texts {
  readonly text: string
  readonly label: string
  /** The call without its callee. */
  readonly payload?: string
}

/** A request or reply. */
export interface Packet {
  readonly kind: "request" | "reply"
  readonly caller: Actor
  readonly callee: Host
  /** Identifies the call among the events of its caller. */
  readonly serial: number
  readonly method: string
  /** The arguments of a request, or the result or error of a reply. */
  readonly data: unknown
  readonly content: number
  readonly stack: string | undefined
  readonly texts: Texts
  readonly deliver: () => void
  /** Rejects the call, unless it has settled. */
  readonly fail: () => void
}

/** Carries packets. A subclass decides which faults hit them. */
export abstract class Transport {
  protected readonly controller: Controller
  protected readonly hosts: ReadonlyMap<string, Host>
  /** The names on the two sides of the partition. */
  protected sides: readonly [ReadonlyArray<string>, ReadonlyArray<string>] | undefined

  constructor(controller: Controller, hosts: ReadonlyMap<string, Host>) {
    this.controller = controller
    this.hosts = hosts
  }

  abstract send(packet: Packet): void

  /** Lets the search crash a node in the middle of a step, just before a write, and returns whether it does. */
  abstract crashesBeforeWrite(host: Host): boolean

  /** Is called after each step. */
  stepped(): void {}

  /** Ends the faults of the network. */
  recover(): void {
    this.heal()
  }

  /** Replaces the partition. */
  partition(
    side: ReadonlyArray<string>,
    other: ReadonlyArray<string> = [...this.hosts.keys()].filter((name) => !side.includes(name)),
  ): void {
    this.heal()
    if (side.length === 0 || other.length === 0) return
    this.sides = [side, other]
    this.controller.injected("partition", side.join(", "))
    this.controller.trace?.note(undefined, `FAULT partition: ${side.join(", ")} | ${other.join(", ")}`, "partition")
  }

  heal(): void {
    if (this.sides !== undefined) this.controller.trace?.note(undefined, "the partition heals")
    this.sides = undefined
  }

  protected isPartitioned({ callee, caller }: Packet): boolean {
    if (this.sides === undefined) return false
    const [side, other] = this.sides
    return side.includes(caller.name)
      ? other.includes(callee.name)
      : other.includes(caller.name) && side.includes(callee.name)
  }

  /** Schedules the arrival of a packet, or the failure of its call. */
  protected post(
    { callee, caller, content, kind, serial, stack, texts: { label, text } }: Packet,
    run: () => void,
    fate?: PendingEvent["fate"],
    held?: Delay,
    lose?: () => void,
    lane?: Lane,
  ): void {
    const message = { remote: callee.actor, ordinal: Number(kind === "reply"), label: () => label, lose }
    const describe = (): string => text
    this.controller.schedule({ kind, actor: caller, serial, content, stack, run, describe, message, fate, held, lane })
  }
}
