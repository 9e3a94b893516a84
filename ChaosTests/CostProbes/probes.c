#include "CostProbes.h"

#include <malloc.h>
#include <unistd.h>

// The package must also build where Valgrind is not installed.
#if __has_include(<valgrind/callgrind.h>)
#include <valgrind/callgrind.h>
#else
#define CALLGRIND_START_INSTRUMENTATION
#define CALLGRIND_TOGGLE_COLLECT
#define CALLGRIND_DUMP_STATS
#endif

void probes_start_instrumentation(void) { CALLGRIND_START_INSTRUMENTATION; }
void probes_toggle_collection(void) { CALLGRIND_TOGGLE_COLLECT; }
void probes_dump_profile(void) { CALLGRIND_DUMP_STATS; }

size_t probes_heap_bytes(void) {
#if __GLIBC_PREREQ(2, 33)
    struct mallinfo2 heap = mallinfo2();
#else
    struct mallinfo heap = mallinfo();
#endif
    return heap.uordblks + heap.hblkhd;
}

int probes_fork(void) { return fork(); }
