# This shortcut bypasses the downloader, which checks each disk.
/^function direct_convert_format$/{
n
a\
    return 1
}
