// A library for LD_PRELOAD. Each thread that reads a clock rests SLOWDOWN - 1 times as long as it
// has worked, so that one load program can offer a node several times its capacity.
#define _GNU_SOURCE
#include <dlfcn.h>
#include <stdlib.h>
#include <time.h>
#include <unistd.h>

enum { work_microseconds_minimum = 150, rest_microseconds_maximum = 100000 };

static typeof(&clock_gettime) real_clock;

static long microseconds(clockid_t clock) {
    struct timespec time;
    real_clock(clock, &time);
    return time.tv_sec * 1000000 + time.tv_nsec / 1000;
}

static void rest_if_due(void) {
    static __thread long worked, next_check;
    // Reading the thread's processor time takes a system call. One for each reading of a clock
    // would slow the work for a socket far more than the work for a message.
    if (microseconds(CLOCK_MONOTONIC) < next_check) return;
    long rest = (microseconds(CLOCK_THREAD_CPUTIME_ID) - worked) * (SLOWDOWN - 1);
    if (rest > work_microseconds_minimum * (SLOWDOWN - 1)) {
        usleep(rest < rest_microseconds_maximum ? rest : rest_microseconds_maximum);
        worked = microseconds(CLOCK_THREAD_CPUTIME_ID);
    }
    next_check = microseconds(CLOCK_MONOTONIC) + work_microseconds_minimum;
}

int clock_gettime(clockid_t clock, struct timespec *time) {
    if (!real_clock) real_clock = dlsym(RTLD_NEXT, "clock_gettime");
    rest_if_due();
    return real_clock(clock, time);
}
