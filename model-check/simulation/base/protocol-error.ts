/**
 * The error of the parsers of PostgreSQL's and Redis's protocols.
 *
 * @module
 */

/** The bytes are not those of the expected protocol. */
export class ProtocolError extends Error {
  override readonly message: string = "it speaks another protocol"
}
