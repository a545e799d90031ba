# A disk that is being restored names its backup job only in its URL: see restore-as-owner.sed.
/^ *img_bj \|\|= @doc\.elements\['IMAGE\/BACKUP_JOB_ID'\]/a\
            img_bj ||= @doc.elements['IMAGE/PATH']&.text.to_s[%r{\\Arestic[+\\w]*://\\d+/(\\d+)/}, 1]
