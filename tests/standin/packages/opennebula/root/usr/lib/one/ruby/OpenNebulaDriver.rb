# rubocop:disable Naming/FileName
# The image appends to this file. The stand-in's drivers don't load it.
# rubocop:enable Naming/FileName
