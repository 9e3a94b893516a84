// A library for LD_PRELOAD. Each thread that reads a clock rests SLOWDOWN - 1 times as long as it
// has worked, so that one load program can offer a node several times its capacity.
#define _GNU_SOURCE
#include <dlfcn.h>
#include <stdlib.h>
#include <time.h>
#include <unistd.h>

enum { work_microseconds_minimum = 150, rest_microseconds_maximum = 100000 };

static typeof(&clock_gettime) real_clock;

static long worked_microseconds(void) {
    struct timespec time;
    real_clock(CLOCK_THREAD_CPUTIME_ID, &time);
    return time.tv_sec * 1000000 + time.tv_nsec / 1000;
}

int clock_gettime(clockid_t clock, struct timespec *time) {
    static __thread long last;
    if (!real_clock) real_clock = dlsym(RTLD_NEXT, "clock_gettime");
    long span = worked_microseconds() - last;
    if (span > work_microseconds_minimum) {
        long rest = span * (SLOWDOWN - 1);
        usleep(rest < rest_microseconds_maximum ? rest : rest_microseconds_maximum);
        last = worked_microseconds();
    }
    return real_clock(clock, time);
}
