/*
 * With this library in LD_PRELOAD, a daemon sees the disk and the clock that the file $HARDWARE_FAULTS describes.
 * machines.py changes that file while the daemon runs.
 */
#define _GNU_SOURCE
#include <dlfcn.h>
#include <fcntl.h>
#include <pthread.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/statfs.h>
#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>

struct faults {
    int sync_delay_ms;
    int clock_offset_ms;
    int used_percent;
};

/* Other libraries read the clock before the constructor runs. */
static const struct faults none;
static const volatile struct faults *faults = &none;
static int (*real_clock_gettime)(clockid_t, struct timespec *);

__attribute__((constructor)) static void initialize(void)
{
    int descriptor = open(getenv("HARDWARE_FAULTS"), O_RDONLY);
    faults = mmap(NULL, sizeof none, PROT_READ, MAP_SHARED, descriptor, 0);
    if (faults == MAP_FAILED) {
        abort();
    }

    close(descriptor);
    real_clock_gettime = dlsym(RTLD_NEXT, "clock_gettime");
}

int fdatasync(int descriptor)
{
    /* Short steps let a hung call return as soon as the disk is repaired. */
    const int step_ms = 50;
    for (int waited = 0, left; (left = faults->sync_delay_ms - waited) > 0; waited += step_ms) {
        usleep((left < step_ms ? left : step_ms) * 1000);
    }

    return syscall(SYS_fdatasync, descriptor);
}

static struct timespec shifted(struct timespec time, long milliseconds)
{
    __int128 nanoseconds = (__int128)time.tv_sec * 1000000000 + time.tv_nsec + milliseconds * 1000000;
    return (struct timespec){nanoseconds / 1000000000, nanoseconds % 1000000000};
}

/* The kernel compares a deadline with the true time. A condition does not reveal its clock, but no uptime is 30 years. */
int pthread_cond_timedwait(pthread_cond_t *condition, pthread_mutex_t *mutex, const struct timespec *deadline)
{
    if (deadline->tv_sec < 1000000000) {
        return pthread_cond_clockwait(condition, mutex, CLOCK_MONOTONIC, deadline);
    }

    struct timespec true_deadline = shifted(*deadline, -faults->clock_offset_ms);
    return pthread_cond_clockwait(condition, mutex, CLOCK_REALTIME, &true_deadline);
}

int clock_gettime(clockid_t clock, struct timespec *time)
{
    int result = real_clock_gettime ? real_clock_gettime(clock, time) : syscall(SYS_clock_gettime, clock, time);
    if (result == 0 && (clock == CLOCK_REALTIME || clock == CLOCK_REALTIME_COARSE)) {
        *time = shifted(*time, faults->clock_offset_ms);
    }

    return result;
}

int statfs64(const char *path, struct statfs64 *usage)
{
    int result = syscall(SYS_statfs, path, usage);
    if (result == 0) {
        usage->f_bfree = usage->f_bavail = usage->f_blocks * (100 - faults->used_percent) / 100;
    }

    return result;
}
