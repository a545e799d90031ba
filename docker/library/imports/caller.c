/*
 * Part of undo/calls.so. oned asks the datastore driver for a new image's size, which starts a download, without saying who has called. The
 * same thread has just logged the call, so this links /run/one/size-request-ID to that user's ID, for request.rb.
 */
#define _GNU_SOURCE
#include <dlfcn.h>
#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

typedef ssize_t write_bytes(int, const void *, size_t);

static _Thread_local char caller[11];

/* Gets each piece of oned's log. The call's parameters come after the part that this function reads. */
void remember_caller(const char *text, size_t length)
{
    char start[128];
    int matched = 0;

    if (length < 4 || memcmp(text, "Req:", 4) != 0)
        return;
    snprintf(start, sizeof start, "%.*s", (int)length, text);
    if (sscanf(start, "Req:%*d UID:%10[0-9] IP:%*s one.image.allocate invoked%n", caller, &matched) != 1 || matched == 0)
        caller[0] = '\0';
}

static void publish_caller(const char *message, size_t length)
{
    char start[32];
    unsigned request;
    int error = errno;

    snprintf(start, sizeof start, "%.*s", (int)length, message);
    if (sscanf(start, "STAT %u", &request) == 1) {
        char path[64];

        snprintf(path, sizeof path, "/run/one/size-request-%u", request);
        unlink(path);
        if (symlink(caller, path) != 0)
            perror("failed to tell the datastore driver who imports an image");
    }
    errno = error;
}

ssize_t write(int file, const void *bytes, size_t length)
{
    static write_bytes *own;

    if (own == NULL)
        own = (write_bytes *)dlsym(RTLD_NEXT, "write");
    if (caller[0] != '\0' && length > 5 && memcmp(bytes, "STAT ", 5) == 0)
        publish_caller(bytes, length);
    return own(file, bytes, length);
}
