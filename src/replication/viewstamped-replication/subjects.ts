/**
 * The messages that a replica need not keep for an absent peer.
 *
 * @module
 */
import type { Subject } from "../../system/process/process.ts"
import { responseSubject } from "../response-subject.ts"
import type { ViewstampedReplicationMessage } from "./message.ts"

/** The subject of a replica's message. */
export const subjectOf = (message: typeof ViewstampedReplicationMessage.Type): Subject | undefined => {
  switch (message._tag) {
    // A backup that lacks a committed request defers every later Prepare and Commit, so its timer fires, and the view
    // change gives it the log. If it lacked an uncommitted one, heartbeats would keep it waiting forever.
    case "Prepare":
      return { name: "Prepare", rank: message.number, upTo: message.committed }
    // The response to a heartbeat may have a lower number than the one before.
    case "PrepareOk":
      return { name: `PrepareOk ${message.view}`, rank: message.number }
    case "Commit":
    case "Heartbeat":
    case "StartViewChange":
    case "DoViewChange":
    case "StartView":
    case "NewView":
      return message._tag
    case "Response":
    case "SessionExpired":
      return responseSubject(message)
    default:
      return undefined
  }
}
