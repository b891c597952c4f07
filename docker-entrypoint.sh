#!/bin/sh
# Writes zoo.cfg and myid from the variables of ZooKeeper's official image if these files are missing, and runs a command.
set -ef

# The variables may name folders inside a volume. Commands other than the server do not need them.
mkdir -p "$ZOO_DATA_DIR" "$ZOO_DATA_LOG_DIR" "$ZOO_LOG_DIR" 2>/dev/null || true

# The server runs as the owner of the data folder. That is the user zookeeper, unless the file system does not let root change the owner. A container
# without capabilities cannot change the user either, and keeps root.
if [ "$(id -u)" = 0 ] && [ "${1-}" = zkServer.sh ]; then
  chown -R 1000:1000 "$ZOO_DATA_DIR" "$ZOO_DATA_LOG_DIR" "$ZOO_LOG_DIR" 2>/dev/null || true
  as_owner="setpriv --reuid $(stat -c %u "$ZOO_DATA_DIR") --regid $(stat -c %g "$ZOO_DATA_DIR") --clear-groups"
  [ "$($as_owner id -u 2>/dev/null || echo 0)" = 0 ] || exec $as_owner "$0" "$@"
fi

config=$ZOO_CONF_DIR/zoo.cfg
if [ ! -f "$config" ]; then
  # zkServer.sh also finds the file in the working folder. In the image, that is a link to the data folder.
  [ -w "$ZOO_CONF_DIR" ] || config=zoo.cfg
  # A line with the default would override the property in JVMFLAGS.
  words=$ZOO_4LW_COMMANDS_WHITELIST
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
$(printf '%s\n' ${ZOO_SERVERS:-server.1=localhost:2888:3888;2181} ${words:+"4lw.commands.whitelist=$words"} $ZOO_CFG_EXTRA)
END
fi

# Prints N of the first server.N line whose id and address match these patterns.
id_of() {
  dynamic=$(sed -n 's/^dynamicConfigFile *= *//p' "$config")
  sed -nE "s/^server\.($1) *= *($2).*/\1/p" "$config" ${dynamic:+"$dynamic"} | head -n 1
}

# Without ZOO_MY_ID, the id is that of the server.N line with the name of this host, or with 0.0.0.0. If the lines have other names, such as those of
# load balancers, the number of a pod in a stateful set counts: zookeeper-2 is server 3.
myid=$ZOO_DATA_DIR/myid
if [ ! -f "$myid" ] && [ -w "$ZOO_DATA_DIR" ]; then
  host=${HOSTNAME%%.*}
  own=$(id_of '[0-9]+' "${host}[.:]|0\.0\.0\.0:")
  case $host in *-[0-9] | *-[1-9][0-9]) own=${own:-$(id_of $((${host##*-} + 1)) .)} ;; esac
  echo "${ZOO_MY_ID:-${own:-1}}" >"$myid"
elif [ -r "$myid" ] && [ "${ZOO_MY_ID:-$(cat "$myid")}" != "$(cat "$myid")" ]; then
  echo "$myid: contains $(cat "$myid"), so ZOO_MY_ID=$ZOO_MY_ID has no effect; correct one of them" >&2
fi

# As the first process, tini ends the processes that an interrupted health check leaves behind.
[ $$ != 1 ] || set -- tini -- "$@"
exec "$@"
