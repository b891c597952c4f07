import org.apache.zookeeper.ZooKeeper;

/** Sets a node with Apache's client, one write at a time, and prints the time of each write in ms. Arguments: the port, and the number of writes. */
public class SingleWrites {
  public static void main(String[] args) throws Exception {
    int count = Integer.parseInt(args[1]);
    byte[] data = new byte[100];
    StringBuilder times = new StringBuilder();
    try (ZooKeeper client = new ZooKeeper("127.0.0.1:" + args[0], 30_000, event -> {})) {
      // Java compiles the client during the first writes, which are not counted.
      for (int number = -count; number < count; number++) {
        long began = System.nanoTime();
        client.setData("/0", data, -1);
        if (number >= 0) times.append((System.nanoTime() - began) / 1e6).append('\n');
      }
    }
    System.out.print(times);
  }
}
