/**
 * Answers PostgreSQL's requests for a password: in clear, with MD5, or with SCRAM (RFC 5802).
 *
 * @module
 */
import { createHash, createHmac, pbkdf2Sync, randomUUID } from "node:crypto"
import { Fields, type Message, message } from "./postgres-messages.ts"

const REQUEST = { ok: 0, clear: 3, md5: 5, sasl: 10, saslContinue: 11, saslFinal: 12 }

const hmac = (key: Buffer, text: string): Buffer => createHmac("sha256", key).update(text).digest()
const md5 = (text: string, salt: Buffer | string): string => createHash("md5").update(text).update(salt).digest("hex")

const scramProof = (password: string, first: string, challenge: string): string => {
  const [nonce, salt, rounds] = challenge.split(",").map((field) => field.slice(2))
  const salted = pbkdf2Sync(password.normalize("NFKC"), Buffer.from(salt, "base64"), Number(rounds), 32, "sha256")
  const key = hmac(salted, "Client Key")
  const signature = hmac(createHash("sha256").update(key).digest(), `${first},${challenge},c=biws,r=${nonce}`)
  return `c=biws,r=${nonce},p=${Buffer.from(key.map((byte, index) => byte ^ signature[index])).toString("base64")}`
}

/** Returns the function that answers the messages `Authentication` of one connection. */
export const authenticator = (user: string, password: string): (request: Message) => Array<Message> => {
  const first = `n=,r=${randomUUID()}`
  return ({ body }) => {
    const fields = new Fields(body)
    switch (fields.int32()) {
      case REQUEST.ok:
      case REQUEST.saslFinal:
        return []
      case REQUEST.clear:
        return [message("p", password)]
      case REQUEST.md5:
        return [message("p", `md5${md5(md5(password, user), fields.rest)}`)]
      case REQUEST.sasl:
        return [message("p", "SCRAM-SHA-256", first.length + 3, Buffer.from(`n,,${first}`))]
      case REQUEST.saslContinue:
        return [message("p", Buffer.from(scramProof(password, first, fields.rest.toString())))]
      default:
        throw new Error("it must use the method trust, password, md5 or scram-sha-256")
    }
  }
}
