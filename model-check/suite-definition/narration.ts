/**
 * How a protocol narrates its traces: a sentence for each kind of event, and the rows and lanes of its diagrams.
 *
 * @module
 */

/** The displayed status of a process: free to proceed, blocked, done, undone (visibly to others), or down. */
export type LaneStatus = "free" | "waits" | "done" | "undone" | "down"

/** The details of a step, as passed to a narration function. */
export interface StepDetails {
  /** The affected process: the receiver of the message, the owner of the timer, or the process that crashes. */
  readonly process: string
  /** The sender, if the step concerns a message. */
  readonly from: string
  /** The message, if the step concerns one. */
  readonly message: any
  /** The name of the timer, if one fires. */
  readonly timer: string
  /** The arguments of the action. */
  readonly args: { readonly [name: string]: any }
  /** The states before and after. */
  readonly before: any
  readonly after: any
}

/**
 * Sentences by event name: the tag of a delivered message, the name of an input or fault, `timeout`, `lose`, or `start`
 * for the initial state. For a model without processes, the name of an action. Events without a sentence get a generic
 * one, as do the steps for which a function returns `undefined`. If a step also crashes its process, duplicates its
 * message or lets clocks drift, a second sentence is added that says so.
 */
export interface Sentences {
  readonly [event: string]: string | ((details: StepDetails) => string | undefined)
}

/** The narration and display settings of a protocol's traces. */
export interface ProtocolNarration {
  readonly words: Sentences
  /** The displayed status of a running process. */
  readonly look?: (state: any, process: string) => LaneStatus
  /** At most three named rows of the state table, evaluated per process. The explorer shows each entry of a list apart. */
  readonly state?: { readonly [row: string]: (state: any, process: string) => string | ReadonlyArray<string> }
  /** Orders the processes from left to right, overriding the order that minimises the length of arrows. */
  readonly lanes?: (processes: ReadonlyArray<string>) => ReadonlyArray<string>
  /** The participants of a model without processes, such as a load balancer's backends. Each gets a lane. */
  readonly parties?: {
    /** Their names, from left to right. */
    readonly names: (initial: any) => ReadonlyArray<string>
    /** The participants that a step affects. */
    readonly concerned: (happening: StepDetails) => ReadonlyArray<string>
  }
  /** Short labels for messages whose tags are too long for an arrow. */
  readonly labels?: { readonly [tag: string]: string }
}
