# Runs the command of the script that sources this file. Before that, the script sets `zkscript` to its own name, and ZOOBINDIR to this folder.

# The calling shell may have sourced the script. Then the command runs in a process of its own, and the calling shell continues after it. Only
# `start-foreground` replaces the shell, as in ZooKeeper. The command also gets those settings of the calling shell that are not exported.
if [ "$(readlink -f "$0" 2>/dev/null || echo "$0")" != "$ZOOBINDIR/$zkscript" ]; then
  zkrun() {
    export ZOOCFGDIR ZOOCFG ZOO_LOG_DIR ZOO_LOG_FILE ZOO_LOG4J_PROP ZOOPIDFILE ZOO_DATADIR_AUTOCREATE_DISABLE
    export SERVER_JVMFLAGS CLIENT_JVMFLAGS JVMFLAGS JMXDISABLE JMXPORT ZK_SERVER_HEAP
    exec "$ZOOBINDIR/$zkscript" "$@"
  }
  case " $* " in *" start-foreground "*) if [ -z "${ZOO_NOEXEC-}" ]; then zkrun "$@"; fi ;; esac
  (zkrun "$@")
  return
fi

# Environment files may use the syntax of bash, because ZooKeeper's scripts run in bash. Without bash, sh reads them.
if [ -z "${BASH_VERSION-}" ] && command -v bash >/dev/null 2>&1; then exec bash "$0" "$@"; fi

. "$ZOOBINDIR/zkEnv.sh"
if [ "$zkscript" != zkServer.sh ]; then exec "$zoocheck" apache-tool "$zkscript" "$@"; fi
case ${1-} in
  start | start-foreground | stop | restart | status | health | continue | hand-over | ok-to-stop | version | print-cmd) exec "$zoocheck" server "$@" ;;
esac
echo "Usage: $0 [--config <conf-dir>] {start|start-foreground|stop|version|restart|status|health|continue|hand-over|ok-to-stop|print-cmd} [zoo.cfg]" >&2
exit 2
