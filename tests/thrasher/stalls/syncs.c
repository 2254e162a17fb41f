/*
 * With this library in LD_PRELOAD, the file $SYNC_DELAYS decides how long a monitor's syncs take. disks.py changes that file while the
 * monitor runs.
 */
#define _GNU_SOURCE
#include <dlfcn.h>
#include <errno.h>
#include <fcntl.h>
#include <stdatomic.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>

struct delays {
    atomic_int each_ms;
    atomic_int next_ms;
};

static struct delays *delays;

__attribute__((constructor)) static void initialize(void)
{
    int descriptor = open(getenv("SYNC_DELAYS"), O_RDWR);
    delays = mmap(NULL, sizeof *delays, PROT_READ | PROT_WRITE, MAP_SHARED, descriptor, 0);
    if (delays == MAP_FAILED) {
        abort();
    }

    close(descriptor);
}

static int sync_slowly(long call, int descriptor)
{
    int milliseconds = delays->each_ms + atomic_exchange(&delays->next_ms, 0);
    struct timespec left = {milliseconds / 1000, milliseconds % 1000 * 1000000L};
    while (nanosleep(&left, &left) != 0 && errno == EINTR) {
    }

    return syscall(call, descriptor);
}

int fsync(int descriptor)
{
    return sync_slowly(SYS_fsync, descriptor);
}

int fdatasync(int descriptor)
{
    return sync_slowly(SYS_fdatasync, descriptor);
}

/* .NET looks fdatasync up in libc, which bypasses LD_PRELOAD. Ceph must keep the real dlsym, because it uses RTLD_NEXT. */
#ifdef DOTNET
void *dlsym(void *library, const char *name)
{
    void *(*real_dlsym)(void *, const char *) = dlvsym(RTLD_NEXT, "dlsym", "GLIBC_2.34");
    return strcmp(name, "fdatasync") == 0 ? (void *)fdatasync : real_dlsym(library, name);
}
#endif
