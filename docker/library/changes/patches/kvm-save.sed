# Expect: prepare_checkpoint.*touch "\$FILE\.partial".*chmod 666 "\$FILE\.partial".*write_checkpoint
# A repeated save replaces the good checkpoint with an empty file.
/^if \[ -f "\$FILE" \]/,/ save \$DEPLOY_ID /{
/^if /i\
source "${0%/*}/checkpoint.sh" || exit\
prepare_checkpoint "$1" "$2"
s/^((touch|chmod 666) "\$FILE)"$/\1.partial"/
s/(exec_and_log .* save \$DEPLOY_ID \$FILE)"/write_checkpoint "$FILE" \1.partial"/
}
