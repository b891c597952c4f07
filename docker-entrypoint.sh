#!/bin/sh
# Writes zoo.cfg and myid from the variables of ZooKeeper's official image if these files are missing, and runs a command.
set -ef

official="ZOO_CONF_DIR ZOO_DATA_DIR ZOO_DATA_LOG_DIR ZOO_LOG_DIR ZOO_TICK_TIME ZOO_INIT_LIMIT ZOO_SYNC_LIMIT ZOO_AUTOPURGE_PURGEINTERVAL
  ZOO_AUTOPURGE_SNAPRETAINCOUNT ZOO_MAX_CLIENT_CNXNS ZOO_STANDALONE_ENABLED ZOO_ADMINSERVER_ENABLED ZOO_4LW_COMMANDS_WHITELIST ZOO_CFG_EXTRA
  ZOO_SERVERS ZOO_MY_ID ZOO_PORT ZOO_LOG4J_PROP"

refuse() { echo "$1" >&2 && exit 2; }

# Lists in compose files, and --env-file, keep the quotes around a value.
for name in $official JVMFLAGS SERVER_JVMFLAGS; do
  eval "value=\${$name-}"
  case $value in \"*\"*\" | \'*\'*\') ;; \"*\" | \'*\') value=${value#?} && export "$name=${value%?}" ;; esac
done
# Kubernetes sets this variable for a service with the name zoo.
case ${ZOO_PORT-} in *://*) unset ZOO_PORT ;; esac

# The image lacks the folders of Bitnami's and Confluent's images, so they only exist if a volume is mounted there.
config=$ZOO_CONF_DIR/zoo.cfg
root=${ZOO_DATA_DIR%/data}
# Arguments: the folders for snapshots and for logs.
use_folders() {
  if [ -f "$config" ] && ! grep -qxF -e "dataDir=$1" "$config"; then return; fi
  if [ "$1" != "$ZOO_DATA_DIR" ] && [ -d "$ZOO_DATA_DIR/version-2" ]; then
    [ -d "$1/version-2" ] || return 0
    refuse "$ZOO_DATA_DIR and $1 both contain data; set ZOO_DATA_DIR=$1 and ZOO_DATA_LOG_DIR=$2, or remove that volume"
  fi
  export ZOO_DATA_DIR="$1"
  [ "$ZOO_DATA_LOG_DIR" != "$root/datalog" ] || export ZOO_DATA_LOG_DIR="$2"
}
confluent=$root/var/lib/zookeeper
if [ -d "$root/bitnami" ]; then
  use_folders "$root/bitnami/zookeeper/data" "$root/bitnami/zookeeper/data"
elif [ -d "$confluent/data" ] && [ ! -d "$confluent/log" ]; then
  use_folders "$confluent/data" "$confluent/data"
elif [ -d "$confluent/log" ] && [ ! -d "$confluent/data" ]; then
  refuse "$confluent/log is a volume, but $confluent/data is not; mount both"
elif [ -d "$confluent" ]; then
  use_folders "$confluent/data" "$confluent/log"
fi
for file in "$root/opt/bitnami/zookeeper/conf/zoo.cfg" "$root/etc/kafka/zookeeper.properties"; do
  [ ! -f "$file" ] || [ -f "$config" ] || refuse "$file: is not read; mount it as $config"
done

# Without a mount, /datalog is an anonymous volume, which has a random name and ends with its container. The logs then belong beside the snapshots,
# unless the volume has some already.
has_logs() { ls "$1/version-2" 2>/dev/null | grep -q '^log\.'; }
case $ZOO_DATA_LOG_DIR in /datalog | "${ZOO_CONF_DIR%/conf}/datalog")
  if [ -f "$config" ] && grep -qxF -e "dataLogDir=$ZOO_DATA_LOG_DIR" "$config"; then :
  elif has_logs "$ZOO_DATA_DIR"; then
    [ "${1-}" != zkServer.sh ] || [ "$ZOO_DATA_DIR" = "$ZOO_DATA_LOG_DIR" ] || ! has_logs "$ZOO_DATA_LOG_DIR" ||
      refuse "$ZOO_DATA_DIR and $ZOO_DATA_LOG_DIR both contain transaction logs, as after a start without that mount; move the unwanted files version-2/log.* away"
    export ZOO_DATA_LOG_DIR="$ZOO_DATA_DIR"
  elif [ -d "$ZOO_DATA_LOG_DIR/version-2" ] || grep -sF " $ZOO_DATA_LOG_DIR " /proc/self/mountinfo | grep -qvE '/[0-9a-f]{64}(/_data)? '; then :
  else export ZOO_DATA_LOG_DIR="$ZOO_DATA_DIR"
  fi
  ;;
esac

# The variables may name folders inside a volume. Commands other than the server do not need them.
mkdir -p "$ZOO_DATA_DIR" "$ZOO_DATA_LOG_DIR" "$ZOO_LOG_DIR" 2>/dev/null || true

# The server runs as the owner of the data folder. That is the user zookeeper, unless the file system does not let root change the owner. A container
# without capabilities cannot change the user either, and keeps root.
if [ "$(id -u)" = 0 ] && [ "${1-}" = zkServer.sh ]; then
  chown -R 1000:1000 "$ZOO_DATA_DIR" "$ZOO_DATA_LOG_DIR" "$ZOO_LOG_DIR" 2>/dev/null || true
  as_owner="setpriv --reuid $(stat -c %u "$ZOO_DATA_DIR") --regid $(stat -c %g "$ZOO_DATA_DIR") --clear-groups"
  [ "$($as_owner id -u 2>/dev/null || echo 0)" = 0 ] || exec $as_owner "$0" "$@"
fi

# Translates the variables of other images into those above, and into further lines. Bitnami writes ZOO_SERVERS without the keys.
lines=
others=$(env | grep -oE '^(ZOO(KEEPER)?_[^=]*|ALLOW_ANONYMOUS_LOGIN|KAFKA_OPTS|EXTRA_ARGS)=' | grep -vxF "$(printf '%s=\n' $official)" || true)
case ${ZOO_SERVERS:-=} in *=*) ;; *) others=ZOO_SERVERS ;; esac
if [ -n "$others" ]; then
  translated=$(PATH=$PATH:$(dirname "$0")/bin zoocheck image-variables)
  eval "$translated"
fi

if [ ! -f "$config" ]; then
  # zkServer.sh also finds the file in the working folder. In the image, that is a link to the data folder.
  [ -w "$ZOO_CONF_DIR" ] || config=zoo.cfg
  servers=${ZOO_SERVERS:-server.1=localhost:2888:3888;${ZOO_PORT:-2181}}
  # The image of ZooKeeper 3.4 has no ports for clients in its server.N lines.
  port=
  case $servers in
    *\;*) ;;
    *) case "$lines $ZOO_CFG_EXTRA" in *[cC]lientPort=*) ;; *) port=clientPort=${ZOO_PORT:-2181} ;; esac ;;
  esac
  case "$servers $port $lines $ZOO_CFG_EXTRA " in
    *[\;:=]"${ZOO_PORT-}"[!0-9]*) ;;
    *) [ -z "${ZOO_PORT-}" ] || echo "ZOO_PORT: has no effect, because other variables set the ports for clients" >&2 ;;
  esac
  # A line with the default would override the property in JVMFLAGS.
  words=$ZOO_4LW_COMMANDS_WHITELIST
  case "${JAVA_TOOL_OPTIONS-} ${JDK_JAVA_OPTIONS-} ${SERVER_JVMFLAGS-} ${JVMFLAGS-} ${_JAVA_OPTIONS-}" in
    *-Dzookeeper.admin.enableServer=false*) ZOO_ADMINSERVER_ENABLED=false ;;
  esac
  cat >"$config" <<END || { echo "$ZOO_DATA_DIR: let user $(id -u) write there" >&2 && exit 1; }
dataDir=$ZOO_DATA_DIR
dataLogDir=$ZOO_DATA_LOG_DIR
tickTime=$ZOO_TICK_TIME
initLimit=$ZOO_INIT_LIMIT
syncLimit=$ZOO_SYNC_LIMIT
autopurge.snapRetainCount=$ZOO_AUTOPURGE_SNAPRETAINCOUNT
autopurge.purgeInterval=$ZOO_AUTOPURGE_PURGEINTERVAL
maxClientCnxns=$ZOO_MAX_CLIENT_CNXNS
standaloneEnabled=$ZOO_STANDALONE_ENABLED
admin.enableServer=$ZOO_ADMINSERVER_ENABLED
$(printf '%s\n' $servers $port ${words:+"4lw.commands.whitelist=$words"} ${lines:+"$lines"} $ZOO_CFG_EXTRA)
END
  case "$lines $ZOO_CFG_EXTRA" in *[pP]assword=* | *superDigest=*) chmod 600 "$config" ;; esac
fi

# Prints N of each server.N line whose id and address match these patterns.
ids_of() {
  dynamic=$(sed -n 's/^dynamicConfigFile *= *//p' "$config")
  sed -nE "s/^server\.($1) *= *($2).*/\1/p" "$config" ${dynamic:+"$dynamic"} | sort -un | paste -sd ' ' -
}

# Prints the ids of the lines with 0.0.0.0, or else of those that share the most labels with the name of this host. Servers in several domains can
# have the same first label.
own_ids() {
  found=$(ids_of '[0-9]+' '0\.0\.0\.0:') name=$HOSTNAME.
  while [ -z "$found" ] && [ "$name" != "${name%.*}" ]; do
    name=${name%.*}
    pattern=$(echo "$name" | sed 's/\./\\./g')
    found=$(ids_of '[0-9]+' "$pattern:")
    [ -n "$found" ] || found=$(ids_of '[0-9]+' "$pattern\.")
  done
  echo "$found"
}

# Without ZOO_MY_ID, the id is that of the server.N line with the name of this host, or with 0.0.0.0. If the lines have other names, such as those of
# load balancers, the number of a pod in a stateful set counts: zookeeper-2 is server 3.
myid=$ZOO_DATA_DIR/myid
host=${HOSTNAME%%.*}
if [ ! -f "$myid" ] && [ -w "$ZOO_DATA_DIR" ]; then
  own=${ZOO_MY_ID:-$(own_ids)}
  case ${ZOO_MY_ID:-}:$own in :*" "*)
    refuse "$HOSTNAME: the lines of servers $own all match this host; set ZOO_MY_ID"
    ;;
  esac
  case $own:$host in :*-[0-9] | :*-[1-9][0-9])
    next=$((${host##*-} + 1)) sibling="${host%-*}-[0-9]+[.:]"
    [ -n "$(ids_of "$next" "$sibling")" ] || own=$(ids_of "$next" .)
    # A further pod of an ensemble would keep the default id, which belongs to another pod.
    if [ -z "$own" ] && [ -n "$(ids_of '[0-9]+' "$sibling")${KUBERNETES_SERVICE_HOST:+$(ids_of '[2-9]|[1-9][0-9]+' .)}" ]; then
      refuse "$host: no server.N line names this host; add its line to the members, or set ZOO_MY_ID"
    fi
    ;;
  esac
  echo "${own:-1}" >"$myid"
elif [ -r "$myid" ]; then
  kept=$(head -n 1 "$myid" | tr -cd 0-9) own=$(ids_of '[0-9]+' "${host}[.:]" 2>/dev/null)
  if [ "${ZOO_MY_ID:-$kept}" != "$kept" ]; then
    echo "$myid: contains $kept, so ZOO_MY_ID=$ZOO_MY_ID has no effect; correct one of them" >&2
  elif [ -n "$own" ] && [ -z "$(ids_of "$kept" "${host}[.:]|0\.0\.0\.0:")" ]; then
    echo "$myid: contains $kept, but the line of $host is server.${own%% *}; correct the line, or use another volume" >&2
  fi
fi

# As the first process, tini ends the processes that an interrupted health check leaves behind.
[ $$ != 1 ] || set -- tini -- "$@"
exec "$@"
