/*
 * Loaded into oned, before SQLite. oned reports success for most changes that SQLite couldn't store, so it ends here before it answers.
 *
 * With replicas, oned calls sqlite3_changes() to see how many rows a SELECT has found, but this function returns the number of the last
 * INSERT, UPDATE or DELETE. So oned takes a missing log record for one that is there, with whatever term is in memory. If that is the
 * current term, it acknowledges records that it doesn't write: a write is lost, or never ends. Here a SELECT changes no rows, as on MariaDB.
 *
 * oned marks a record that isn't federated with the index 2^64 - 1. SQLite returns it as 1.8e+19, which oned reads as 1. The
 * followers then store every record as federated, and never purge their logs. Here oned gets the exact number.
 */
#define _GNU_SOURCE
#include <dlfcn.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

/* SQLite's other errors come from the statement, and a user can cause them. */
enum { BUSY = 5, NO_MEMORY = 7, READ_ONLY = 8, IO_ERROR = 10, CORRUPT = 11, FULL = 13, CANNOT_OPEN = 14, NOT_A_DATABASE = 26 };

struct sqlite3;
typedef int row(void *, int, char **, char **);
typedef int execute(struct sqlite3 *, const char *, row *, void *, char **);

int sqlite3_total_changes(struct sqlite3 *);
const char *sqlite3_errstr(int);

/* oned calls both functions in one thread, under one lock. */
static _Thread_local int changes;

struct callback {
    row *each;
    void *receiver;
};

static int pass_row(void *argument, int count, char **values, char **names)
{
    static char not_federated[] = "18446744073709551615";
    struct callback *callback = argument;

    for (int column = 0; values && column < count; column++) {
        if (values[column] && strcmp(names[column], "fed_index") == 0 && strchr(values[column], '.'))
            values[column] = not_federated;
    }
    return callback->each(callback->receiver, count, values, names);
}

/* runtime/supervisor.sh reports this line. */
static void end_after_failure(int code)
{
    switch (code & 0xff) {
    case BUSY: case NO_MEMORY: case READ_ONLY: case IO_ERROR: case CORRUPT: case FULL: case CANNOT_OPEN: case NOT_A_DATABASE:
        dprintf(STDERR_FILENO, "oned: the database has failed, and oned ends: error %d: %s\n", code, sqlite3_errstr(code));
        kill(getpid(), SIGKILL);
    }
}

int sqlite3_exec(struct sqlite3 *database, const char *sql, row *each, void *receiver, char **error)
{
    execute *sqlites_own = (execute *)dlsym(RTLD_NEXT, "sqlite3_exec");
    int before = sqlite3_total_changes(database);
    struct callback callback = {each, receiver};
    int code = sqlites_own(database, sql, each ? pass_row : NULL, &callback, error);

    end_after_failure(code);
    changes = sqlite3_total_changes(database) - before;
    return code;
}

int sqlite3_changes(struct sqlite3 *database)
{
    (void)database;
    return changes;
}

/* oned's drivers don't need it. */
__attribute__((constructor)) static void keep_from_children(void)
{
    unsetenv("LD_PRELOAD");
}
