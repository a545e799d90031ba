# None of our guards of imports and transfers has been tried with these drivers.
1{
/ruby/a\
abort "\\nUse another datastore. This front-end creates no images on NetApp or Pure Storage, because it can't check them."
}
