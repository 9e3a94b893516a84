// Declarations that the Glibc overlay lacks, calls that Swift cannot make, a thread-local variable
// for the crash report, and CRC32C in hardware. Nothing else lives here.
#ifndef ROOKERY_CSYSTEM_H
#define ROOKERY_CSYSTEM_H

#include <crypt.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>
#include <sys/epoll.h>
#include <sys/eventfd.h>
#include <sys/random.h>
#include <sys/signalfd.h>
#include <sys/socket.h>
#include <time.h>
#include <unistd.h>

// GNU functions, declared by hand: defining _GNU_SOURCE here would change types that the overlay
// has already imported.
extern int malloc_trim(size_t padding);
extern int accept4(int descriptor, struct sockaddr *address, socklen_t *length, int flags);
extern char *strptime(const char *text, const char *format, struct tm *parts);

// Calls a variadic function, such as curl_easy_setopt, with one number or address.
static inline int csystem_call_variadic(intptr_t function, void *handle, int name, long value) {
    return ((int (*)(void *, int, ...))function)(handle, name, value);
}

// Zeros from which ByteWriter copies a small new buffer. Swift does that faster than it
// allocates an uninitialized array.
#define CSYSTEM_BLANK_BYTES 2048
static inline const uint8_t *csystem_blank(void) {
    static const uint8_t blank[CSYSTEM_BLANK_BYTES];
    return blank;
}

// Asks the processor to load the bytes into its cache, and does not wait for them.
static inline void csystem_prefetch(const void *bytes, size_t count) {
    for (size_t offset = 0; offset < count; offset += 64) {
        __builtin_prefetch((const char *)bytes + offset);
    }
}

// Adds `count` to an aligned counter in one step, and returns its value before.
static inline intptr_t csystem_fetch_add(void *counter, intptr_t count) {
    return __atomic_fetch_add((intptr_t *)counter, count, __ATOMIC_RELAXED);
}

// Records the log entry that this thread is applying. The index 0 stands for none.
extern void csystem_set_applying(uint64_t group, uint64_t index, uint64_t era);
// Names that entry on standard error, if there is one. A signal handler may call it.
extern void csystem_report_applying(void);

// CRC32C (Castagnoli) over `count` bytes, continuing from `crc`. 0 and 0 for an empty input.
#if defined(__x86_64__)
__attribute__((target("sse4.2,pclmul"))) static inline uint32_t csystem_crc32c_hardware(
    uint32_t crc, const uint8_t *bytes, size_t count) {
    typedef long long pair __attribute__((vector_size(16)));
    uint64_t state = ~crc;
    // The instruction takes three cycles, so three lanes of 512 bytes run side by side. A product
    // with x^(8n - 33) modulo the polynomial moves the sum of a lane n bytes on.
    for (; count >= 3 * 512; bytes += 3 * 512, count -= 3 * 512) {
        uint64_t sums[3] = {state, 0, 0}, word;
        for (size_t offset = 0; offset < 512; offset += 8) {
#pragma unroll
            for (size_t lane = 0; lane < 3; lane++) {
                memcpy(&word, bytes + lane * 512 + offset, 8);
                sums[lane] = __builtin_ia32_crc32di(sums[lane], word);
            }
        }
        pair early = {sums[0], sums[1]}, factors = {0x170076FA, 0xDD7E3B0C};
        pair moved = __builtin_ia32_pclmulqdq128(early, factors, 0x00) ^
                     __builtin_ia32_pclmulqdq128(early, factors, 0x11);
        state = __builtin_ia32_crc32di(0, moved[0]) ^ sums[2];
    }
    while (count >= 8) {
        uint64_t word;
        memcpy(&word, bytes, 8);
        state = __builtin_ia32_crc32di(state, word);
        bytes += 8;
        count -= 8;
    }
    while (count > 0) {
        state = __builtin_ia32_crc32qi((uint32_t)state, *bytes);
        bytes += 1;
        count -= 1;
    }
    return ~(uint32_t)state;
}
static inline int csystem_has_crc32c(void) {
    return __builtin_cpu_supports("sse4.2") && __builtin_cpu_supports("pclmul");
}
#elif defined(__AARCH64EL__)
// The instructions are optional before ARMv8.1, so only these lines may use them, and only after
// the kernel has said that the processor has them.
static inline uint32_t csystem_crc32c_hardware(uint32_t crc, const uint8_t *bytes, size_t count) {
    uint32_t state = ~crc;
    for (; count >= 8; bytes += 8, count -= 8) {
        uint64_t word;
        memcpy(&word, bytes, 8);
        __asm__ volatile(".arch_extension crc\ncrc32cx %w0, %w0, %x1" : "+r"(state) : "r"(word));
    }
    for (; count > 0; bytes += 1, count -= 1) {
        uint32_t byte = *bytes;
        __asm__ volatile(".arch_extension crc\ncrc32cb %w0, %w0, %w1" : "+r"(state) : "r"(byte));
    }
    return ~state;
}
// Source: AT_HWCAP in elf.h, and HWCAP_CRC32 in asm/hwcap.h.
extern unsigned long getauxval(unsigned long type);
static inline int csystem_has_crc32c(void) { return (getauxval(16) & 1 << 7) != 0; }
#else
static inline uint32_t csystem_crc32c_hardware(uint32_t crc, const uint8_t *bytes, size_t count) {
    (void)bytes;
    (void)count;
    return crc;
}
static inline int csystem_has_crc32c(void) { return 0; }
#endif

#endif
