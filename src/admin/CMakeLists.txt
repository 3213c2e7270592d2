# Administration: what `redlock status`, `init`, `break`, `doctor` and the like do.
redlock_layer(rules rules COLD LINK redlock_core)
redlock_layer(admin . WITHOUT rules COLD LINK redlock_rules redlock_net redlock_storage)
redlock_embed_lua(redlock_admin admin/access admin/access/scripts.inc)
