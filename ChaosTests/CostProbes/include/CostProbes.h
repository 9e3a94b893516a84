// The calls of the program "costs" that Swift cannot make.
#ifndef ROOKERY_COST_PROBES_H
#define ROOKERY_COST_PROBES_H

#include <stddef.h>

// Requests to Callgrind. They do nothing outside of it, or if the build has not found its header.
void probes_start_instrumentation(void);
void probes_toggle_collection(void);
void probes_dump_profile(void);

// The bytes that the process has allocated and not freed.
size_t probes_heap_bytes(void);

int probes_fork(void);

#endif
