import org.apache.solr.embedded.*;

/** A node of SolrCloud with a home folder and a port. */
public class SolrNode {
  public static void main(String[] arguments) throws Exception {
    var configuration = JettyConfig.builder().setContext("/solr").setPort(Integer.parseInt(arguments[1])).build();
    var node = new JettySolrRunner(arguments[0], configuration);
    node.start();
    if (node.getCoreContainer() == null) System.exit(1);
    Thread.currentThread().join();
  }
}
