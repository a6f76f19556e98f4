package com.example.shop;

import io.ringrift.client.LeadTask;
import io.ringrift.client.RingRift;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.stereotype.Component;

/** Runs only in the leader's pod, and is interrupted when that pod stops leading. */
@Component
class ReportTask implements LeadTask {
    private static final Logger LOG = LoggerFactory.getLogger(ReportTask.class);

    @Override
    public void run(RingRift cluster) throws InterruptedException {
        LOG.info("Reports started");
        try {
            while (true) {
                LOG.info("Reporting in epoch {}", cluster.epoch());
                Thread.sleep(5_000);
            }
        } finally {
            LOG.info("Reports stopped");
        }
    }
}
