import java.time.Duration;
import java.util.*;
import java.util.concurrent.ExecutionException;
import java.util.stream.*;
import org.apache.kafka.clients.admin.*;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.*;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.TopicExistsException;
import org.apache.kafka.common.serialization.*;

/** Each step creates a topic and writes ten records to it. The check reads all topics. */
public class WithKafka {
  static final int RECORDS = 10;

  public static void main(String[] arguments) throws Exception {
    Map<String, Object> brokers = Map.of("bootstrap.servers", arguments[0]);
    if (arguments[1].equals("work")) work(brokers);
    else check(brokers, Integer.parseInt(arguments[2]));
  }

  static String topic(int step) {
    return "step-" + step;
  }

  static void work(Map<String, Object> brokers) throws Exception {
    var reliable = new HashMap<>(brokers);
    reliable.put("acks", "all");
    try (var admin = Admin.create(brokers);
        var producer = new KafkaProducer<>(reliable, new StringSerializer(), new IntegerSerializer());
        var input = new Scanner(System.in)) {
      while (input.hasNextInt()) {
        int step = input.nextInt();
        // Two brokers must have registered before a topic can have two replicas.
        while (admin.describeCluster().nodes().get().size() < 2) Thread.sleep(100);
        try {
          admin.createTopics(List.of(new NewTopic(topic(step), 1, (short) 2))).all().get();
        } catch (ExecutionException failure) {
          // An earlier attempt has created it, and its answer was lost.
          if (!(failure.getCause() instanceof TopicExistsException)) throw failure;
        }
        for (int number = 0; number < RECORDS; number++) producer.send(new ProducerRecord<>(topic(step), "step", number)).get();
        System.out.println("done " + step);
      }
    }
  }

  static void check(Map<String, Object> brokers, int steps) {
    var expected = IntStream.range(0, RECORDS).boxed().toList();
    try (var consumer = new KafkaConsumer<>(brokers, new StringDeserializer(), new IntegerDeserializer())) {
      for (int step = 1; step <= steps; step++) {
        var partition = new TopicPartition(topic(step), 0);
        consumer.assign(List.of(partition));
        consumer.seekToBeginning(List.of(partition));
        long end = consumer.endOffsets(List.of(partition)).get(partition);
        var found = new ArrayList<Integer>();
        while (consumer.position(partition) < end) consumer.poll(Duration.ofSeconds(1)).forEach(one -> found.add(one.value()));
        if (!found.equals(expected)) throw new AssertionError(topic(step) + " has " + found + " and not " + expected);
      }
    }
  }
}
