# The request for a download's size needs the same checks as the download. A refusal's reason would be lost, or called "Permission denied".
# A signed URL may be valid only for GET.
# Reject: curl -
s/curl -LIk --max-time 60 ("\$\{SRC\}")/\/usr\/bin\/ruby --disable=gems \/usr\/local\/lib\/opennebula-kubernetes\/imports\/download.rb \1 --head --request GET --max-time 60/
/downloader\.sh/s/ 2>\/dev\/null$//
s/\[ ! -r "\$SRC" \]/[[ -f $SRC \&\& ! -r $SRC ]]/
