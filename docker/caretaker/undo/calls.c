/*
 * Loaded into oned. It notes who deletes and changes what, for the command undo: oned only logs that, and Kubernetes soon forgets the log.
 * oned only logs its calls at level 3. So it gets that level here, and what the configured one would leave out isn't written.
 */
#define _GNU_SOURCE
#include <dlfcn.h>
#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>

#define CONFIGURATION "/etc/one/oned.conf"
#define LEVEL "DEBUG_LEVEL"
#define NOTES "/run/one/calls"
/* The caretaker takes the file away each minute. Without it, the file stops here. */
#define MOST (4 << 20)
#define LONGEST 200

/* As OpenNebula writes it: errors, warnings, information, and what helps to find faults. */
static const char *const levels[] = {"[E]: ", "[W]: ", "[I]: ", "[D]: "};
enum { CALLS = 3 };

static int shown = CALLS;

static const char *const methods[] = {".delete ", ".delrule ", ".update ", ".chown ", ".chmod ", ".rename ", ".passwd ", ".chgrp ",
                                      ".delgroup ", ".deladmin ", ".quota ", ".add_ar ", ".rm_ar ", ".update_ar "};

/* In library/imports/caller.c. */
void remember_caller(const char *text, size_t length);

typedef FILE *open_file(const char *, const char *);
typedef size_t write_file(const void *, size_t, size_t, FILE *);
typedef int put(int, FILE *);

static int is_change(const char *text, size_t length)
{
    size_t each;

    if (length < 20 || memcmp(text, "Req:", 4) != 0 || memmem(text, length, " one.vm.", 8) != NULL)
        return 0;
    length = length < LONGEST ? length : LONGEST;
    for (each = 0; each < sizeof methods / sizeof *methods; each++)
        if (memmem(text, length, methods[each], strlen(methods[each])) != NULL)
            return 1;
    return 0;
}

static void write_note(const char *line, size_t size)
{
    struct stat found;
    int file = open(NOTES, O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC | O_NONBLOCK, 0600);

    if (file < 0)
        return;
    if (fstat(file, &found) == 0 && found.st_size < MOST && write(file, line, size) < 0)
        size = 0;
    close(file);
}

/* Notes a call when it has succeeded. The same thread logs who calls, and then the result. */
static void note(const char *text, size_t length)
{
    static _Thread_local char line[LONGEST + 32];
    static _Thread_local int size;
    int error = errno;

    length = length < LONGEST ? length : LONGEST;
    if (memmem(text, length, " invoked", 8) != NULL) {
        size = snprintf(line, sizeof line, "%lld %.*s", (long long)time(NULL), (int)length, text);
        for (char *at = line; at < line + size; at++)
            if (*at == '\n')
                *at = ' ';
        line[size++] = '\n';
    } else {
        if (size > 0 && memmem(text, length, " result SUCCESS", 15) != NULL)
            write_note(line, (size_t)size);
        size = 0;
    }
    errno = error;
}

/* What a thread is writing: the beginning of a message, up to its level, then the message itself. */
static _Thread_local struct {
    char text[100];
    size_t length;
    enum { BEGINNING, WRITTEN, LEFT_OUT } state;
} message;

static void write_beginning(write_file *own, FILE *file)
{
    own(message.text, 1, message.length, file);
    message.length = 0;
}

/* oned writes a message in pieces. One of them ends the beginning, the next one is the whole text, and the last one is a newline. */
static size_t piece(const char *text, size_t length, FILE *file, write_file *own)
{
    if (message.state == LEFT_OUT)
        return length;
    if (message.state == WRITTEN)
        return own(text, 1, length, file);
    if (length >= sizeof message.text - message.length || memchr(text, '\n', length) != NULL) {
        write_beginning(own, file);
        return own(text, 1, length, file);
    }
    memcpy(message.text + message.length, text, length);
    message.length += length;
    if (message.length < 5 || memcmp(message.text + message.length - 3, "]: ", 3) != 0)
        return length;
    message.state = LEFT_OUT;
    for (int each = 0; each <= shown; each++)
        if (memcmp(message.text + message.length - 5, levels[each], 5) == 0)
            message.state = WRITTEN;
    if (message.state == WRITTEN)
        write_beginning(own, file);
    message.length = 0;
    return length;
}

size_t fwrite(const void *text, size_t size, size_t count, FILE *file)
{
    static write_file *own;

    if (own == NULL)
        own = (write_file *)dlsym(RTLD_NEXT, "fwrite");
    if (file != stderr)
        return own(text, size, count, file);
    remember_caller(text, size * count);
    if (is_change(text, size * count))
        note(text, size * count);
    if (shown >= CALLS || size != 1)
        return own(text, size, count, file);
    return piece(text, count, file, own);
}

int putc(int letter, FILE *file)
{
    static put *own;
    static write_file *write_own;
    int left_out = file == stderr && letter == '\n' && message.state == LEFT_OUT;

    if (own == NULL) {
        own = (put *)dlsym(RTLD_NEXT, "putc");
        write_own = (write_file *)dlsym(RTLD_NEXT, "fwrite");
    }
    if (file == stderr && letter == '\n') {
        if (message.length > 0)
            write_beginning(write_own, file);
        message.state = BEGINNING;
    }
    return left_out ? letter : own(letter, file);
}

/* The digit of the level in oned's settings; NULL if there is none, or if it is high enough. */
static char *low_level(char *text)
{
    for (char *line = text; line != NULL; line = strchr(line, '\n')) {
        line += strspn(line, " \t\n");
        char *found = *line == '#' ? NULL : strstr(line, LEVEL);

        if (found == NULL || (size_t)(found - line) > strcspn(line, "\n"))
            continue;
        found += strlen(LEVEL);
        found += strspn(found, " \t=\"");
        return *found >= '0' && *found < '0' + CALLS ? found : NULL;
    }
    return NULL;
}

/* The same settings with the level at which oned logs its calls. */
static FILE *with_calls(FILE *file)
{
    struct stat found;
    char *text = fstat(fileno(file), &found) == 0 ? calloc(1, (size_t)found.st_size + 1) : NULL;
    size_t length = text ? fread(text, 1, (size_t)found.st_size, file) : 0;
    char *level = length > 0 ? low_level(text) : NULL;
    FILE *changed = level ? fmemopen(NULL, length + 1, "w+") : NULL;

    rewind(file);
    if (changed != NULL) {
        shown = *level - '0';
        *level = '0' + CALLS;
        fputs(text, changed);
        rewind(changed);
        fclose(file);
    }
    free(text);
    return changed ? changed : file;
}

FILE *fopen(const char *path, const char *mode)
{
    open_file *own = (open_file *)dlsym(RTLD_NEXT, "fopen");
    FILE *file = own(path, mode);

    return file && strcmp(path, CONFIGURATION) == 0 ? with_calls(file) : file;
}

/* What fopen is compiled to with large file support. The two are the same on 64-bit systems. */
FILE *fopen64(const char *path, const char *mode)
{
    return fopen(path, mode);
}

/* oned's drivers don't need it. */
__attribute__((constructor)) static void keep_from_children(void)
{
    unsetenv("LD_PRELOAD");
}
