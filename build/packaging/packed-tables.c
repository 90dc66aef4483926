/*
 * Tells the NativeAOT agent where its packed type tables are (ProgramPages.cs).
 *
 * The compiler names only their start. They are the last constants of its object file, and this file is linked directly after that one,
 * so its own constant marks their end. Both addresses are rounded inwards to whole pages.
 */
#include <stdint.h>
#include <unistd.h>

extern const char __dehydrated_data[] __attribute__((visibility("hidden")));

static const char end_marker __attribute__((section(".rodata"))) = 1;

void find_packed_tables(uintptr_t *start, uintptr_t *end)
{
    uintptr_t page = sysconf(_SC_PAGESIZE);

    *start = ((uintptr_t)__dehydrated_data + page - 1) / page * page;
    *end = (uintptr_t)&end_marker / page * page;
}
