import java.util.*;
import java.util.stream.*;
import org.apache.bookkeeper.client.api.*;
import org.apache.bookkeeper.conf.ClientConfiguration;

/** Each step creates a ledger and writes ten entries to it. The check reads all ledgers. */
public class WithBookKeeper {
  static final int ENTRIES = 10;
  static final byte[] PASSWORD = "secret".getBytes();

  public static void main(String[] arguments) throws Exception {
    try (var client = BookKeeper.newBuilder(new ClientConfiguration().setMetadataServiceUri(arguments[0])).build()) {
      if (arguments[1].equals("work")) work(client);
      else check(client, Integer.parseInt(arguments[2]));
    }
  }

  static void work(BookKeeper client) throws Exception {
    try (var input = new Scanner(System.in)) {
      while (input.hasNextInt()) {
        int step = input.nextInt();
        try (var ledger = create(client)) {
          for (int entry = 0; entry < ENTRIES; entry++) ledger.append(String.valueOf(step).getBytes());
        }
        System.out.println("done " + step);
      }
    }
  }

  static WriteHandle create(BookKeeper client) throws Exception {
    while (true) {
      try {
        return client.newCreateLedgerOp().withEnsembleSize(2).withWriteQuorumSize(2).withAckQuorumSize(2).withPassword(PASSWORD).execute().get();
      } catch (java.util.concurrent.ExecutionException failure) {
        // The bookies start at the same time as this program.
        if (!(failure.getCause() instanceof BKException why) || why.getCode() != BKException.Code.NotEnoughBookiesException) throw failure;
        Thread.sleep(100);
      }
    }
  }

  static void check(BookKeeper client, int steps) throws Exception {
    var complete = new HashSet<String>();
    try (var ledgers = client.newListLedgersOp().execute().get()) {
      for (long id : ledgers.toIterable()) {
        try (var ledger = client.newOpenLedgerOp().withLedgerId(id).withPassword(PASSWORD).execute().get()) {
          if (ledger.getLastAddConfirmed() != ENTRIES - 1) continue;
          var found = new HashSet<String>();
          try (var entries = ledger.read(0, ENTRIES - 1)) {
            for (var entry : entries) found.add(new String(entry.getEntryBytes()));
          }
          if (found.size() == 1) complete.addAll(found);
        }
      }
    }
    var missing = IntStream.rangeClosed(1, steps).mapToObj(String::valueOf).filter(step -> !complete.contains(step)).toList();
    if (!missing.isEmpty()) throw new AssertionError("the ledgers of these steps are missing or not complete: " + missing);
  }
}
