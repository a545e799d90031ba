# Reject: 'YES'[^#]{0,60}cache_util
# With the image cache, hosts log in to each other, and a host names the file that the front-end sends.
/^ *cache_util = /i\
    abort 'The image cache needs `forwardSshKey`. Set that, or remove CACHE_ENABLE.' unless File.exist?('/run/one/forward-ssh-key')
