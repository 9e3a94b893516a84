// Preloaded into nodes by mixed.py, to record the CPU time of the first thread's long iterations.
//
// The node's own figure is wall-clock time, which grows whenever another process has the core.
// The loop waits in `epoll_wait`, or in `poll` while it gathers input, so this measures from one
// wait to the next. Iterations without a wait between them count as one, which can only overstate.
//
// A timer on the thread's CPU clock samples the call stack, to show what a long iteration did.
#define _GNU_SOURCE
#include <dlfcn.h>
#include <execinfo.h>
#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/epoll.h>
#include <time.h>
#include <unistd.h>

// Shorter iterations are left out, because a line for each would slow the node down.
static const double recorded_seconds_minimum = 0.001;

// Only an iteration that has lasted so long is sampled, so that the others pay nothing for it.
static const double sampled_seconds_minimum = 0.004;
enum { samples_maximum = 64, depth_maximum = 64 };

static __typeof__(&epoll_wait) next_epoll_wait;
static __typeof__(&poll) next_poll;
static __thread int is_first_thread;
static int file;
static double began, began_cpu;
static void *stacks[samples_maximum][depth_maximum];
static int depths[samples_maximum];
static volatile sig_atomic_t samples_count, is_iterating;

static double seconds(clockid_t clock) {
    struct timespec time;
    clock_gettime(clock, &time);
    return time.tv_sec + time.tv_nsec / 1e9;
}

static void sample(int signal) {
    if (!is_iterating || samples_count == samples_maximum) return;
    if (seconds(CLOCK_THREAD_CPUTIME_ID) - began_cpu < sampled_seconds_minimum) return;
    depths[samples_count] = backtrace(stacks[samples_count], depth_maximum);
    samples_count++;
}

static void begin_sampling(void) {
    // The first call loads a library, which a signal handler must not do.
    backtrace(stacks[0], depth_maximum);
    struct sigaction action = {.sa_handler = sample, .sa_flags = SA_RESTART};
    struct sigevent event = {.sigev_notify = SIGEV_THREAD_ID, .sigev_signo = SIGPROF};
    event._sigev_un._tid = gettid();
    struct itimerspec period = {.it_interval.tv_nsec = 2000000, .it_value.tv_nsec = 2000000};
    timer_t timer;
    if (sigaction(SIGPROF, &action, NULL) != 0) abort();
    if (timer_create(CLOCK_THREAD_CPUTIME_ID, &event, &timer) != 0) abort();
    if (timer_settime(timer, 0, &period, NULL) != 0) abort();
}

__attribute__((constructor)) static void prepare(void) {
    next_epoll_wait = dlsym(RTLD_NEXT, "epoll_wait");
    next_poll = dlsym(RTLD_NEXT, "poll");
    is_first_thread = 1;
    file = open(getenv("ROOKERY_TEST_ITERATIONS"), O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0600);
    if (file < 0) abort();
    begin_sampling();
}

static void begin_iteration(void) {
    if (!is_first_thread) return;
    began = seconds(CLOCK_MONOTONIC);
    began_cpu = seconds(CLOCK_THREAD_CPUTIME_ID);
    samples_count = 0;
    is_iterating = 1;
}

// A line has the start and the end by the monotonic clock, and the CPU time, all in seconds. Then
// it has a word for each sample: the addresses of the calls, the innermost first.
static void end_iteration(void) {
    if (!is_first_thread) return;
    is_iterating = 0;
    double cpu = seconds(CLOCK_THREAD_CPUTIME_ID) - began_cpu;
    if (cpu < recorded_seconds_minimum) return;
    static char line[samples_maximum * depth_maximum * 20 + 100];
    char *end = line + sprintf(line, "%.6f %.6f %.6f", began, seconds(CLOCK_MONOTONIC), cpu);
    for (int number = 0; number < samples_count; number++)
        for (int depth = 0; depth < depths[number]; depth++)
            end += sprintf(end, "%c%p", depth ? ',' : ' ', stacks[number][depth]);
    if (dprintf(file, "%s\n", line) < 0) abort();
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
