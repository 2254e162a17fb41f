/* Before Main, .NET unpacks megabytes of type data behind .bss. One call for all those pages is cheaper than a fault for each. */
#include <stdint.h>
#include <sys/mman.h>
#include <unistd.h>

enum { POPULATE_WRITE = 23 }; /* Linux 5.14. An older kernel refuses it, and the pages come one by one. */

extern char edata, end;

__attribute__((constructor)) static void prefault(void)
{
    uintptr_t first = (uintptr_t)&edata & -(uintptr_t)getpagesize();
    madvise((void *)first, (uintptr_t)&end - first, POPULATE_WRITE);
}
