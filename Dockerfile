# A server with the variables, folders and commands of ZooKeeper's official image.
FROM node:24-trixie-slim AS build
WORKDIR /build
COPY . .
RUN npm ci --ignore-scripts && npm pack && npm install --global ./zoocheck-*.tgz

FROM node:24-trixie-slim
ENV ZOO_CONF_DIR=/conf \
    ZOO_DATA_DIR=/data \
    ZOO_DATA_LOG_DIR=/datalog \
    ZOO_LOG_DIR=/logs \
    ZOO_TICK_TIME=2000 \
    ZOO_INIT_LIMIT=5 \
    ZOO_SYNC_LIMIT=2 \
    ZOO_AUTOPURGE_PURGEINTERVAL=0 \
    ZOO_AUTOPURGE_SNAPRETAINCOUNT=3 \
    ZOO_MAX_CLIENT_CNXNS=60 \
    ZOO_STANDALONE_ENABLED=true \
    ZOO_ADMINSERVER_ENABLED=true \
    ZOOCFGDIR=/conf \
    PATH=$PATH:/zoocheck/bin
# Existing health checks and scripts use nc, wget, curl and gosu, which the official image has. Logins with Kerberos need the library.
RUN apt-get update \
 && apt-get install --yes --no-install-recommends curl=8.* gosu=1.* libgssapi-krb5-2=1.* netcat-openbsd=1.* tini=0.* wget=1.* \
 && rm -rf /var/lib/apt/lists/* \
 && groupmod --new-name zookeeper node \
 && usermod --login zookeeper node \
 && mkdir --mode 777 /conf /data /datalog /logs \
 && chown zookeeper:zookeeper /conf /data /datalog /logs
COPY --from=build /usr/local/lib/node_modules/zoocheck /zoocheck
COPY docker-entrypoint.sh /
WORKDIR /zoocheck
# npm would silently leave out the optional package for Kerberos if it could not install it.
RUN node -e 'require("koffi").load("libgssapi_krb5.so.2")'
# Existing scripts call the commands by the folder of their release.
RUN ln -s /data/zoo.cfg . \
 && for patch in $(seq 0 20); do \
      for name in "zookeeper-3.4.$patch" $(seq -f "apache-zookeeper-3.%g.$patch-bin" 5 9); do ln -s zoocheck "/$name"; done; \
    done
VOLUME ["/data", "/datalog", "/logs"]
EXPOSE 2181 2888 3888 8080
# The check must not need a leader: Docker Swarm only tells the servers each other's addresses after it has passed.
HEALTHCHECK --start-period=10m CMD ["zkServer.sh", "health"]
ENTRYPOINT ["/docker-entrypoint.sh"]
CMD ["zkServer.sh", "start-foreground"]
