/*
 * Preloaded into oned, before the client library of MySQL or MariaDB. If a write fails because the server is unreachable, full or
 * overloaded, oned continues: it reports success, marks a log record as applied, or reuses an ID, and an acknowledged write is lost.
 * This library terminates oned instead, and oned restarts when the server is available. After an idle connection has timed out, oned
 * reconnects and retries the statement.
 *
 * The library also enables TLS. With OPENNEBULA_DB_TLS_ONLY in the environment, as in all other programs, that is all it does.
 */
#define _GNU_SOURCE
#include <dlfcn.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include "tls.h"

enum { GONE = 2006, LOST = 2013, TLS_ERROR = 2026 };

static const unsigned int failures[] = {
    1020, /* changed since it was read */
    1021, /* disk full */
    1026, /* error writing a file */
    1030, /* error of the storage engine */
    1037, /* out of memory */
    1038, /* out of memory for sorting */
    1041, /* out of memory */
    1044, /* no right to use the database any more */
    1047, /* node without a majority, of Galera */
    1053, /* shutdown in progress */
    1114, /* table full */
    1135, /* no more threads */
    1142, /* no right to change the table any more */
    1180, /* error during COMMIT */
    1205, /* waited too long for a lock */
    1206, /* too many locks */
    1213, /* deadlock */
    1226, /* limit of the user reached */
    1290, /* read-only */
    1297, /* temporary error of the storage engine */
    1317, /* interrupted */
    1637, /* too many transactions at once */
    1792, /* read-only transaction */
    1836, /* read-only */
    1874, /* InnoDB is read-only */
    1878, /* error writing a temporary file */
    1927, /* connection killed, of MariaDB */
    1969, /* statement took too long, of MariaDB */
    3019, /* undo log full */
    3024, /* statement took too long, of MySQL */
    3032, /* offline */
    3100, /* commit refused, of Group Replication */
    3101, /* rolled back during COMMIT, of Group Replication */
    3168, /* server not available, of MySQL */
    3169, /* session killed, of MySQL */
    3170, /* memory limit reached, of MySQL */
    3796, /* member not in the group, of Group Replication */
    3797, /* waited in vain for the group, of Group Replication */
    3798, /* the same */
    3799, /* Group Replication is stopping */
    4031, /* disconnected for inactivity, of MySQL */
    9001, /* no server reached, of ProxySQL */
};

typedef int query(void *, const char *);
typedef void *connect_to(void *, const char *, const char *, const char *, const char *, unsigned int, const char *, unsigned long);

/* Looked up at run time, because onedb loads the client library later, and its child processes never do. */
static unsigned int get_error(void *connection)
{
    unsigned int (*librarys_own)(void *) = dlsym(RTLD_NEXT, "mysql_errno");

    return librarys_own(connection);
}

/* MariaDB's library reports a TLS connection that broke without an alert as a TLS error. oned would blame the statement for it. */
unsigned int mysql_errno(void *connection)
{
    unsigned int error = get_error(connection);

    return error == TLS_ERROR ? LOST : error;
}

static void end(void *connection)
{
    const char *(*mysql_error)(void *) = dlsym(RTLD_NEXT, "mysql_error");

    if (getenv("OPENNEBULA_DB_TLS_ONLY"))
        return;
    dprintf(STDERR_FILENO, "oned: the database has failed, and oned ends: error %u: %s\n",
            get_error(connection), mysql_error(connection));
    kill(getpid(), SIGKILL);
}

static int has_failed(unsigned int error)
{
    for (unsigned int each = 0; each < sizeof failures / sizeof *failures; each++)
        if (error == failures[each])
            return 1;
    return 0;
}

int mysql_query(void *connection, const char *statement)
{
    /* oned repeats a statement at once, in the same thread. */
    static _Thread_local int repeats;
    query *librarys_own = (query *)dlsym(RTLD_NEXT, "mysql_query");
    int code = librarys_own(connection, statement);
    unsigned int error = code ? mysql_errno(connection) : 0;
    int is_lost = error == GONE || error == LOST;

    if (has_failed(error) || (is_lost && repeats))
        end(connection);
    repeats = is_lost;
    return code;
}

void *mysql_real_connect(void *connection, const char *host, const char *user, const char *password, const char *database,
                         unsigned int port, const char *socket, unsigned long flags)
{
    connect_to *librarys_own = (connect_to *)dlsym(RTLD_NEXT, "mysql_real_connect");
    void *connected = NULL;

    if (require_tls(connection))
        connected = librarys_own(connection, host, user, password, database, port, socket, flags);
    else
        dprintf(STDERR_FILENO, "Failed to connect to the database: its client library rejects the TLS options.\n");
    if (!connected)
        end(connection);
    return connected;
}
