# What the agent stores on the nodes. It is part of the library: administration reads it, and the databases store it.
redlock_layer(storage core LINK redlock_core)
redlock_layer(storage_redis redis LINK redlock_storage redlock_redis)
redlock_embed_lua(redlock_storage_redis storage/redis/scripts storage/redis/scripts.inc)
