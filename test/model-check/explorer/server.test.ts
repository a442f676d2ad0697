import { once } from "node:events"
import { type IncomingMessage, request } from "node:http"
import { text } from "node:stream/consumers"
import { expect, it } from "vitest"
import { type Running, serve } from "../../../model-check/explorer/server.ts"

/** Runs a server with the given handler for the duration of `use`. */
const served = async (use: (running: Running) => Promise<void>, answer = async (question: unknown) => question) => {
  const running = await serve("a </title> <b>", 0, "/* the script */", { way: ["</script>"] }, answer)
  try {
    await use(running)
  } finally {
    running.close()
  }
}

/** Sends a request, optionally with another Host header, and returns the response. */
const asked = async (address: string, { body = "", host = "", method = "GET" } = {}) => {
  const sent = request(address, { method, headers: host === "" ? {} : { host } }).end(body)
  const [response] = await once(sent, "response") as [IncomingMessage]
  return { status: response.statusCode, headers: response.headers, body: await text(response) }
}

it("requires the secret URL and a valid Host header", () =>
  served(async ({ address }) => {
    const { origin, port } = new URL(address)
    const question = { method: "POST", body: "{\"way\":[]}" }
    expect((await asked(address)).status).toBe(200)
    expect((await asked(address, { host: `localhost:${port}` })).status).toBe(200)
    expect(await asked(`${address}ask`, question)).toMatchObject({ status: 200, body: question.body })

    expect((await asked(address, { host: `example.org:${port}` })).status).toBe(403)
    expect((await asked(`${address}ask`, { ...question, host: "example.org" })).status).toBe(403)
    for (const path of ["/", "/ask", "/changes"]) {
      expect((await asked(`${origin}${path}`, path === "/ask" ? question : {})).status).toBe(404)
    }
    const { headers } = await asked(address)
    expect(Object.keys(headers).filter((name) => name.startsWith("access-control"))).toEqual([])
  }))

it("redirects a ticket to the page only once", () =>
  served(async ({ address, ticket }) => {
    expect(await asked(ticket)).toMatchObject({ status: 302, headers: { location: new URL(address).pathname } })
    expect((await asked(ticket)).status).toBe(404)
  }))

it("escapes text from the model", () =>
  served(async ({ address }) => {
    const { body } = await asked(address)
    expect(body).toContain("<title>a &lt;/title&gt; &lt;b&gt;</title>")
    expect(body.match(/<\/script>/g)).toHaveLength(1)
  }))

it("returns the error of a failed request", () =>
  served(
    async ({ address }) => {
      const wrong = await asked(`${address}ask`, { method: "POST", body: "{\"way\":[]}" })
      expect(wrong).toMatchObject({ status: 500, body: "{\"error\":\"no such model\"}" })
    },
    () => Promise.reject(new Error("no such model")),
  ))
