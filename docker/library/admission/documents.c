/*
 * Part of undo/calls.so. oned deletes the backups that a VM's or an image's document lists, and a user's text can alter that document. oned
 * validates each document with xmlParseMemory before it stores it, so this makes one with a second list invalid.
 */
#define _GNU_SOURCE
#include <dlfcn.h>
#include <stdbool.h>
#include <string.h>

typedef void *parse_memory(const char *, int);

static bool starts_with(const char *text, const char *prefix)
{
    return strncmp(text, prefix, strlen(prefix)) == 0;
}

/* oned writes no comments, instructions or XML attributes. With those, the parser could see other elements than this function does. */
static bool is_ambiguous(const char *document)
{
    int depth = 0, lists = 0;

    for (const char *tag = strchr(document, '<'); tag != NULL; tag = strchr(tag + 1, '<')) {
        if (starts_with(tag, "<![CDATA[")) {
            tag = strstr(tag, "]]>");
            if (tag == NULL)
                return true;
            continue;
        }
        const char *end = tag + strcspn(tag, ">=!?");

        if (*end != '>')
            return true;
        if (depth == 1 && (starts_with(tag, "<BACKUPS") || starts_with(tag, "<BACKUP_INCREMENTS")))
            lists++;
        if (tag[1] == '/')
            depth--;
        else if (end[-1] != '/')
            depth++;
    }
    return lists > 1;
}

void *xmlParseMemory(const char *document, int size)
{
    if ((starts_with(document, "<VM><ID>") || starts_with(document, "<IMAGE><ID>")) && is_ambiguous(document))
        return NULL;
    return ((parse_memory *)dlsym(RTLD_NEXT, "xmlParseMemory"))(document, size);
}
