/**
 * Obsolescence: which elements of a set or a bag can no longer affect a behaviour. A system compiles the `obsolete`
 * declarations of its processes into this form.
 *
 * @module
 */
import type { Actions } from "../actions/action.ts"

/** A receiver's reaction to a message. It is `unknown` if it depends on more than the receiver's state. */
export type Reception = "ignored" | "handled" | "deferred" | "unknown"

/** A process that declares which messages are obsolete. The checker trusts none of its declarations. */
export interface Receiver {
  readonly name: string
  /** The path of the variable that holds its local state. */
  readonly path: ReadonlyArray<string>
  /** Whether a message is addressed to it. No message has two receivers. */
  readonly receives: (message: any) => boolean
  readonly isObsolete: (state: any, message: any) => unknown
  readonly reception: (state: any, message: any) => Reception
}

/** The declarations of a model. */
export interface Obsolescence {
  /** The set or bag of messages in flight. */
  readonly variable: string
  readonly receivers: ReadonlyArray<Receiver>
  /**
   * The actions that may read ignored messages. An instance that ranges over such a message at most removes it, and any
   * other instance reads it only to remove it. An action that a variant has replaced loses this exemption.
   */
  readonly oblivious: Actions<any>
  /** Why even an ignored message affects the behaviours of this model, if it does. */
  readonly obstacle?: string | undefined
}
