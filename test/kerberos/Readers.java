import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.Watcher.Event.KeeperState;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.client.ZKClientConfig;

/** Logs in at each server with the JAAS sections Client0, Client1 and so on, and prints one line with the nodes that each login can read. */
public class Readers {
  public static void main(String[] args) throws Exception {
    for (String server : args[0].split(","))
      for (int login = 0; login < Integer.parseInt(args[1]); login++) {
        ZKClientConfig config = new ZKClientConfig();
        config.setProperty("zookeeper.sasl.clientconfig", "Client" + login);
        CountDownLatch answered = new CountDownLatch(1);
        ZooKeeper client = new ZooKeeper(server, 120_000, event -> {
          if (event.getState() == KeeperState.SaslAuthenticated || event.getState() == KeeperState.AuthFailed) answered.countDown();
        }, config);
        answered.await();
        List<String> readable = new ArrayList<>();
        for (int node = 0; node < Integer.parseInt(args[2]); node++)
          try {
            client.getData("/" + node, false, null);
            readable.add(String.valueOf(node));
          } catch (KeeperException.NoAuthException refused) {
            // The node is missing in the line.
          }
        System.out.println(String.join(",", readable));
      }
    System.exit(0);
  }
}
