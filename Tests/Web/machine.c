// Preloaded into a node, this lets a check set the clocks, disk, memory and speed of its machine.
#define _GNU_SOURCE
#include <dlfcn.h>
#include <fcntl.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/socket.h>
#include <sys/statvfs.h>
#include <time.h>
#include <unistd.h>

#define REAL(name) static __typeof__(name) *real; if (!real) real = dlsym(RTLD_NEXT, #name)

// The file $ROOKERY_MACHINE. Zero changes nothing.
static volatile struct {
    long skipped_seconds, clock_seconds, sync_milliseconds, free_bytes, memory_bytes;
    long receive_microseconds;
} unchanged, *machine = &unchanged;

__attribute__((constructor)) static void map(void) {
    int file = open(getenv("ROOKERY_MACHINE"), O_RDONLY | O_CLOEXEC);
    machine = mmap(NULL, sizeof *machine, PROT_READ, MAP_SHARED, file, 0);
    if (machine == MAP_FAILED) abort();
}

int clock_gettime(clockid_t clock, struct timespec *time) {
    REAL(clock_gettime);
    int result = real(clock, time);
    if (clock == CLOCK_BOOTTIME) time->tv_sec += machine->skipped_seconds;
    if (clock == CLOCK_REALTIME) time->tv_sec += machine->clock_seconds;
    return result;
}

int fdatasync(int file) {
    REAL(fdatasync);
    for (long passed = 0; passed < machine->sync_milliseconds; passed += 10) usleep(10000);
    return real(file);
}

ssize_t recv(int connection, void *bytes, size_t count, int flags) {
    REAL(recv);
    if (machine->receive_microseconds) usleep(machine->receive_microseconds);
    return real(connection, bytes, count, flags);
}

int statvfs(const char *path, struct statvfs *disk) {
    REAL(statvfs);
    int result = real(path, disk);
    if (result == 0 && machine->free_bytes) disk->f_bavail = machine->free_bytes / disk->f_frsize;
    return result;
}

long sysconf(int name) {
    REAL(sysconf);
    long pages = machine->memory_bytes / getpagesize();
    return name == _SC_PHYS_PAGES && pages ? pages : real(name);
}
