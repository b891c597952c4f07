import java.util.Scanner;
import java.util.concurrent.*;
import org.apache.curator.framework.*;
import org.apache.curator.framework.recipes.cache.*;
import org.apache.curator.framework.recipes.locks.InterProcessMutex;
import org.apache.curator.framework.recipes.nodes.PersistentNode;
import org.apache.curator.retry.RetryForever;
import org.apache.zookeeper.CreateMode;

/** Each step creates a TTL node under a lock, and waits until a cache has it. An ephemeral node shows that the session goes on. */
public class WithCurator {
  static final long HOUR_MS = 3_600_000;

  public static void main(String[] arguments) throws Exception {
    try (var client = CuratorFrameworkFactory.newClient(arguments[0], new RetryForever(100))) {
      client.start();
      if (arguments[1].equals("work")) work(client);
      else check(client, Integer.parseInt(arguments[2]));
    }
  }

  static void work(CuratorFramework client) throws Exception {
    client.createContainers("/steps");
    client.create().orSetData().withMode(CreateMode.EPHEMERAL).forPath("/session");
    var lock = new InterProcessMutex(client, "/lock");
    var cached = new LinkedBlockingQueue<String>();
    try (var cache = CuratorCache.build(client, "/steps"); var input = new Scanner(System.in)) {
      cache.listenable().addListener(CuratorCacheListener.builder().forCreates(node -> cached.add(node.getPath())).build());
      cache.start();
      while (input.hasNextInt()) {
        int step = input.nextInt();
        lock.acquire();
        try {
          client.create().orSetData().withTtl(HOUR_MS).withMode(CreateMode.PERSISTENT_WITH_TTL).forPath("/steps/" + step);
        } finally {
          lock.release();
        }
        while (!cached.take().equals("/steps/" + step));
        if (client.checkExists().forPath("/session") == null) throw new AssertionError("the session has ended");
        System.out.println("done " + step);
      }
    }
  }

  static void check(CuratorFramework client, int steps) throws Exception {
    for (int step = 1; step <= steps; step++)
      if (client.checkExists().forPath("/steps/" + step) == null) throw new AssertionError("step " + step + " is missing");
    if (client.checkExists().forPath("/session") != null) throw new AssertionError("the session was closed, and its node is there");
  }
}
