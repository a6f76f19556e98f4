package io.ringrift.agent.state.finished;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Optional;
import java.util.Random;
import java.util.TreeSet;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;

class SortedChunksProperties {
    @Property(tries = 30)
    void itBehavesLikeATreeSet(@ForAll long seed) {
        Random random = new Random(seed);
        SortedChunks<Integer> chunks = new SortedChunks<>(Integer::compare);
        TreeSet<Integer> tree = new TreeSet<>();
        for (int step = 0; step < 20_000; step++) {
            int number = random.nextInt(3_000);
            boolean grows = step / 5_000 % 2 == 0;
            if (grows && tree.add(number)) {
                chunks.add(number);
            } else if ((!grows || random.nextInt(9) == 0) && tree.remove(number)) {
                chunks.remove(number);
            }
            assertThat(chunks.firstFrom(other -> other < number)).isEqualTo(Optional.ofNullable(tree.ceiling(number)));
        }
        assertThat(chunks).containsExactlyElementsOf(tree);
        assertThat(chunks.descending()).containsExactlyElementsOf(tree.descendingSet());
    }
}
