import java.util.*;
import java.util.concurrent.*;
import org.apache.hadoop.ha.ActiveStandbyElector;
import org.apache.hadoop.ha.ActiveStandbyElector.ActiveStandbyElectorCallback;
import org.apache.zookeeper.ZooDefs;

/** Each step has a new standby take over from the active server, which it has to fence. The check does the same once more. */
public class WithHadoop {
  static final int SESSION_TIMEOUT_MS = 10_000;
  static final int RETRIES = 3;

  /** A server that takes part in the election under the number of its step. */
  static class Server implements ActiveStandbyElectorCallback {
    final CompletableFuture<Void> active = new CompletableFuture<>();
    final ActiveStandbyElector elector;
    volatile String fenced = "none";

    Server(String zooKeeper, int step) throws Exception {
      elector = new ActiveStandbyElector(zooKeeper, SESSION_TIMEOUT_MS, "/hadoop-ha/cluster", ZooDefs.Ids.OPEN_ACL_UNSAFE, List.of(), this, RETRIES, null);
      elector.ensureParentZNode();
      elector.joinElection(String.valueOf(step).getBytes());
    }

    public void becomeActive() {
      active.complete(null);
    }

    public void becomeStandby() {}

    public void enterNeutralMode() {}

    public void notifyFatalError(String message) {
      active.completeExceptionally(new AssertionError(message));
    }

    public void fenceOldActive(byte[] data) {
      fenced = new String(data);
    }

    /** Waits until it is active, after it has fenced the server of the step before. */
    void takeOver(int step) throws Exception {
      active.get();
      var expected = step == 1 ? "none" : String.valueOf(step - 1);
      if (!fenced.equals(expected)) throw new AssertionError("server " + step + " has fenced " + fenced + " and not " + expected);
    }
  }

  public static void main(String[] arguments) throws Exception {
    if (arguments[1].equals("work")) work(arguments[0]);
    else check(arguments[0], Integer.parseInt(arguments[2]));
    System.exit(0);
  }

  static void work(String zooKeeper) throws Exception {
    Server active = null;
    try (var input = new Scanner(System.in)) {
      while (input.hasNextInt()) {
        int step = input.nextInt();
        var standby = new Server(zooKeeper, step);
        if (active != null) active.elector.quitElection(true);
        standby.takeOver(step);
        active = standby;
        System.out.println("done " + step);
      }
    }
    active.elector.quitElection(true);
  }

  static void check(String zooKeeper, int steps) throws Exception {
    var next = new Server(zooKeeper, steps + 1);
    next.takeOver(steps + 1);
    next.elector.quitElection(false);
  }
}
