# Files: mads/one_datastore.rb
# Checks what a user has written into an image before any script gets it: see imports/README.md.
/def do_image_action\(id, ds, action, stdin[,)]/a\
        require '/usr/local/lib/opennebula-kubernetes/imports/request'\
        stdin = Imports::Request.check(action, id, stdin) { |reason| return send_message(ACTION[action], RESULT[:failure], id, reason) }
