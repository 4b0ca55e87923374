/* A library for LD_PRELOAD that makes writes and syncs below one folder fail on command. See faulty_disk.rs. */

#define _GNU_SOURCE
#include <dlfcn.h>
#include <errno.h>
#include <fcntl.h>
#include <stdatomic.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <sys/uio.h>
#include <unistd.h>

/* The same numbers as `DiskFault` in faulty_disk.rs. */
enum fault { HEALTHY, FULL, FULL_COPY_ON_WRITE, FAILING_WRITE, FAILING_SYNC };

/* The control file, which the test writes and every process on the disk maps. */
static struct {
    atomic_int to_spare; /* Operations that still succeed before the fault begins. */
    atomic_int to_fail;  /* Operations that fail after them. */
    atomic_int failed;
    atomic_int fault;
} *control;

static const char *folder;

__attribute__((constructor)) static void map_control_file(void) {
    const char *path = getenv("FAULTY_DISK_CONTROL");
    folder = getenv("FAULTY_DISK_FOLDER");
    int file = path && folder ? open(path, O_RDWR) : -1;
    void *mapped = mmap(NULL, sizeof *control, PROT_READ | PROT_WRITE, MAP_SHARED, file, 0);
    if (mapped == MAP_FAILED) {
        perror("the faulty disk cannot map its control file");
        abort();
    }
    close(file);
    control = mapped;
}

static int is_on_disk(int file) {
    char link[32], path[4096] = {0};
    snprintf(link, sizeof link, "/proc/self/fd/%d", file);
    return readlink(link, path, sizeof path - 1) > 0 && strncmp(path, folder, strlen(folder)) == 0;
}

/* Counts an operation that the fault applies to. Returns whether the operation fails. */
static int count_operation(int error) {
    if (control->to_spare-- > 0 || control->to_fail-- <= 0) return 0;
    control->failed++;
    errno = error;
    return 1;
}

/* A negative offset is the file's own position. */
static int write_fails(int file, off_t offset, size_t length) {
    int fault = control ? control->fault : HEALTHY;
    if (fault == HEALTHY || fault == FAILING_SYNC || !is_on_disk(file)) return 0;
    if (fault == FULL) {
        struct stat status;
        if (offset < 0) offset = lseek(file, 0, SEEK_CUR);
        if (fstat(file, &status) != 0 || offset + (off_t)length <= status.st_size) return 0;
    }
    return count_operation(fault == FAILING_WRITE ? EIO : ENOSPC);
}

static int sync_fails(int file) {
    return control && control->fault == FAILING_SYNC && is_on_disk(file) && count_operation(EIO);
}

static size_t total_length(const struct iovec *parts, int count) {
    size_t length = 0;
    for (int part = 0; part < count; part++) length += parts[part].iov_len;
    return length;
}

#define REPLACE(type, name, parameters, arguments, fails)      \
    type name parameters {                                     \
        static type(*_Atomic real) parameters;                 \
        if (!real) real = dlsym(RTLD_NEXT, #name);             \
        return fails ? -1 : real arguments;                    \
    }

REPLACE(ssize_t, write, (int file, const void *bytes, size_t length), (file, bytes, length),
        write_fails(file, -1, length))
REPLACE(ssize_t, pwrite, (int file, const void *bytes, size_t length, off_t offset), (file, bytes, length, offset),
        write_fails(file, offset, length))
REPLACE(ssize_t, pwrite64, (int file, const void *bytes, size_t length, off64_t offset), (file, bytes, length, offset),
        write_fails(file, offset, length))
REPLACE(ssize_t, pwritev, (int file, const struct iovec *parts, int count, off_t offset), (file, parts, count, offset),
        write_fails(file, offset, total_length(parts, count)))
REPLACE(int, fsync, (int file), (file), sync_fails(file))
REPLACE(int, fdatasync, (int file), (file), sync_fails(file))
