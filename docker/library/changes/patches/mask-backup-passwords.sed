# A failed command is written to oned's log, including the backup password.
s/"Command failed:\\n#\{script\}"/"Command failed:\\n#{script.gsub(%r{(_(?:PASSWORD|SECRET_ACCESS_KEY)=')[^']*|(<\\w+_(?:PASSWORD|SECRET_ACCESS_KEY)>).*?(?=<\/)}m, '\\1\\2***')}"/
