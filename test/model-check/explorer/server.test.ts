import { once } from "node:events"
import { type IncomingMessage, request } from "node:http"
import { text } from "node:stream/consumers"
import { expect, it } from "vitest"
import { type RunningServer, serve } from "../../../model-check/explorer/server.ts"

/** Runs a server with the given handler for the duration of `use`. */
const served = async (use: (running: RunningServer) => Promise<void>, answer = async (query: unknown) => query) => {
  const browser = { main: "explore.js", files: new Map([["explore.js", "/* the script */"]]) }
  const running = await serve("a </title> <b>", 0, browser, { way: ["</script>"] }, answer)
  try {
    await use(running)
  } finally {
    running.close()
  }
}

/** Sends a request, optionally with another Host header, and returns the response. */
const send = async (address: string, { body = "", host = "", method = "GET" } = {}) => {
  const sent = request(address, { method, headers: host === "" ? {} : { host } }).end(body)
  const [response] = await once(sent, "response") as [IncomingMessage]
  return { status: response.statusCode, headers: response.headers, body: await text(response) }
}

it("requires the secret URL and a valid Host header", () =>
  served(async ({ address }) => {
    const { origin, port } = new URL(address)
    const query = { method: "POST", body: "{\"way\":[]}" }
    expect((await send(address)).status).toBe(200)
    expect((await send(address, { host: `localhost:${port}` })).status).toBe(200)
    expect(await send(`${address}ask`, query)).toMatchObject({ status: 200, body: query.body })
    expect(await send(`${address}explore.js`)).toMatchObject({ status: 200, body: "/* the script */" })
    expect((await send(`${address}other.js`)).status).toBe(404)

    expect((await send(address, { host: `example.org:${port}` })).status).toBe(403)
    expect((await send(`${address}ask`, { ...query, host: "example.org" })).status).toBe(403)
    for (const path of ["/", "/ask", "/version", "/explore.js"]) {
      expect((await send(`${origin}${path}`, path === "/ask" ? query : {})).status).toBe(404)
    }
    const { headers } = await send(address)
    expect(Object.keys(headers).filter((name) => name.startsWith("access-control"))).toEqual([])
  }))

it("redirects a ticket to the page only once", () =>
  served(async ({ address, ticket }) => {
    // oxlint-disable-next-line no-restricted-properties -- this is an HTTP path
    expect(await send(ticket)).toMatchObject({ status: 302, headers: { location: new URL(address).pathname } })
    expect((await send(ticket)).status).toBe(404)
  }))

it("escapes text from the model", () =>
  served(async ({ address }) => {
    const { body } = await send(address)
    expect(body).toContain("<title>a &lt;/title&gt; &lt;b&gt;</title>")
    expect(body.match(/<\/script>/g)).toHaveLength(1)
  }))

it("returns the error of a failed request", () =>
  served(
    async ({ address }) => {
      const wrong = await send(`${address}ask`, { method: "POST", body: "{\"way\":[]}" })
      expect(wrong).toMatchObject({ status: 500, body: "{\"error\":\"no such model\"}" })
    },
    () => Promise.reject(new Error("no such model")),
  ))
