/** The releases of Apache ZooKeeper that `npm run setup:apache` can install, and the folders in which it keeps their jars. */
import { join } from "node:path"
import { cacheDirectory } from "../../../packages/tla/tlc/installation.ts"

/** The release that is installed by default. */
export const apacheRelease = "3.9.4"

const logging = "org.slf4j:slf4j-simple:1.7.36"

/** The artifacts that each release needs besides `org.apache.zookeeper:zookeeper`, including one that prints the log. */
export const apacheReleases: ReadonlyMap<string, readonly string[]> = new Map([
  [
    apacheRelease,
    [
      "org.slf4j:slf4j-simple:2.0.13",
      "io.dropwizard.metrics:metrics-core:4.1.12.1",
      "commons-cli:commons-cli:1.5.0",
      "org.xerial.snappy:snappy-java:1.1.10.5",
    ],
  ],
  ["3.6.4", [logging, "io.dropwizard.metrics:metrics-core:3.2.5", "commons-cli:commons-cli:1.2", "org.xerial.snappy:snappy-java:1.1.7.7"]],
  ["3.5.10", [logging, "commons-cli:commons-cli:1.2"]],
  ["3.4.14", [logging]],
])

/** The folder with the jars of a release and of its dependencies. */
export const apacheFolder = (environment: Readonly<Record<string, string | undefined>>, release = apacheRelease): string =>
  join(cacheDirectory(environment), `apache-zookeeper-${release}`)
