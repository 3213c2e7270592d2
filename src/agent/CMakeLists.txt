# `redlock agent`. Only the server needs Lua, so the simulator can always run the keeper.
# What the agent stores on the nodes is also part of the library: administration reads it, and the databases store it.
redlock_layer(storage storage/core LINK redlock_core)
redlock_layer(storage_redis storage/redis LINK redlock_storage redlock_redis)
redlock_embed_lua(redlock_storage_redis agent/storage/redis/scripts agent/storage/redis/scripts.inc)
redlock_layer(keeper keeper LINK redlock_client redlock_storage)
if(redlock_with_agent)
  redlock_layer(agent server LINK redlock_admin redlock_keeper PkgConfig::lua)
  if(lua_cjson_FOUND)
    target_link_libraries(redlock_agent PUBLIC PkgConfig::lua_cjson)
    target_compile_definitions(redlock_agent PRIVATE REDLOCK_HAS_CJSON)
  endif()
endif()
