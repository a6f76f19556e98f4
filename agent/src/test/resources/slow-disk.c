// slow-disk FILE COMMAND...: becomes COMMAND, whose every fsync and fdatasync waits for as many milliseconds as FILE says.
// FILE may change or be missing at any time. A seccomp filter holds the calls, so this also works for static programs.
#define _GNU_SOURCE
#include <linux/filter.h>
#include <linux/seccomp.h>
#include <poll.h>
#include <signal.h>
#include <stddef.h>
#include <stdio.h>
#include <sys/ioctl.h>
#include <sys/prctl.h>
#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>

constexpr unsigned MAX_HELD = 256;
constexpr int CHECK_MILLIS = 5;

static long now_millis() {
    struct timespec now;
    clock_gettime(CLOCK_MONOTONIC, &now);
    return now.tv_sec * 1000 + now.tv_nsec / 1000000;
}

static long delay_millis(const char *path) {
    long millis = 0;
    FILE *file = fopen(path, "r");
    if (file != nullptr) {
        if (fscanf(file, "%ld", &millis) != 1) millis = 0;
        fclose(file);
    }
    return millis;
}

static int intercept_syncs() {
    struct sock_filter rules[] = {
        BPF_STMT(BPF_LD | BPF_W | BPF_ABS, offsetof(struct seccomp_data, nr)),
        BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, SYS_fsync, 2, 0),
        BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, SYS_fdatasync, 1, 0),
        BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_ALLOW),
        BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_USER_NOTIF),
    };
    struct sock_fprog filter = {sizeof rules / sizeof *rules, rules};
    prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0);
    return syscall(SYS_seccomp, SECCOMP_SET_MODE_FILTER, SECCOMP_FILTER_FLAG_NEW_LISTENER, &filter);
}

static void delay_syncs(int listener, const char *path) {
    struct { __u64 id; long since; } held[MAX_HELD];
    for (unsigned first = 0, end = 0;;) {
        struct pollfd calls = {listener, end - first < MAX_HELD ? POLLIN : 0, 0};
        struct seccomp_notif call = {};
        if (poll(&calls, 1, first == end ? -1 : CHECK_MILLIS) > 0 && ioctl(listener, SECCOMP_IOCTL_NOTIF_RECV, &call) == 0) {
            held[end % MAX_HELD].id = call.id;
            held[end++ % MAX_HELD].since = now_millis();
        }
        for (long due = now_millis() - delay_millis(path); first != end && held[first % MAX_HELD].since <= due; first++) {
            struct seccomp_notif_resp proceed = {.id = held[first % MAX_HELD].id, .flags = SECCOMP_USER_NOTIF_FLAG_CONTINUE};
            ioctl(listener, SECCOMP_IOCTL_NOTIF_SEND, &proceed);
        }
    }
}

int main(int count, char **arguments) {
    if (count < 3) {
        fputs("usage: slow-disk FILE COMMAND...\n", stderr);
        return 2;
    }
    pid_t command = getpid();
    int listener = intercept_syncs();
    pid_t child = listener < 0 ? -1 : fork();
    if (child < 0) {
        perror("slow-disk needs seccomp notifications (Linux 5.5)");
        return 1;
    }
    if (child == 0) {
        prctl(PR_SET_PDEATHSIG, SIGKILL);
        if (getppid() == command) delay_syncs(listener, arguments[1]);
        return 0;
    }
    // The command keeps this process id, so that signals reach it.
    execvp(arguments[2], arguments + 2);
    perror(arguments[2]);
    return 127;
}
