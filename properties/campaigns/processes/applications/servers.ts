/** Applications with servers of their own. */
import { existsSync, readdirSync, realpathSync } from "node:fs"
import { dirname, join } from "node:path"
import { freePort } from "../real/ports.ts"
import { type Application, Unavailable } from "./application.ts"
import { fromMaven, fromPip, javaCommand } from "./download.ts"
import { workloadFile } from "./programs.ts"

/** Two brokers that keep their metadata in ZooKeeper. */
export const kafka: Application = {
  name: "kafka",
  version: "3.9.1",
  step: "creates a topic with two replicas, and writes ten records to it",
  fetch: fromMaven("org.apache.kafka:kafka_2.13:3.9.1", "org.slf4j:slf4j-reload4j:1.7.36"),
  start: async ({ zooKeeper, folder, write, serve }, jars) => {
    const addresses: string[] = []
    for (const id of [1, 2]) {
      const address = `127.0.0.1:${await freePort()}`
      const file = write(
        `server-${id}.properties`,
        `broker.id=${id}
listeners=PLAINTEXT://${address}
log.dirs=${join(folder, `logs-${id}`)}
zookeeper.connect=${zooKeeper}/kafka
default.replication.factor=2
`,
      )
      serve(`broker-${id}`, [...javaCommand(jars, "kafka.Kafka", { heapMb: 384 }), file])
      addresses.push(address)
    }
    return { command: [...javaCommand(jars, "WithKafka.java"), addresses.join(",")] }
  },
}

/** Two bookies. */
export const bookkeeper: Application = {
  name: "bookkeeper",
  version: "4.17.3",
  step: "creates a ledger with two replicas, and writes ten entries to it",
  fetch: fromMaven("org.apache.bookkeeper:bookkeeper-server:4.17.3"),
  start: async ({ zooKeeper, folder, write, serve, run }, jars) => {
    const metadata = `zk+hierarchical://${zooKeeper.replaceAll(",", ";")}/ledgers`
    const files: string[] = []
    for (const id of [1, 2]) {
      const file = write(
        `bookie-${id}.conf`,
        `metadataServiceUri=${metadata}
bookiePort=${await freePort()}
allowLoopback=true
advertisedAddress=127.0.0.1
journalDirectories=${join(folder, `journal-${id}`)}
ledgerDirectories=${join(folder, `ledgers-${id}`)}
`,
      )
      files.push(file)
    }
    await run("format", [
      ...javaCommand(jars, "org.apache.bookkeeper.bookie.BookieShell"),
      "-conf",
      files[0] ?? "",
      "metaformat",
      "-nonInteractive",
    ])
    for (const [index, file] of files.entries())
      serve(`bookie-${index + 1}`, [...javaCommand(jars, "org.apache.bookkeeper.server.Main"), "--conf", file])
    return { command: [...javaCommand(jars, "WithBookKeeper.java"), metadata] }
  },
}

/** HBase accesses private members of these packages by reflection, which Java forbids by default. */
const opened = ["java.lang", "java.nio", "sun.nio.ch", "java.util", "java.util.concurrent"].flatMap((name) => [
  "--add-opens",
  `java.base/${name}=ALL-UNNAMED`,
])

/** A master and a region server, on local files. */
export const hbase: Application = {
  name: "hbase",
  version: "2.6.4-hadoop3",
  step: "creates a table, and writes ten rows",
  fetch: fromMaven("org.apache.hbase:hbase-server:2.6.4-hadoop3"),
  start: async ({ zooKeeper, folder, write, serve }, jars) => {
    const settings = {
      "hbase.cluster.distributed": "true",
      "hbase.zookeeper.quorum": zooKeeper,
      "hbase.rootdir": `file://${join(folder, "data")}`,
      "hbase.tmp.dir": join(folder, "tmp"),
      "hbase.wal.provider": "filesystem",
      // Local files do not have the durability guarantees of HDFS, so HBase must not require them.
      "hbase.unsafe.stream.capability.enforce": "false",
      "hbase.master.port": await freePort(),
      "hbase.master.info.port": -1,
      "hbase.master.hostname": "localhost",
      "hbase.regionserver.port": await freePort(),
      "hbase.regionserver.info.port": -1,
      "hbase.regionserver.hostname": "localhost",
    }
    const properties = Object.entries(settings).map(([name, value]) => `<property><name>${name}</name><value>${value}</value></property>`)
    write("hbase-site.xml", `<configuration>\n${properties.join("\n")}\n</configuration>\n`)
    const command = (main: string, heapMb: number) => javaCommand(jars, main, { heapMb, flags: opened, configuration: folder })
    serve("master", [...command("org.apache.hadoop.hbase.master.HMaster", 384), "start"])
    serve("region-server", [...command("org.apache.hadoop.hbase.regionserver.HRegionServer", 384), "start"])
    return { command: command("WithHBase.java", 256) }
  },
}

const solrNode = `<solr>
  <solrcloud>
    <str name="host">127.0.0.1</str>
    <int name="hostPort">\${hostPort:}</int>
    <str name="hostContext">solr</str>
  </solrcloud>
</solr>
`

const solrConfiguration = `<config>
  <luceneMatchVersion>9.12</luceneMatchVersion>
  <requestHandler name="/select" class="solr.SearchHandler"/>
  <updateHandler class="solr.DirectUpdateHandler2"><updateLog/></updateHandler>
  <schemaFactory class="ClassicIndexSchemaFactory"/>
</config>
`

const solrSchema = `<schema name="steps" version="1.6">
  <fieldType name="string" class="solr.StrField"/>
  <fieldType name="long" class="solr.LongPointField" docValues="true"/>
  <field name="id" type="string" required="true"/>
  <field name="_version_" type="long"/>
  <uniqueKey>id</uniqueKey>
</schema>
`

/** SolrCloud with two nodes. */
export const solr: Application = {
  name: "solr",
  version: "9.10.1",
  step: "creates a collection with two replicas, and writes ten documents to it",
  // Solr's server is published as an archive, but not as a Maven library. The test framework contains the same server, and is a library.
  fetch: fromMaven("org.apache.solr:solr-test-framework:9.10.1"),
  start: async ({ zooKeeper, folder, write, serve }, jars) => {
    write("configuration/solrconfig.xml", solrConfiguration)
    write("configuration/schema.xml", solrSchema)
    for (const id of [1, 2]) {
      const home = dirname(write(`node-${id}/solr.xml`, solrNode))
      const flags = [`-DzkHost=${zooKeeper}/solr`, "-DcreateZkChroot=true", `-Dsolr.default.confdir=${join(folder, "configuration")}`]
      serve(`node-${id}`, [...javaCommand(jars, "SolrNode.java", { heapMb: 512, flags }), home, String(await freePort())])
    }
    return { command: [...javaCommand(jars, "WithSolr.java"), zooKeeper] }
  },
}

const superuser = { username: "postgres", password: "secret" }

/** Debian's folder with the PostgreSQL programs of each version. */
const debian = "/usr/lib/postgresql"

/** The folder with PostgreSQL's programs. @throws Unavailable if PostgreSQL is not installed */
const postgres = (): string => {
  const releases = existsSync(debian) ? readdirSync(debian).map((release) => join(debian, release, "bin")) : []
  const found = [...(process.env["PATH"] ?? "").split(":"), ...releases].find((folder) => existsSync(join(folder, "initdb")))
  if (found === undefined) throw new Unavailable("PostgreSQL is not installed")
  // A folder in the PATH can contain links to some of the programs only. The target of a link is in the folder that has all programs.
  return dirname(realpathSync(join(found, "initdb")))
}

/** Two PostgreSQL servers. Patroni elects the primary one in ZooKeeper. */
export const patroni: Application = {
  name: "patroni",
  version: "4.1.5",
  step: "writes a row into PostgreSQL, and changes the configuration of the cluster",
  fetch: async (name, signal) => {
    postgres()
    if (process.getuid?.() === 0) throw new Unavailable("PostgreSQL does not run as root; run the command as another user")
    return fromPip("patroni[zookeeper,psycopg2-binary]==4.1.5")(name, signal)
  },
  start: async ({ zooKeeper, folder, write, serve }, packages) => {
    const variables = { PYTHONPATH: packages }
    const databases: string[] = []
    const interfaces: string[] = []
    for (const id of [1, 2]) {
      const [database, api] = [`127.0.0.1:${await freePort()}`, `127.0.0.1:${await freePort()}`]
      const settings = {
        scope: "steps",
        name: `node-${id}`,
        zookeeper: { hosts: zooKeeper.split(",") },
        bootstrap: { dcs: { ttl: 30, loop_wait: 10, retry_timeout: 10 }, initdb: ["data-checksums", { encoding: "UTF8" }] },
        restapi: { listen: api, connect_address: api },
        postgresql: {
          listen: database,
          connect_address: database,
          data_dir: join(folder, `data-${id}`),
          bin_dir: postgres(),
          pgpass: join(folder, `pgpass-${id}`),
          authentication: { superuser, replication: superuser },
          parameters: { unix_socket_directories: folder },
          pg_hba: ["host all all 127.0.0.1/32 scram-sha-256", "host replication all 127.0.0.1/32 scram-sha-256"],
        },
      }
      // Patroni reads YAML, and every JSON text is also YAML.
      serve(`node-${id}`, ["python3", "-m", "patroni", write(`node-${id}.yml`, JSON.stringify(settings))], variables)
      databases.push(database)
      interfaces.push(api)
    }
    const primary = `postgresql://${superuser.username}:${superuser.password}@${databases.join(",")}/postgres?target_session_attrs=read-write`
    return { command: ["python3", workloadFile("with_patroni.py"), primary, `http://${interfaces[0]}/config`], variables }
  },
}
