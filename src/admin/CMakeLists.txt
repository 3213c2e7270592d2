# Administration: what `redlock status`, `init`, `break`, `doctor` and the like do.
redlock_layer(admin . COLD LINK redlock_net)
