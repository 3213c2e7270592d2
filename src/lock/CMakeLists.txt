# The quorum lock, lowest layer first. It builds without the other directories of src.
redlock_layer(core core LINK tl::expected)
redlock_layer(config config COLD LINK redlock_core)
# The whole library leaves this object file out, or overrides it with src/databases/url.
set_source_files_properties(config/no_databases.cpp PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)
redlock_layer(client client LINK redlock_core)
redlock_layer(redis redis LINK redlock_core)
target_sources(redlock_redis PRIVATE ${redlock_hiredis_object})
target_link_libraries(redlock_redis PRIVATE redlock_hiredis)
redlock_embed_lua(redlock_redis lock/redis/scripts lock/redis/scripts.inc)
redlock_layer(os os LINK redlock_core PkgConfig::libuv Threads::Threads)
redlock_layer(net net LINK redlock_os redlock_client redlock_config redlock_redis OpenSSL::SSL)
redlock_layer(api api LINK redlock_net)

add_library(redlock_lock INTERFACE)
target_link_libraries(redlock_lock INTERFACE redlock_api)
add_library(redlock::lock ALIAS redlock_lock)
