// Apache ZooKeeper's unchanged class FastLeaderElection as a subject. It needs a JDK 17 or later, and the jars of ZooKeeper 3.8 or 3.9:
//
//     CLASSPATH=/usr/share/java/zookeeper.jar npx zoocheck campaign --subject node_modules/zoocheck/examples/ApacheElection.java
//
// The class has three loops that block on queues. This adapter replaces the queues, and lets only one loop run at a time. A step ends when all
// loops wait. So no socket is opened, no real time passes, and the same inputs always have the same outputs.
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.lang.reflect.Field;
import java.nio.ByteBuffer;
import java.util.*;
import java.util.concurrent.*;
import java.util.regex.*;
import org.apache.zookeeper.jmx.*;
import org.apache.zookeeper.server.quorum.*;
import org.apache.zookeeper.server.quorum.QuorumPeer.*;
import org.apache.zookeeper.server.quorum.flexible.*;

public class ApacheElection {
    public static void main(String[] args) throws Exception {
        System.setProperty("zookeeper.admin.enableServer", "false");
        System.setProperty("org.slf4j.simpleLogger.defaultLogLevel", "error");
        // The standard output is only for answers, but some loggers write to it.
        var answers = System.out;
        System.setOut(System.err);
        // All servers would register the same name.
        MBeanRegistry.setInstance(new MBeanRegistry() {
            @Override public void register(ZKMBeanInfo bean, ZKMBeanInfo parent) {}
            @Override public void unregister(ZKMBeanInfo bean) {}
        });
        var servers = new HashMap<Long, Server>();
        var requests = new BufferedReader(new InputStreamReader(System.in));
        for (String line; (line = requests.readLine()) != null; answers.flush()) answers.println(answer(servers, Json.parse(line)));
    }

    static String answer(Map<Long, Server> servers, Json request) throws Exception {
        if (request.text("call").equals("parts"))
            return "{\"parts\":[\"election\"],\"keepsState\":true,\"supportsObservers\":true,\"supportsWeights\":true}";
        long id = request.number("server");
        if (request.text("call").equals("step")) servers.get(id).step(request.get("input"));
        else {
            var crashed = servers.put(id, new Server(id, request.get("settings")));
            if (crashed != null) crashed.inbox.abandon();
        }
        return servers.get(id).answer();
    }

    /** The queue of a loop that has its state in local variables, and so needs a thread. This thread and the main thread take turns. */
    static class Inbox<T> extends LinkedBlockingQueue<T> {
        private final Semaphore loopTurn = new Semaphore(0), mainTurn = new Semaphore(0);
        private Thread thread;
        /** The timeout of the loop's latest wait, until the answer has reported it. */
        Long timeoutMs;

        /** Starts the loop, and returns when it waits or has ended. */
        void begin(Callable<?> loop) {
            thread = new Thread(() -> {
                try {
                    loop.call();
                } catch (InterruptedException abandoned) {
                    return;
                } catch (Throwable failure) {
                    failure.printStackTrace();
                    System.exit(1);
                }
                thread = null;
                mainTurn.release();
            });
            thread.setDaemon(true);
            thread.start();
            mainTurn.acquireUninterruptibly();
        }

        /** Lets the loop run until it waits again. If the queue is empty, the loop sees a timeout. */
        void resume() {
            if (thread == null) return;
            loopTurn.release();
            mainTurn.acquireUninterruptibly();
        }

        void abandon() {
            if (thread != null) thread.interrupt();
        }

        @Override public T poll(long timeout, TimeUnit unit) throws InterruptedException {
            if (isEmpty()) {
                timeoutMs = unit.toMillis(timeout);
                mainTurn.release();
                loopTurn.acquire();
            }
            return poll();
        }
    }

    /** The queue of a loop without a state. Such a loop needs no thread: an error leaves it when the queue is empty. */
    static class Backlog<T> extends LinkedBlockingQueue<T> {
        private static final Error empty = new Error();

        void workOff(Runnable loop) {
            try {
                if (!isEmpty()) loop.run();
            } catch (Error error) {
                if (error != empty) throw error;
            }
        }

        @Override public T poll(long timeout, TimeUnit unit) {
            if (isEmpty()) throw empty;
            return poll();
        }
    }

    /** A server without disk and sockets. */
    static class Server extends QuorumPeer {
        final Inbox<Object> inbox = new Inbox<>();
        final Backlog<QuorumCnxManager.Message> arrived = new Backlog<>();
        final Backlog<Object> unsent = new Backlog<>();
        final List<String> outputs = new ArrayList<>();
        final long id;
        final QuorumVerifier members;
        final FastLeaderElection election;
        final Runnable receiver, sender;
        long lastZxid, epoch;

        @SuppressWarnings("unchecked")
        Server(long id, Json settings) throws Exception {
            this.id = id;
            members = membersIn(settings.get("ensemble").get("members"));
            setMyid(id);
            setLearnerType(members.getAllMembers().get(id).type);
            var network = new QuorumCnxManager(this, id, members.getAllMembers(), null, null, 0, false, 3, false) {
                @Override public Message pollRecvQueue(long timeout, TimeUnit unit) { return arrived.poll(timeout, unit); }

                @Override public void toSend(Long to, ByteBuffer bytes) {
                    if (to == id) arrive(id, bytes);
                    else outputs.add("{\"_tag\":\"Send\",\"to\":" + to + ",\"notification\":" + notificationText(bytes) + "}");
                }
            };
            // The class repeats its vote only if some send queue is empty. zoocheck simulates these queues, so one stays empty here.
            ((Map<Long, Object>) field(QuorumCnxManager.class, "queueSendMap").get(network)).put(id, new LinkedBlockingQueue<>());
            election = new FastLeaderElection(this, network);
            field(FastLeaderElection.class, "recvqueue").set(election, inbox);
            field(FastLeaderElection.class, "sendqueue").set(election, unsent);
            var messenger = field(FastLeaderElection.class, "messenger").get(election);
            receiver = (Runnable) field(messenger.getClass(), "wr").get(messenger);
            sender = (Runnable) field(messenger.getClass(), "ws").get(messenger);
        }

        @Override public long getLastLoggedZxid() { return lastZxid; }
        @Override public long getCurrentEpoch() { return epoch; }
        @Override public QuorumVerifier getQuorumVerifier() { return members; }
        @Override public QuorumVerifier configFromString(String text) { return members; }

        void step(Json input) {
            switch (input.text("_tag")) {
                case "LookForLeader" -> look(zxidIn(input), input.number("peerEpoch"));
                case "Received" -> arrive(input.number("from"), bytesOf(input.get("notification")));
                case "TimerEnded" -> inbox.resume();
                case "EpochRaised" -> updateElectionVote(input.number("peerEpoch"));
                default -> throw new IllegalArgumentException("FastLeaderElection has no input " + input.text("_tag"));
            }
            // A server also sends its votes to itself.
            do {
                arrived.workOff(receiver);
                if (!inbox.isEmpty()) inbox.resume();
                unsent.workOff(sender);
            } while (!arrived.isEmpty());
        }

        /** Does the part of QuorumPeer.startLeaderElection and QuorumPeer.run. */
        void look(long zxid, long peerEpoch) {
            lastZxid = zxid;
            epoch = peerEpoch;
            if (getCurrentVote() == null) setCurrentVote(new Vote(id, zxid, peerEpoch));
            setPeerState(ServerState.LOOKING);
            inbox.begin(() -> {
                setCurrentVote(election.lookForLeader());
                inbox.timeoutMs = null;
                return outputs.add("{\"_tag\":\"StopTimer\"}");
            });
        }

        void arrive(long from, ByteBuffer bytes) {
            try {
                var create = QuorumCnxManager.Message.class.getDeclaredConstructor(ByteBuffer.class, long.class);
                create.setAccessible(true);
                arrived.add(create.newInstance(bytes, from));
            } catch (ReflectiveOperationException failure) {
                throw new IllegalStateException(failure);
            }
        }

        String answer() {
            if (inbox.timeoutMs != null) outputs.add("{\"_tag\":\"SetTimer\",\"afterMs\":" + inbox.timeoutMs + "}");
            var vote = getPeerState() == ServerState.LOOKING ? election.getVote() : getCurrentVote();
            var text = "{\"state\":{\"state\":\"" + getPeerState() + "\",\"clock\":" + election.getLogicalClock()
                + ",\"vote\":{" + voteText(vote.getId(), vote.getZxid(), vote.getPeerEpoch()) + "}},\"outputs\":" + outputs + "}";
            inbox.timeoutMs = null;
            outputs.clear();
            return text;
        }
    }

    static Field field(Class<?> owner, String name) throws NoSuchFieldException {
        var field = owner.getDeclaredField(name);
        field.setAccessible(true);
        return field;
    }

    /** Lets Apache's classes read the members as lines of zoo.cfg. The addresses are never used. */
    static QuorumVerifier membersIn(Json members) throws Exception {
        var lines = new Properties();
        boolean isMajority = true;
        for (var member : members.parts().values()) {
            var id = member.text("id");
            lines.put("server." + id, "127.0.0.1:1:2:" + member.text("role"));
            if (member.text("role").equals("observer")) continue;
            lines.put("weight." + id, member.text("weight"));
            lines.merge("group." + member.text("group"), id, (others, one) -> others + ":" + one);
            isMajority &= member.number("weight") == 1 && member.number("group") == 0;
        }
        return isMajority ? new QuorumMaj(lines) : new QuorumHierarchical(lines);
    }

    static long zxidIn(Json owner) {
        return owner.get("zxid").number("epoch") << 32 | owner.get("zxid").number("counter");
    }

    static ByteBuffer bytesOf(Json note) {
        return ByteBuffer.allocate(44).putInt(ServerState.valueOf(note.text("state")).ordinal()).putLong(note.number("leader"))
            .putLong(zxidIn(note)).putLong(note.number("electionEpoch")).putLong(note.number("peerEpoch")).putInt((int) note.number("version"));
    }

    static String voteText(long leader, long zxid, long peerEpoch) {
        return "\"leader\":" + leader + ",\"zxid\":{\"epoch\":" + (zxid >> 32) + ",\"counter\":" + (zxid & 0xffffffffL) + "},\"peerEpoch\":" + peerEpoch;
    }

    static String notificationText(ByteBuffer bytes) {
        return "{\"state\":\"" + ServerState.values()[bytes.getInt(0)] + "\"," + voteText(bytes.getLong(4), bytes.getLong(12), bytes.getLong(28))
            + ",\"electionEpoch\":" + bytes.getLong(20) + ",\"version\":" + bytes.getInt(36) + ",\"configuration\":\"\"}";
    }

    /** A request of zoocheck, because the JDK cannot read JSON. The parts of a list have their positions as names. Escapes stay as they are. */
    record Json(String value, Map<String, Json> parts) {
        private static final Pattern token = Pattern.compile("\"((?:[^\"\\\\]++|\\\\.)*+)\"|[\\[\\]{}]|[\\w.+-]+");

        static Json parse(String line) { return next(token.matcher(line)); }

        /** Returns null at the end of an object or a list. */
        private static Json next(Matcher tokens) {
            tokens.find();
            var first = tokens.group();
            if (first.equals("}") || first.equals("]")) return null;
            if (!first.equals("{") && !first.equals("[")) return new Json(Objects.requireNonNullElse(tokens.group(1), first), Map.of());
            var parts = new LinkedHashMap<String, Json>();
            for (Json part; (part = next(tokens)) != null; )
                if (first.equals("{")) parts.put(part.value, next(tokens));
                else parts.put(String.valueOf(parts.size()), part);
            return new Json(null, parts);
        }

        Json get(String name) { return parts.get(name); }
        String text(String name) { return get(name).value; }
        long number(String name) { return Long.parseLong(text(name)); }
    }
}
