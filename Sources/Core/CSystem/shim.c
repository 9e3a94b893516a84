#include "CSystem.h"

#ifdef PLANTED_FAULTS
// Where the coverage counters go unless LLVM_PROFILE_FILE is set. Without this, each run would
// leave a file default.profraw in its working directory.
const char __llvm_profile_filename[] = "/dev/null";
#endif
