# Expect: @restorer = .*RestoredTemplate
# Reject: BACKUP_JOB_ID =
# The driver creates the images and the template as the caller, who may not set restricted attributes.
/tmpl << "BACKUP_JOB_ID = /d
/^ *@ds_id += opts\[:ds_id\]$/a\
            @restorer = opts[:txml]['TEMPLATE/USERNAME']
/^ *to_template\(template\)$/i\
            require '/usr/local/lib/opennebula-kubernetes/admission/restored_template'\
            Admission::RestoredTemplate.strip(template, @restorer)
