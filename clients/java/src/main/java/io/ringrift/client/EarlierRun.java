package io.ringrift.client;

import io.ringrift.client.SweepSource.Item;
import java.util.List;
import java.util.Optional;

/**
 * What an earlier sweep of the same name has left. The new configs are compared with it before anything is added; those
 * that can be read only once are compared as they come.
 */
final class EarlierRun {
    private final SweepStatus status;
    private final SweepRequests requests;
    private final SweepLog log;
    private final String digest;
    /** How many configs the digest covers; 0 if it cannot be compared. */
    private final long digested;

    EarlierRun(SweepStatus status, SweepRequests requests, SweepLog log) {
        this.status = status;
        this.requests = requests;
        this.log = log;
        this.digest = status.json().path("digest").asText();
        this.digested = ConfigDigest.count(digest).orElse(0);
    }

    /**
     * Logs what will be reused. A record without items is removed, so a name is free once its items are gone.
     *
     * @return whether the earlier sweep is continued
     * @throws ApiException {@code ALREADY_EXISTS}, with the difference
     */
    boolean reattach(Api api, SweepSource source, Item first) {
        if (status.submitted() == 0) {
            return false;
        }
        if (status.unfinished() + status.keptResults() == 0) {
            WorkSelection.ofSweep(api, status.name()).delete();
            log.startsAfresh(status);
            return false;
        }
        Optional<SweepSource> again = source.again(status.type());
        if (again.isPresent()) {
            compareAll(api, again.get(), first);
        } else {
            requests.compare(api, first.options(), List.of(first));
            log.reattaches(status, ReuseTally.expected(status));
        }
        return true;
    }

    /** Compares the digests if this submitted item is the last that the record's digest covers. */
    void compareDigest(Item item) {
        if (differs(item)) {
            log.hadOtherConfigs();
        }
    }

    /** The agent compares the items that it has. Forgotten ones run again, so no result belongs to another config. */
    private boolean differs(Item item) {
        return item.number() == digested
                && status.forgotten() > 0
                && !item.digest().equals(digest)
                && !item.bytesDigest().equals(digest);
    }

    private void compareAll(Api api, SweepSource source, Item first) {
        long highest = status.json().path("highest_number").asLong();
        Submitter batches = new Submitter(refused -> {});
        ReuseTally tally = new ReuseTally();
        boolean hasOtherConfigs = false;
        long number = 0;
        while (requests.hasRecord() && (!batches.isEmpty() || (number < highest && source.hasNext()))) {
            while (batches.fitsOneRequest() && number < highest && source.hasNext()) {
                Item item = source.next();
                number = item.number();
                hasOtherConfigs |= differs(item);
                batches.add(item);
            }
            batches.sendSome(batch -> requests.compare(api, first.options(), batch))
                    .forEach(tally::add);
        }
        tally.addRest(source.size().orElse(number), status.submitted());
        log.reattaches(status, tally);
        if (hasOtherConfigs) {
            log.hadOtherConfigs();
        }
    }
}
