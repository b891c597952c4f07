import java.util.*;
import org.apache.hadoop.hbase.*;
import org.apache.hadoop.hbase.client.*;
import org.apache.hadoop.hbase.util.Bytes;

/** Each step creates a table and writes ten rows. The check reads all tables. */
public class WithHBase {
  static final int ROWS = 10;
  static final byte[] FAMILY = Bytes.toBytes("family");

  public static void main(String[] arguments) throws Exception {
    try (var connection = ConnectionFactory.createConnection(HBaseConfiguration.create())) {
      if (arguments[0].equals("work")) work(connection);
      else check(connection, Integer.parseInt(arguments[1]));
    }
  }

  static TableName table(int step) {
    return TableName.valueOf("step-" + step);
  }

  static void work(Connection connection) throws Exception {
    try (var admin = connection.getAdmin(); var input = new Scanner(System.in)) {
      while (input.hasNextInt()) {
        int step = input.nextInt();
        var description = TableDescriptorBuilder.newBuilder(table(step)).setColumnFamily(ColumnFamilyDescriptorBuilder.of(FAMILY));
        try {
          admin.createTable(description.build());
        } catch (TableExistsException already) {
          // An earlier attempt has created it, and its answer was lost.
        }
        try (var table = connection.getTable(table(step))) {
          for (int row = 0; row < ROWS; row++) table.put(new Put(Bytes.toBytes(row)).addColumn(FAMILY, null, Bytes.toBytes(step)));
        }
        System.out.println("done " + step);
      }
    }
  }

  static void check(Connection connection, int steps) throws Exception {
    for (int step = 1; step <= steps; step++) {
      int rows = 0;
      try (var table = connection.getTable(table(step)); var scanner = table.getScanner(FAMILY)) {
        for (var row : scanner) if (Bytes.toInt(row.value()) == step) rows++;
      }
      if (rows != ROWS) throw new AssertionError("table " + table(step) + " has " + rows + " rows and not " + ROWS);
    }
  }
}
