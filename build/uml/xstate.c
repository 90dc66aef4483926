// Lets user-mode Linux 6.1 run on a processor with AMX. It restores a process's registers from a buffer of a fixed size, which ends
// before the tile registers, and the host's kernel refuses any size but its own. No guest can use those registers, so zeros complete it.
#define _GNU_SOURCE
#include <cpuid.h>
#include <dlfcn.h>
#include <elf.h>
#include <string.h>
#include <sys/types.h>
#include <sys/uio.h>

// sys/ptrace.h would declare the function with variable arguments.
#define PTRACE_SETREGSET 0x4205
#define XSAVE_LEAF 0xd

static long (*original)(int, pid_t, void *, void *);
static unsigned int host_size;

// The stacks of user-mode Linux are too small for it, and only one thread traces.
static char whole[65536];

__attribute__((constructor)) static void prepare(void)
{
    unsigned int unused;
    original = dlsym(RTLD_NEXT, "ptrace");
    __get_cpuid_count(XSAVE_LEAF, 0, &unused, &host_size, &unused, &unused);
}

long ptrace(int request, pid_t process, void *address, void *data)
{
    const struct iovec *given = data;
    if (request != PTRACE_SETREGSET || address != (void *)NT_X86_XSTATE || given->iov_len >= host_size || host_size > sizeof whole)
        return original(request, process, address, data);
    memcpy(whole, given->iov_base, given->iov_len);
    struct iovec completed = { whole, host_size };
    return original(request, process, address, &completed);
}
