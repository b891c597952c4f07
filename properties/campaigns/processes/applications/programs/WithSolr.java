import java.util.*;
import java.util.stream.*;
import org.apache.solr.client.solrj.SolrQuery;
import org.apache.solr.client.solrj.impl.CloudSolrClient;
import org.apache.solr.client.solrj.request.CollectionAdminRequest;
import org.apache.solr.common.*;

/** Each step creates a collection and writes ten documents to it. The check counts the documents of all collections. */
public class WithSolr {
  static final int DOCUMENTS = 10;

  public static void main(String[] arguments) throws Exception {
    try (var client = new CloudSolrClient.Builder(List.of(arguments[0].split(",")), Optional.of("/solr")).build()) {
      if (arguments[1].equals("work")) work(client);
      else check(client, Integer.parseInt(arguments[2]));
    }
  }

  /** The number of nodes, which is 0 until the first one has prepared ZooKeeper. */
  static int nodes(CloudSolrClient client) {
    try {
      return client.getClusterState().getLiveNodes().size();
    } catch (SolrException notReady) {
      return 0;
    }
  }

  static void work(CloudSolrClient client) throws Exception {
    try (var input = new Scanner(System.in)) {
      while (input.hasNextInt()) {
        int step = input.nextInt();
        // Two nodes must have registered before a collection can have two replicas.
        while (nodes(client) < 2) Thread.sleep(100);
        var collection = "step-" + step;
        if (!client.getClusterState().hasCollection(collection)) CollectionAdminRequest.createCollection(collection, 1, 2).process(client);
        client.add(collection, IntStream.range(0, DOCUMENTS).mapToObj(id -> new SolrInputDocument("id", String.valueOf(id))).toList());
        client.commit(collection);
        System.out.println("done " + step);
      }
    }
  }

  static void check(CloudSolrClient client, int steps) throws Exception {
    for (int step = 1; step <= steps; step++) {
      long found = client.query("step-" + step, new SolrQuery("*:*")).getResults().getNumFound();
      if (found != DOCUMENTS) throw new AssertionError("collection step-" + step + " has " + found + " documents and not " + DOCUMENTS);
    }
  }
}
