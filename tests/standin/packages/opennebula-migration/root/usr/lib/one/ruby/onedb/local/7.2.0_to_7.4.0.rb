# A stand-in for a migrator: the onedb of these packages upgrades by itself.
