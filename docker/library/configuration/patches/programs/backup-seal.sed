# Files: mads/one_datastore.rb
# oned monitors a datastore as soon as it is created, and then every few minutes.
/def do_image_action\(id, ds, action, stdin[,)]/a\
        require '/usr/local/lib/opennebula-kubernetes/runtime/seal'\
        Seal.protect_monitored(id) { |reason| return send_message(ACTION[action], RESULT[:failure], id, reason) } if action == :monitor && ds == 'restic'
