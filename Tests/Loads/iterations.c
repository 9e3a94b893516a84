// Preloaded into nodes by mixed.py, to record the CPU time of the first thread's long iterations.
//
// The node's own figure is wall-clock time, which grows whenever another process has the core.
// The loop waits in `epoll_wait`, or in `poll` while it gathers input, so this measures from one
// wait to the next. Iterations without a wait between them count as one, which can only overstate.
#define _GNU_SOURCE
#include <dlfcn.h>
#include <fcntl.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/epoll.h>
#include <time.h>
#include <unistd.h>

// Shorter iterations are left out, because a line for each would slow the node down.
static const double recorded_seconds_minimum = 0.001;

static __typeof__(&epoll_wait) next_epoll_wait;
static __typeof__(&poll) next_poll;
static __thread int is_first_thread;
static int file;
static double began, began_cpu;

__attribute__((constructor)) static void prepare(void) {
    next_epoll_wait = dlsym(RTLD_NEXT, "epoll_wait");
    next_poll = dlsym(RTLD_NEXT, "poll");
    is_first_thread = 1;
    file = open(getenv("ROOKERY_TEST_ITERATIONS"), O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0600);
    if (file < 0) abort();
}

static double seconds(clockid_t clock) {
    struct timespec time;
    clock_gettime(clock, &time);
    return time.tv_sec + time.tv_nsec / 1e9;
}

static void begin_iteration(void) {
    if (!is_first_thread) return;
    began = seconds(CLOCK_MONOTONIC);
    began_cpu = seconds(CLOCK_THREAD_CPUTIME_ID);
}

// A line has the start and the end by the monotonic clock, and the CPU time, all in seconds.
static void end_iteration(void) {
    if (!is_first_thread) return;
    double cpu = seconds(CLOCK_THREAD_CPUTIME_ID) - began_cpu;
    if (cpu < recorded_seconds_minimum) return;
    if (dprintf(file, "%.6f %.6f %.6f\n", began, seconds(CLOCK_MONOTONIC), cpu) < 0) abort();
}

int epoll_wait(int descriptor, struct epoll_event *events, int count, int timeout) {
    end_iteration();
    int result = next_epoll_wait(descriptor, events, count, timeout);
    begin_iteration();
    return result;
}

int poll(struct pollfd *descriptors, nfds_t count, int timeout) {
    end_iteration();
    int result = next_poll(descriptors, count, timeout);
    begin_iteration();
    return result;
}
