package io.ringrift.operator.leader;

/** Why a pod should not lead. */
public enum Lack {
    NOT_RUNNING("its workload is not running"),
    NOT_READY("its workload is not ready"),
    STOPPED_ASKING("its program has stopped asking to lead"),
    NOT_ASKING("its program does not ask to lead, while another pod's does");

    private final String words;

    Lack(String words) {
        this.words = words;
    }

    /** Completes a sentence about the pod after "because". */
    public String words() {
        return words;
    }
}
