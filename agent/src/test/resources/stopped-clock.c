// A library for LD_PRELOAD. While the first byte of the file STOPPED_CLOCK_FILE is not 0, the process's monotonic clock
// stays at its last reading. Afterwards it is right again. Unlike libfaketime's clock, it stops at once and never goes back.
#define _GNU_SOURCE
#include <dlfcn.h>
#include <fcntl.h>
#include <pthread.h>
#include <stdatomic.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <time.h>
#include <unistd.h>

constexpr long long BILLION = 1'000'000'000;

static const volatile char *stopped = "";
static atomic_llong last_nanos;

[[gnu::constructor]] static void map_switch() {
    const char *path = getenv("STOPPED_CLOCK_FILE");
    int file = path ? open(path, O_RDONLY) : -1;
    void *mapped = mmap(nullptr, 1, PROT_READ, MAP_SHARED, file, 0);
    if (mapped == MAP_FAILED) abort();
    close(file);
    stopped = mapped;
}

static long long to_nanos(const struct timespec *time) {
    return time->tv_sec * BILLION + time->tv_nsec;
}

static struct timespec from_nanos(long long nanos) {
    return (struct timespec){.tv_sec = nanos / BILLION, .tv_nsec = nanos % BILLION};
}

static int real_time(clockid_t clock, struct timespec *time) {
    static int (*next)(clockid_t, struct timespec *);
    if (!next) next = dlsym(RTLD_NEXT, "clock_gettime");
    return next(clock, time);
}

int clock_gettime(clockid_t clock, struct timespec *time) {
    int result = real_time(clock, time);
    if (result != 0 || clock != CLOCK_MONOTONIC) return result;
    long long last = last_nanos;
    if (*stopped) {
        *time = from_nanos(last);
    } else {
        while (last < to_nanos(time) && !atomic_compare_exchange_weak(&last_nanos, &last, to_nanos(time))) {}
    }
    return 0;
}

// The kernel's clock runs on, so deadlines are moved by the difference. Otherwise every timed wait would spin.
int pthread_cond_timedwait(pthread_cond_t *condition, pthread_mutex_t *mutex, const struct timespec *deadline) {
    static int (*next)(pthread_cond_t *, pthread_mutex_t *, const struct timespec *);
    if (!next) next = dlvsym(RTLD_NEXT, "pthread_cond_timedwait", "GLIBC_2.3.2");
    if (!next) next = dlsym(RTLD_NEXT, "pthread_cond_timedwait");
    struct timespec moved = *deadline, now;
    // A deadline on the wall clock has over a billion seconds.
    if (*stopped && deadline->tv_sec < BILLION && real_time(CLOCK_MONOTONIC, &now) == 0) {
        moved = from_nanos(to_nanos(deadline) + to_nanos(&now) - last_nanos);
    }
    return next(condition, mutex, &moved);
}
