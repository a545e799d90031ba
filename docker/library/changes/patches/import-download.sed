# Checks each disk's header and each URL's destination, and keeps the reason for a refusal: see imports/README.md.
# Expect: imports/downloader\.sh
# Expect: command=download_url
# Expect: decompress "\$decompressor" "\$TO"
s/^TO="\$2"$/&\n. \/usr\/local\/lib\/opennebula-kubernetes\/imports\/downloader.sh/
s/command="curl \$curl_args"(' -- "\$FROM"')?$/command=download_url/
s/(decompress "\$decompressor" "\$TO") 2>\/dev\/null/\1/
