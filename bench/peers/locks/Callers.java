import io.ringrift.client.Lock;
import io.ringrift.client.RingRift;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;

/** Reads rows from compare.py, and answers each with its grants: the begin and end in milliseconds, and the caller. */
final class Callers {
    private final long start = System.nanoTime();
    private final List<String> grants = new CopyOnWriteArrayList<>();
    private final RingRift client;
    private final String name;
    private final Duration wait;
    private final long hold;
    private final long millis;

    private Callers(RingRift client, String[] row) {
        this.client = client;
        name = row[1];
        wait = Duration.ofMillis(Long.parseLong(row[3]));
        hold = Long.parseLong(row[4]);
        millis = Long.parseLong(row[5]);
    }

    static void main() throws InterruptedException, ExecutionException {
        for (String line = IO.readln(); line != null; line = IO.readln()) {
            String[] row = line.split(" ", -1);
            Callers callers = new Callers(RingRift.builder().url(row[0]).build(), row);
            try (ExecutorService threads = Executors.newCachedThreadPool()) {
                List<Callable<Integer>> each = IntStream.range(0, Integer.parseInt(row[2]))
                        .<Callable<Integer>>mapToObj(caller -> () -> callers.compete(caller))
                        .toList();
                for (Future<Integer> done : threads.invokeAll(each)) {
                    done.get();
                }
            }
            IO.println(String.join(" ", callers.grants));
        }
    }

    private int compete(int caller) throws InterruptedException {
        while (now() < millis) {
            Optional<Lock> granted = client.tryLock(name, Duration.ofSeconds(30), wait);
            long began = now();
            if (granted.isPresent() && began < millis) {
                Thread.sleep(hold);
                grants.add(began + "," + now() + "," + caller);
            }
            granted.ifPresent(Lock::close);
        }
        return caller;
    }

    private long now() {
        return Duration.ofNanos(System.nanoTime() - start).toMillis();
    }
}
