# `redlock agent`. Only the server needs Lua, so the simulator can always run the keeper.
redlock_layer(keeper keeper LINK redlock_client redlock_storage)
if(redlock_with_agent)
  redlock_layer(agent server LINK redlock_admin redlock_keeper redlock_storage_redis PkgConfig::redlock_lua)
  if(redlock_cjson_FOUND)
    target_link_libraries(redlock_agent PUBLIC PkgConfig::redlock_cjson)
    target_compile_definitions(redlock_agent PRIVATE REDLOCK_HAS_CJSON)
  endif()
endif()
