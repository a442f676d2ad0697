/** Calls a method of etcd's JSON gateway. */
export const callEtcd = async (
  { port }: { readonly port: number },
  method: string,
  body = {},
  milliseconds = 30_000,
): Promise<any> => {
  const response = await fetch(`http://127.0.0.1:${port}/v3/${method}`, {
    method: "POST",
    body: JSON.stringify(body),
    signal: AbortSignal.timeout(milliseconds),
  })
  if (!response.ok) throw new Error(await response.text())
  return response.json()
}
