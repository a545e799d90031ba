// Gives a daemon in the preflight pod the files of its real container. A restricted pod can't create mount namespaces, so this
// library redirects paths instead. It simulates mounts, and is no security boundary.
// OPENNEBULA_MOUNTS has pairs, "PATH:SOURCE:PATH:SOURCE". The longest matching PATH applies.
#define _GNU_SOURCE
#include <dirent.h>
#include <dlfcn.h>
#include <fcntl.h>
#include <limits.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

static const char *mounts;

// Bash replaces getenv, and servers overwrite their environment with a process title.
__attribute__((constructor)) static void read_mounts(void) {
  const char *value = secure_getenv("OPENNEBULA_MOUNTS");
  if (value) mounts = strdup(value);
}

static const char *redirect(const char *path, char *buffer) {
  size_t longest = 0;
  for (const char *pair = mounts; path && pair && strchr(pair, ':');) {
    size_t length = strcspn(pair, ":");
    const char *source = pair + length + 1;
    size_t source_length = strcspn(source, ":");
    if (length > longest && strncmp(path, pair, length) == 0 && (path[length] == '/' || path[length] == '\0')) {
      longest = length;
      snprintf(buffer, PATH_MAX, "%.*s%s", (int)source_length, source, path + length);
    }
    pair = source[source_length] ? source + source_length + 1 : NULL;
  }
  return longest ? buffer : path;
}

#define FORWARD(name, ...)                       \
  static __typeof__(name) *next;                 \
  char buffer[PATH_MAX];                         \
  if (!next) next = dlsym(RTLD_NEXT, #name);     \
  path = redirect(path, buffer);                 \
  return next(__VA_ARGS__)

#define FORWARD_OPEN(name, ...)                                                                       \
  va_list rest;                                                                                       \
  va_start(rest, flags);                                                                              \
  mode_t mode = (flags & O_CREAT) || (flags & O_TMPFILE) == O_TMPFILE ? va_arg(rest, mode_t) : 0;     \
  va_end(rest);                                                                                       \
  FORWARD(name, __VA_ARGS__, mode)

int open(const char *path, int flags, ...) { FORWARD_OPEN(open, path, flags); }
int open64(const char *path, int flags, ...) { FORWARD_OPEN(open64, path, flags); }
int openat(int directory, const char *path, int flags, ...) { FORWARD_OPEN(openat, directory, path, flags); }
int openat64(int directory, const char *path, int flags, ...) { FORWARD_OPEN(openat64, directory, path, flags); }
FILE *fopen(const char *path, const char *mode) { FORWARD(fopen, path, mode); }
FILE *fopen64(const char *path, const char *mode) { FORWARD(fopen64, path, mode); }
DIR *opendir(const char *path) { FORWARD(opendir, path); }
int access(const char *path, int mode) { FORWARD(access, path, mode); }
int eaccess(const char *path, int mode) { FORWARD(eaccess, path, mode); }
int faccessat(int directory, const char *path, int mode, int flags) { FORWARD(faccessat, directory, path, mode, flags); }
int stat(const char *path, struct stat *result) { FORWARD(stat, path, result); }
int stat64(const char *path, struct stat64 *result) { FORWARD(stat64, path, result); }
