import java.util.Scanner;
import org.apache.zookeeper.ZooKeeper;

/**
 * Sets a node with Apache's client, one write at a time. Each line of the input has a port and a number of writes. The answer is a line with the
 * time of each write in ms.
 */
public class SingleWrites {
  /** Java's compiler needs one core for some seconds, which the servers would lack. It has done most of its work after this many reads. */
  static final int FIRST_READS = 50_000;

  public static void main(String[] args) throws Exception {
    byte[] data = new byte[100];
    int reads = FIRST_READS;
    for (Scanner input = new Scanner(System.in); input.hasNextInt(); ) {
      StringBuilder times = new StringBuilder();
      try (ZooKeeper client = new ZooKeeper("127.0.0.1:" + input.nextInt(), 30_000, event -> {})) {
        // The first read also waits for the session.
        do client.exists("/0", false);
        while (--reads > 0);
        for (int left = input.nextInt(); left > 0; left--) {
          long began = System.nanoTime();
          client.setData("/0", data, -1);
          times.append((System.nanoTime() - began) / 1e6).append(' ');
        }
      }
      System.out.println(times);
    }
  }
}
