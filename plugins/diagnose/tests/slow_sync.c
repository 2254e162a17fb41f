/*
 * Makes the files of a BlueStore OSD behave like slow disks. With this library in LD_PRELOAD, fdatasync() of FILE takes as many
 * additional milliseconds as FILE.delay contains.
 */
#define _GNU_SOURCE
#include <limits.h>
#include <stdio.h>
#include <string.h>
#include <sys/syscall.h>
#include <unistd.h>

static const char suffix[] = ".delay";

static int delay_ms(int descriptor)
{
    char link[64];
    char path[PATH_MAX + sizeof suffix];
    snprintf(link, sizeof link, "/proc/self/fd/%d", descriptor);
    ssize_t length = readlink(link, path, PATH_MAX);
    if (length < 0) {
        return 0;
    }

    memcpy(path + length, suffix, sizeof suffix);
    FILE *file = fopen(path, "r");
    if (file == NULL) {
        return 0;
    }

    int milliseconds = 0;
    int count = fscanf(file, "%d", &milliseconds);
    fclose(file);
    return count == 1 ? milliseconds : 0;
}

int fdatasync(int descriptor)
{
    int milliseconds = delay_ms(descriptor);
    if (milliseconds > 0) {
        usleep(milliseconds * 1000);
    }

    return syscall(SYS_fdatasync, descriptor);
}
