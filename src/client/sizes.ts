/** The sizes of a client, which recipes find in the client object. They come from its transport, and are no option for applications. */
import { type ClientSizes, usualClientSizes } from "../base/sizes.ts"

/** The property that contains a client's sizes. Copies and proxies of the client also have this property. */
const property = Symbol("zoocheck/sizes")

export const setSizes = (client: object, sizes: ClientSizes): void => void Object.assign(client, { [property]: sizes })

/** The sizes of a client; the usual ones for an application's own object. */
export const sizesOf = (client: object): ClientSizes => (Reflect.get(client, property) as ClientSizes | undefined) ?? usualClientSizes
