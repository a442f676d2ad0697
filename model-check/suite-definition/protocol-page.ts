/**
 * What the generated specification says of a protocol, beyond what its doc comments and its suite say: for readers who have two minutes.
 *
 * @module
 */
import type { ToldProtocol } from "../report/telling.ts"

export type { Happening, ToldProtocol, Words } from "../report/telling.ts"

/** The groups of protocols, in the order of the index. */
export type Group =
  | "commit"
  | "consensus"
  | "replication"
  | "service"
  | "lock"
  | "balance"
  | "tutorials"
  | "specifications"

/** How a protocol breaks, or seems to: the trace of a configuration, told as a story. */
export interface Story {
  /** Its address on the page: `everybody-waits`. */
  readonly id: string
  /** A headline that tells the end, in at most eight words. */
  readonly title: string
  /** A sentence or two that say why, in at most twenty words. */
  readonly why: string
  /** The end in words. */
  readonly end: string
  /** The rule that is missing; nothing where the protocol is as it should be. */
  readonly rule?: string
  /** What helps. */
  readonly helps?: string
  /** The troubles of the index that lead to it. */
  readonly troubles?: ReadonlyArray<string>
  /** The property whose trace it is: the violated one, unless given. */
  readonly property?: string
  /** How its trace is told, where the words or the rows of the page do not fit. */
  readonly telling?: Partial<ToldProtocol>
}

/** What is said of a configuration. */
export interface ToldConfiguration {
  /** What goes wrong in it, or what is different: its row in the table. */
  readonly fails?: string
  readonly story?: Story
}

/** What the page of a protocol says first. All else on it is folded. */
export interface ProtocolPage extends ToldProtocol {
  readonly group: Group
  /** What it is for, in at most twenty words. */
  readonly purpose: string
  /** How it does that, in a sentence or two. */
  readonly idea: string
  /** What is surprising about it: its line in the index. */
  readonly surprise: string
  /** Each in at most thirty words. */
  readonly promises: string
  readonly assumes: string
  readonly doesNotPromise: string
  readonly costs?: string
  /** The good case: the shortest way in a configuration to what one of its properties wants to be reached, or to a state as properties see it. */
  readonly good?: {
    readonly configuration: string
    readonly title: string
    readonly reaches: string | ((state: any) => boolean)
  }
  /** What lanes mean that wait, are done, or are undone. */
  readonly looks?: { readonly waits?: string; readonly done?: string; readonly undone?: string }
  /** Properties in words: `agreement: "all decide alike"`. */
  readonly claims?: { readonly [property: string]: string }
  /** By the names of configurations. */
  readonly configurations: { readonly [name: string]: ToldConfiguration }
  /** What to read next: the names of suites, and why. */
  readonly next?: { readonly [suite: string]: string }
}
