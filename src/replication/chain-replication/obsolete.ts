/**
 * The messages that a server of a chain ignores forever.
 *
 * @module
 */
import type { StateOf } from "../../system/process/process.ts"
import type { ObsoleteRule } from "../obsolete.ts"
import type { ChainReplicationMessage } from "./message.ts"
import type { chainServer } from "./server.ts"

/** The view is durable and only grows, so it permanently fences off the messages of earlier views. */
export const obsoleteAtChainServer: ObsoleteRule<
  StateOf<ReturnType<typeof chainServer>>,
  typeof ChainReplicationMessage.Type
> = ({ count, sent, view }, message, { mayRestart }) => {
  switch (message._tag) {
    case "NewView":
    case "History":
      return message.view.number <= view.number
    case "Update":
      return message.view < view.number ||
        (!mayRestart && message.view === view.number && message.count <= count + sent.length)
    case "Acknowledge":
      return message.view < view.number || (!mayRestart && message.view === view.number && message.count <= count)
    case "VersionQuery":
    case "Version":
      return message.view < view.number
    default:
      return false
  }
}
