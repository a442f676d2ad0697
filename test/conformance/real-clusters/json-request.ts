import { request } from "node:http"
import { text } from "node:stream/consumers"

/**
 * Posts to a server on 127.0.0.1, and parses its response. It takes a fraction of the CPU time of `fetch`, which the
 * proxies in the same process need on a loaded machine.
 */
export const jsonRequest = (port: number, path: string, body = {}, timeout = 0): Promise<any> =>
  new Promise<any>((resolve, reject) => {
    const pending = request({ host: "127.0.0.1", port, path, method: "POST" }, resolve).on("error", reject)
    pending.setTimeout(timeout, () => pending.destroy(new Error("timed out"))).end(JSON.stringify(body))
  }).then(async (response) => {
    const content = await text(response)
    if (response.statusCode !== 200) throw new Error(content)
    return JSON.parse(content)
  })
