/**
 * Transaction anomalies, under their names in the literature.
 *
 * @module
 */
import type { RecordedTransaction } from "./recorded-transaction.ts"

/**
 * An isolation phenomenon as named by Adya (1999) and by Adya, Liskov and O'Neil (2000): G0, G1a, G1b, G1c, G-single or
 * G2. `G-nonadjacent` is from Kingsbury and Alvaro, *Elle: Inferring Isolation Anomalies from Experimental
 * Observations* (VLDB 2020). A `-realtime` cycle includes a real-time dependency.
 *
 * @category Transactions
 */
export type Phenomenon =
  | "G1a"
  | "G1b"
  | CyclePhenomenon
  | `${CyclePhenomenon}-realtime`

/**
 * The phenomena that are cycles in the dependency graph.
 *
 * @category Transactions
 */
export type CyclePhenomenon = "G0" | "G1c" | "G-single" | "G-nonadjacent" | "G2"

/**
 * The common name of a transaction anomaly, such as `lost update` or `write skew`.
 *
 * - `read-uncommitted` forbids a garbage read, a duplicate write, incompatible orders, an internal inconsistency and a
 *   write cycle.
 * - `read-committed` also forbids an aborted or intermediate read, a dirty update and circular information flow.
 * - `snapshot-isolation` also forbids a non-repeatable read, a lost update, read skew and a long fork.
 * - `serializable` also forbids write skew and an anti-dependency cycle.
 * - The strict levels also forbid a stale read and a real-time violation.
 *
 * @category Transactions
 */
export type AnomalyName =
  | "garbage read"
  | "duplicate write"
  | "incompatible orders"
  | "internal inconsistency"
  | "aborted read"
  | "intermediate read"
  | "dirty update"
  | "non-repeatable read"
  | "lost update"
  | "write cycle"
  | "circular information flow"
  | "read skew"
  | "long fork"
  | "write skew"
  | "anti-dependency cycle"
  | "stale read"
  | "real-time violation"

/**
 * A violation of an isolation level, with the transactions that show it.
 *
 * @category Transactions
 */
export interface Anomaly<Transaction = RecordedTransaction> {
  readonly name: AnomalyName
  /** Its name in Adya's or Elle's classification, if it has one. */
  readonly phenomenon: Phenomenon | undefined
  /** The transactions involved. In a cycle, each depends on the previous one, and the first on the last. */
  readonly transactions: ReadonlyArray<Transaction>
  /** The index in the history of each of these {@link transactions}. {@link judgeTransactions} always sets it. */
  readonly indices?: ReadonlyArray<number>
  /** The other transactions that the {@link explanation} names, if any, with their indices in the history. */
  readonly cited?: ReadonlyArray<{ readonly index: number; readonly transaction: Transaction }>
  /** A description of the anomaly. `T0` is the first transaction of the history. */
  readonly explanation: string
}
