/**
 * The safeguards of a failover protocol.
 *
 * @module
 */

/**
 * The rules of a safe failover. Each is on unless set to `false`.
 *
 * @category Failover
 */
export interface Safeguards {
  /** The primary responds only after all replicas have confirmed the request. */
  readonly waitsForCopies: boolean
  /** The primary continues without a replica only after the manager has removed it from the view. */
  readonly waitsForManager: boolean
  /** The manager promotes only a server that knows the latest view. */
  readonly comparesViews: boolean
  /** The manager includes the latest view when it rejects a server. */
  readonly tellsRefused: boolean
  /** Only a server that has the state is promoted. */
  readonly leadsWithState: boolean
  /** In a switchover, the primary first stops serving and hands over everything that it has. */
  readonly handsOver: boolean
  /** A server confirms no request from the primary of an earlier view. */
  readonly fences: boolean
}

/** The keys of the safeguards, for validating options. */
export const SAFEGUARD_KEYS: ReadonlyArray<string> = [
  "waitsForCopies",
  "waitsForManager",
  "comparesViews",
  "tellsRefused",
  "leadsWithState",
  "handsOver",
  "fences",
]
