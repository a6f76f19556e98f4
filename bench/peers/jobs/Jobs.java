import io.ringrift.client.NewWork;
import io.ringrift.client.RingRift;
import java.time.Duration;
import java.util.Collections;
import java.util.stream.Stream;

/** The Java client's program for versions.py. */
final class Jobs {
    record Config(int bytes) {}

    private Jobs() {}

    static void main(String[] arguments) {
        RingRift client = RingRift.fromEnvironment();
        if (arguments.length > 0) {
            client.worker()
                    .on("java", work -> "~".repeat(work.configAs(Config.class).bytes()))
                    .run();
            return;
        }
        for (String line = IO.readln(); line != null; line = IO.readln()) {
            String[] words = line.split(" ", -1);
            int count = Integer.parseInt(words[0]);
            Config config = new Config(Integer.parseInt(words[1]));
            IO.println(count == 1 ? single(client, config) : sweep(client, config, count));
        }
    }

    private static int single(RingRift client, Config config) {
        String id = client.work().submit(NewWork.of("java").config(config)).id();
        return client.work().await(id, Duration.ofMinutes(1)).resultAs(String.class).length();
    }

    private static int sweep(RingRift client, Config config, int count) {
        try (Stream<String> results = client.work().sweep("java").mapAs(Collections.nCopies(count, config), String.class)) {
            return results.mapToInt(String::length).sum();
        }
    }
}
