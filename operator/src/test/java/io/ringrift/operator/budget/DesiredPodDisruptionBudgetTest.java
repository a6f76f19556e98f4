package io.ringrift.operator.budget;

import static io.ringrift.operator.model.Clusters.electorate;
import static io.ringrift.operator.model.Clusters.model;
import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.policy.v1.PodDisruptionBudgetSpec;
import io.ringrift.operator.model.ClusterModel;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class DesiredPodDisruptionBudgetTest {
    private static final List<String> FIVE = List.of("demo-0", "demo-1", "demo-2", "demo-3", "demo-4");

    @ParameterizedTest
    @CsvSource({"3,2", "4,3", "5,3", "6,4", "100,51"})
    void underBullyAMajorityOfAllMembersStays(int replicas, int minAvailable) {
        PodDisruptionBudgetSpec budget = budget("{stage: 2, replicas: " + replicas + "}", 2);

        assertThat(budget.getMinAvailable().getIntVal()).isEqualTo(minAvailable);
        assertThat(budget.getMaxUnavailable()).isNull();
        assertThat(budget.getSelector().getMatchExpressions()).isEmpty();
        assertThat(budget.getUnhealthyPodEvictionPolicy()).isEqualTo("AlwaysAllow");
    }

    @ParameterizedTest
    @CsvSource({"3,2", "5,3", "7,4"})
    void underRaftAMajorityOfTheVotersStaysAndTheOthersAreFree(int voters, int minAvailable) {
        PodDisruptionBudgetSpec budget = budget("{stage: 4, replicas: 100, consensus: {voters: " + voters + "}}", 4);

        assertThat(budget.getMinAvailable().getIntVal()).isEqualTo(minAvailable);
        assertThat(budget.getSelector().getMatchExpressions())
                .singleElement()
                .satisfies(expression ->
                        assertThat(expression.getValues()).hasSize(voters).startsWith("demo-0", "demo-1"));
    }

    @Test
    void itIsTheModeThatCountsNotTheStageWhereTheyDiffer() {
        assertThat(budget("{stage: 4, replicas: 9, consensus: {mode: bully}}", 4)
                        .getMinAvailable()
                        .getIntVal())
                .isEqualTo(5);
    }

    @Test
    void noBudgetWhereItCouldOnlyBlockDrains() {
        assertThat(find("{stage: 0, replicas: 2}", 0)).isEmpty();
        assertThat(find("{stage: 4, replicas: 9, consensus: {voters: 1}}", 4)).isEmpty();
        assertThat(find(of(FIVE, Set.copyOf(FIVE), Set.of(), false)))
                .as("nobody ever came")
                .isEmpty();
        assertThat(find(of(FIVE, Set.of("demo-0", "demo-1", "demo-2"), Set.of(), false)))
                .as("the majority is gone already")
                .isEmpty();
        assertThat(find(new Electorate(FIVE, Set.of(), Set.copyOf(FIVE), List.of(FIVE), false, true, false)))
                .as("no workload ever worked")
                .isEmpty();
    }

    @Test
    void whatIsLeftOfAMajorityStaysWhereItHoldsTheOnlyCopy() {
        PodDisruptionBudgetSpec budget = find(of(FIVE, Set.of("demo-0", "demo-1", "demo-2"), Set.of(), true))
                .orElseThrow();
        assertThat(budget.getMinAvailable().getIntVal()).isEqualTo(3);
        assertThat(budget.getSelector().getMatchExpressions().getFirst().getValues())
                .containsExactly("demo-3", "demo-4");
    }

    @Test
    void whoComesBackWithoutTheLogIsNotCounted() {
        PodDisruptionBudgetSpec budget =
                find(of(FIVE, Set.of("demo-1"), Set.of(), true)).orElseThrow();
        assertThat(budget.getMinAvailable().getIntVal()).isEqualTo(3);
        assertThat(budget.getSelector().getMatchExpressions().getFirst().getValues())
                .containsExactly("demo-0", "demo-2", "demo-3", "demo-4");
    }

    @Test
    void agentsBesideAWorkloadThatIsNotReadyArePartOfTheMajority() {
        PodDisruptionBudgetSpec spare =
                find(of(FIVE, Set.of(), Set.copyOf(FIVE), false)).orElseThrow();
        assertThat(spare.getMinAvailable().getIntVal()).isZero();
        assertThat(spare.getUnhealthyPodEvictionPolicy()).as("two may go").isEqualTo("AlwaysAllow");

        PodDisruptionBudgetSpec closed = find(of(
                        FIVE, Set.of("demo-0", "demo-1"), Set.of("demo-2", "demo-3", "demo-4"), false))
                .orElseThrow();
        assertThat(closed.getMinAvailable().getIntVal()).isEqualTo(3);
        assertThat(closed.getUnhealthyPodEvictionPolicy()).as("none may").isEqualTo("IfHealthyBudget");
        assertThat(closed.getSelector().getMatchExpressions().getFirst().getValues())
                .as("but those that do not work")
                .containsExactly("demo-2", "demo-3", "demo-4");
    }

    @Test
    void theReadyOnesKeepTheMajorityAloneWhileOneOfThemCanStillGo() {
        PodDisruptionBudgetSpec budget = find(new Electorate(
                        FIVE, Set.of(), Set.of("demo-4"), List.of(FIVE), true, true, false))
                .orElseThrow();
        assertThat(budget.getMinAvailable().getIntVal()).isEqualTo(3);
        assertThat(budget.getSelector().getMatchExpressions()).isEmpty();
    }

    @Test
    void ofOneNodeNoMoreMayGoThanCanBeSpared() {
        var byNode = List.of(List.of("demo-3", "demo-1", "demo-2", "demo-0"), List.of("demo-4"));
        PodDisruptionBudgetSpec budget = find(new Electorate(
                        FIVE, Set.of(), Set.of("demo-1", "demo-2", "demo-3"), byNode, true, false, true))
                .orElseThrow();
        assertThat(budget.getSelector().getMatchExpressions().getFirst().getValues())
                .containsExactly("demo-0", "demo-2");
        assertThat(budget.getMinAvailable().getIntVal()).isEqualTo(2);
        assertThat(budget.getUnhealthyPodEvictionPolicy()).isEqualTo("IfHealthyBudget");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void anElectorThatBecomesReadyIsNotCountedTwice(boolean raft) {
        PodDisruptionBudgetSpec budget =
                find(of(FIVE, Set.of(), Set.of("demo-3", "demo-1"), raft)).orElseThrow();
        assertThat(budget.getMinAvailable().getIntVal()).isEqualTo(1);
        var left = budget.getSelector().getMatchExpressions().getLast();
        assertThat(left.getOperator()).isEqualTo("NotIn");
        assertThat(left.getValues()).containsExactly("demo-1", "demo-3");
    }

    @Test
    void withEachElectorThatLeavesTheBudgetIsThatOfThoseWhoStay() {
        Electorate all = of(FIVE, Set.of(), Set.copyOf(FIVE), true);

        assertThat(all.without("demo-7")).isEqualTo(all);
        assertThat(find(all.without("demo-0").without("demo-0")).orElseThrow().getUnhealthyPodEvictionPolicy())
                .as("another may go")
                .isEqualTo("AlwaysAllow");
        assertThat(find(all.without("demo-0").without("demo-3")))
                .isEqualTo(find(of(FIVE, Set.of("demo-0", "demo-3"), Set.of("demo-1", "demo-2", "demo-4"), true)))
                .hasValueSatisfying(closed ->
                        assertThat(closed.getMinAvailable().getIntVal()).isEqualTo(3));
    }

    private static Electorate of(List<String> electors, Set<String> absent, Set<String> unready, boolean raft) {
        List<List<String>> apart = electors.stream()
                .filter(elector -> !absent.contains(elector))
                .map(List::of)
                .toList();
        return new Electorate(electors, absent, unready, apart, true, !raft, raft);
    }

    private static PodDisruptionBudgetSpec budget(String spec, int stage) {
        return find(spec, stage).orElseThrow();
    }

    private static Optional<PodDisruptionBudgetSpec> find(String spec, int stage) {
        ClusterModel model = model(spec);
        return DesiredPodDisruptionBudget.of(model, electorate(model, stage)).map(budget -> budget.getSpec());
    }

    private static Optional<PodDisruptionBudgetSpec> find(Electorate electorate) {
        return DesiredPodDisruptionBudget.of(model(""), electorate).map(budget -> budget.getSpec());
    }
}
