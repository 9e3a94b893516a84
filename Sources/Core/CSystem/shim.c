#include "CSystem.h"

static _Thread_local volatile uint64_t applying_group, applying_index, applying_era;

void csystem_set_applying(uint64_t group, uint64_t index, uint64_t era) {
    applying_group = group;
    applying_index = index;
    applying_era = era;
}

// Writes the text and the number before `end`, and returns their start. A signal handler may not
// call snprintf.
static char *prepend(char *end, const char *text, uint64_t number) {
    do {
        *--end = (char)('0' + number % 10);
        number /= 10;
    } while (number > 0);
    size_t length = strlen(text);
    return memcpy(end - length, text, length);
}

void csystem_report_applying(void) {
    if (applying_index == 0) return;
    char line[128];
    char *last = line + sizeof line - 1;
    *last = '\n';
    char *start = applying_era == 0 ? last : prepend(last, " era ", applying_era);
    start = prepend(start, " index ", applying_index);
    start = prepend(start, "crashed while applying g", applying_group);
    // The process is about to end, and has no other place to report a failure.
    ssize_t written = write(STDERR_FILENO, start, (size_t)(last + 1 - start));
    (void)written;
}

#ifdef PLANTED_FAULTS
// Where the coverage counters go unless LLVM_PROFILE_FILE is set. Without this, each run would
// leave a file default.profraw in its working directory.
const char __llvm_profile_filename[] = "/dev/null";
#endif
