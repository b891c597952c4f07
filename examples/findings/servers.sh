# Functions of the scripts in this folder. They start up to four servers on this machine, and remove all files at the end.
set -eu

program=${1-}
case $program in apache | zoocheck) ;; *) echo "usage: $0 apache|zoocheck" >&2; exit 2 ;; esac

repository=$(cd "$(dirname "$0")/../.." && pwd)
jars=${ZOOCHECK_APACHE_CLASSPATH:-/usr/share/java/zookeeper.jar:/usr/share/java/slf4j-simple.jar}
port=${PORT:-21810}
folder=$(mktemp -d)
declare -A pids=()

say() { printf '\n# %s\n' "$*"; }

client_port() { echo $((port + $1)); }

# Writes the configurations of servers 1 to N. Server 4 is an observer. `quorum_port_of_3` is the port at which the others look for server 3 if
# it leads.
configure() {
  local id other quorum role
  for ((id = 1; id <= $1; id++)); do
    mkdir -p "$folder/$id"
    # The scripts begin with two of three voters, which zoocheck allows only with this file.
    if [ "$program" = zoocheck ] && [ ! -e "$folder/$id/myid" ]; then touch "$folder/$id/initialize"; fi
    echo "$id" > "$folder/$id/myid"
    {
      printf '%s\n' tickTime=500 initLimit=10 "syncLimit=${sync_limit:-10}" "snapCount=${snap_count:-100000}" admin.enableServer=false 4lw.commands.whitelist=srvr
      if [ "$id" = 4 ]; then echo peerType=observer; fi
      if [ -n "${session_timeout-}" ]; then printf '%s\n' "minSessionTimeout=$session_timeout" "maxSessionTimeout=$session_timeout"; fi
      # By default, each log begins with 64 MiB of zeros, and the leader compares the sizes of logs and snapshots.
      echo preAllocSize=64
      printf '%s\n' "dataDir=$folder/$id" "clientPort=$(client_port "$id")" clientPortAddress=127.0.0.1
      for ((other = 1; $1 > 1 && other <= $1; other++)); do
        quorum=$((port + 10 + other))
        if [ "$other" = 3 ] && [ "$id" != 3 ]; then quorum=${quorum_port_of_3:-$quorum}; fi
        if [ "$other" = 4 ]; then role=observer; else role=participant; fi
        echo "server.$other=127.0.0.1:$quorum:$((port + 20 + other)):$role"
      done
    } > "$folder/$id/zoo.cfg"
  done
}

# Starts servers. Their output goes through a pipe, so that a full disk does not stop it.
start() {
  local id
  for id in "$@"; do
    if [ "$program" = apache ]; then
      java -cp "$jars" org.apache.zookeeper.server.quorum.QuorumPeerMain "$folder/$id/zoo.cfg" &> >(cat > "$folder/$id/output") &
    else
      "$repository/bin/zoocheck" server start-foreground "$folder/$id/zoo.cfg" &> >(cat > "$folder/$id/output") &
    fi
    pids[$id]=$!
  done
}

# Kills servers, as kill -9 does.
stop() {
  local id
  for id in "$@"; do
    kill -KILL "${pids[$id]}" 2> /dev/null || true
    wait "${pids[$id]}" 2> /dev/null || true
    unset "pids[$id]"
  done
}

finish() {
  stop "${!pids[@]}"
  rm -rf "$folder"
}
trap finish EXIT

runs() { kill -0 "${pids[$1]}" 2> /dev/null; }

# Prints the answer of a server to `srvr`. A server of Apache ZooKeeper that is starting can leave the connection open without an answer.
status() { exec 3<> "/dev/tcp/127.0.0.1/$(client_port "$1")" && echo srvr >&3 && timeout 5 cat <&3; }

# True if a server answers clients.
serves() { [[ "$(status "$1")" == *Mode:* ]] 2> /dev/null; }

leads() { [[ "$(status "$1")" == *"Mode: leader"* ]] 2> /dev/null; }

# True if a log of a server contains a text.
in_log() { grep -rq --include='log.*' "$2" "$folder/$1"; }

# Waits up to this number of seconds until a command succeeds.
within() {
  local tries
  for ((tries = 0; tries < 5 * $1; tries++)); do
    if "${@:2}" 2> /dev/null; then return 0; fi
    sleep 0.2
  done
  return 1
}

# Waits up to a minute until a command succeeds.
await() {
  if within 60 "$@"; then return 0; fi
  echo "not within a minute: $*" >&2
  tail -n 20 "$folder"/*/output >&2
  exit 2
}

# Runs a command of the shell, such as `client 1 create /a text`.
client() {
  local id=$1
  shift
  timeout 60 "$repository/bin/zoocheck" cli "127.0.0.1:$(client_port "$id")" "$@" 2>&1
}

# Opens a session on a server. It executes the commands that are written to file descriptor 4.
open_session() {
  mkfifo "$folder/commands"
  exec 4<> "$folder/commands"
  "$repository/bin/zoocheck" cli "127.0.0.1:$(client_port "$1")" < "$folder/commands" &> /dev/null &
  pids[session]=$!
}

# Audits the directories of all servers, prints the report, and ends with its exit code.
audit() {
  say "zoocheck audit data"
  local code=0
  (cd "$folder" && "$repository/bin/zoocheck" audit data [1-3]) || code=$?
  exit "$code"
}

# Compares the trees of these running servers with the leader's tree, prints the report, and ends with its exit code.
observe() {
  local id addresses=() code=0
  for id in "$@"; do addresses+=("127.0.0.1:$(client_port "$id")"); done
  say "zoocheck audit observe"
  "$repository/bin/zoocheck" audit observe --seconds 0 "$(IFS=, && echo "${addresses[*]}")" || code=$?
  exit "$code"
}
