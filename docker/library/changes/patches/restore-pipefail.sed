# The drivers copy disks through a pipe and check only its last command, so an unreadable backup would replace a good disk with an
# empty one. Bash reads this option from its environment.
1{
/ruby/a\
ENV['SHELLOPTS'] = 'pipefail'
}
