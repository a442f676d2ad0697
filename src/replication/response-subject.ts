/**
 * The responses that a server need not keep for an absent client.
 *
 * @module
 */
import type { Subject } from "../system/process/process.ts"
import type { ServiceMessage } from "./client.ts"

/** The subject of a server's message to a client, which waits only for its latest request. */
export const responseSubject = (
  message: (typeof ServiceMessage.cases)["Response" | "SessionExpired"]["Type"],
): Subject => ({ name: message._tag, rank: message._tag === "Response" ? message.sequence : message.upTo })
