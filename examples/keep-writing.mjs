// Writes to the servers of `npx zoocheck ensemble --kill-leader-every 5`, and prints the longest pause so far.
import { connect, ensurePath, retry } from "zoocheck/client"

const client = await connect(process.argv[2] ?? "127.0.0.1:2181,127.0.0.1:2182,127.0.0.1:2183")
await retry(client, () => ensurePath(client, "/count"))
for (let count = 1, longest = 0; ; count += 1) {
  const began = performance.now()
  // `retry` repeats the write if the killed server is the client's own one.
  await retry(client, () => client.setData("/count", String(count)))
  longest = Math.max(longest, performance.now() - began)
  if (count % 1000 === 0) console.log(`${count} writes, longest pause ${Math.round(longest)} ms`)
}
