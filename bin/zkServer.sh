#!/bin/sh
true /* For Yarn: Node.js skips everything up to the last line.
# Starts and stops a server, and prints its status, like ZooKeeper's script with the same name:
#   zkServer.sh [--config FOLDER] {start|start-foreground|stop|restart|status|health|continue|hand-over|ok-to-stop|version|print-cmd} [zoo.cfg]
zkscript=zkServer.sh
ZOOBINDIR=$(dirname "$(readlink -f "${BASH_SOURCE-$0}" 2>/dev/null || echo "${BASH_SOURCE-$0}")")
. "$ZOOBINDIR/zkRun.sh"
return
*/
require("./run-with-sh.js")
