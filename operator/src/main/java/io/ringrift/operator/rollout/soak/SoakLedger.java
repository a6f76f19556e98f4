package io.ringrift.operator.rollout.soak;

import io.ringrift.operator.api.SoakStatus;
import io.ringrift.operator.model.Incident;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * What soaks have counted. It is never cleared: a soak counts what came after its start, so a drill that restores the
 * start restores the counts too.
 *
 * @param incidents oldest first
 * @param unhealthy the total of the troubles that have ended since {@code unhealthyFrom}
 * @param plannedUntil nothing counts until then
 * @param checked empty unless a running soak depends on {@code failIf}
 */
public record SoakLedger(
        List<Incident> incidents,
        Duration unhealthy,
        Optional<Instant> unhealthyFrom,
        Optional<Instant> plannedUntil,
        Optional<Checked> checked) {
    public static final SoakLedger EMPTY =
            new SoakLedger(List.of(), Duration.ZERO, Optional.empty(), Optional.empty(), Optional.empty());

    private static final int KEPT_AT_LEAST = 10;

    /** The soak counts only until {@code failIf} last answered. */
    public record Checked(Instant until, boolean unanswered) {}

    /** @param status may be null */
    public static SoakLedger read(SoakStatus status) {
        if (status == null) {
            return EMPTY;
        }
        return new SoakLedger(
                status.incidents().stream()
                        .map(entry -> new Incident(entry.kind(), entry.member(), false, Instant.parse(entry.time())))
                        .toList(),
                Duration.ofMillis(status.unhealthyMillis() == null ? 0 : status.unhealthyMillis()),
                Optional.ofNullable(status.unhealthyFrom()).map(Instant::parse),
                Optional.ofNullable(status.plannedUntil()).map(Instant::parse),
                Optional.ofNullable(status.checkedUntil())
                        .map(until -> new Checked(Instant.parse(until), Boolean.TRUE.equals(status.unanswered()))));
    }

    /** Returns null if there is nothing to record. */
    public SoakStatus write() {
        if (equals(EMPTY)) {
            return null;
        }
        return new SoakStatus(
                incidents.stream()
                        .map(incident -> new SoakStatus.Entry(
                                incident.kind(),
                                incident.member(),
                                incident.time().toString()))
                        .toList(),
                unhealthyFrom.map(any -> unhealthy.toMillis()).orElse(null),
                unhealthyFrom.map(Instant::toString).orElse(null),
                plannedUntil.map(Instant::toString).orElse(null),
                checked.map(known -> known.until().toString()).orElse(null),
                isUnanswered() ? true : null);
    }

    /** Adds what is new and has happened since the soak's start. */
    public SoakLedger with(SoakInput input, Instant start, SoakLimits limits) {
        Optional<Instant> until =
                input.plannedUntil(start).filter(time -> !isPlanned(time)).or(() -> plannedUntil);
        List<Incident> unplanned = input.incidents().stream()
                .filter(incident -> !incident.shadow() && incident.time().isAfter(start))
                .filter(incident -> until.map(incident.time()::isAfter).orElse(true))
                .toList();
        List<Incident> all = new ArrayList<>(incidents);
        all.addAll(Incident.distinct(
                unplanned, all.isEmpty() ? Instant.EPOCH : all.getLast().time(), limits.gap()));
        int surplus = Math.max(0, all.size() - Math.max(KEPT_AT_LEAST, limits.maxIncidents() + 1));
        return new SoakLedger(List.copyOf(all.subList(surplus, all.size())), unhealthy, unhealthyFrom, until, checked);
    }

    /** Adds a trouble that has ended. A total that began before {@code from} is dropped. */
    public SoakLedger withTrouble(Instant began, Instant ended, Instant from) {
        return new SoakLedger(
                incidents,
                unhealthyAfter(from).plusMillis(Duration.between(began, ended).toMillis()),
                unhealthyFrom.filter(first -> !first.isBefore(from)).or(() -> Optional.of(began)),
                plannedUntil,
                checked);
    }

    public SoakLedger withChecked(Optional<Checked> latest) {
        return new SoakLedger(incidents, unhealthy, unhealthyFrom, plannedUntil, latest);
    }

    public boolean isUnanswered() {
        return checked.filter(Checked::unanswered).isPresent();
    }

    public boolean isPlanned(Instant time) {
        return plannedUntil.filter(until -> !time.isAfter(until)).isPresent();
    }

    /** From when things count: the soak's start, but no further back than its length. */
    public static Instant countsFrom(Instant start, SoakLimits limits, Instant now) {
        Instant earliest = now.minus(limits.length());
        return start.isAfter(earliest) ? start : earliest;
    }

    public List<Incident> incidentsAfter(Instant from) {
        return incidents.stream()
                .filter(incident -> incident.time().isAfter(from))
                .toList();
    }

    public Duration unhealthyAfter(Instant from) {
        return unhealthyFrom.filter(first -> !first.isBefore(from)).isPresent() ? unhealthy : Duration.ZERO;
    }

    /** Says how many there are, and names the last. */
    public static String describe(List<Incident> incidents) {
        return switch (incidents.size()) {
            case 0 -> "no incidents";
            case 1 -> "1 incident; " + incidents.getLast().describe();
            default -> incidents.size() + " incidents; " + incidents.getLast().describe();
        };
    }
}
