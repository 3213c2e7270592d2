# The fuzz targets. Every build replays the committed corpus. With REDLOCK_BUILD_FUZZERS, which needs clang, each target
# is also a libFuzzer program fuzz_<target>, and ctest runs it for a short while.
set(targets node_url duration token_and_name detached decoder guard hand_over record_text sql_texts health_http cluster_view)
if(redlock_with_agent)
  list(APPEND targets agent_requests agent_script agent_script_time)
endif()
if(TARGET redlock_program)
  list(APPEND targets password_output)
endif()
list(TRANSFORM targets APPEND _target.cpp OUTPUT_VARIABLE target_sources)
list(APPEND target_sources "${PROJECT_SOURCE_DIR}/src/cli/health/http.cpp" "${PROJECT_SOURCE_DIR}/src/cli/system/name_text.cpp")
if(TARGET redlock_program) # one source of the CLI, so that the others need not be built
  list(APPEND target_sources "${PROJECT_SOURCE_DIR}/src/cli/password/password_output.cpp")
endif()

redlock_test(fuzz_replay_test GROUP quick LABELS extra SOURCES replay_test.cpp ${target_sources}
  LINK redlock_config redlock_record redlock_redis redlock_sql)
target_compile_definitions(fuzz_replay_test PRIVATE REDLOCK_FUZZ_CORPUS="${CMAKE_CURRENT_SOURCE_DIR}/corpus")
if(redlock_with_agent)
  target_link_libraries(fuzz_replay_test PRIVATE redlock_agent)
  target_compile_definitions(fuzz_replay_test PRIVATE REDLOCK_HAS_AGENT)
endif()
if(TARGET redlock_program)
  target_link_libraries(fuzz_replay_test PRIVATE nlohmann_json::nlohmann_json)
  target_compile_definitions(fuzz_replay_test PRIVATE REDLOCK_HAS_PROGRAM)
endif()

if(NOT REDLOCK_BUILD_FUZZERS)
  return()
endif()
if(NOT CMAKE_CXX_COMPILER_ID MATCHES Clang)
  message(FATAL_ERROR "REDLOCK_BUILD_FUZZERS needs clang")
endif()

set(REDLOCK_FUZZ_SECONDS 10 CACHE STRING "How long ctest lets each fuzzer run")

# libFuzzer is guided by instrumentation in the tested code. So compile that code again, with the instrumentation.
set(sanitizers address,undefined)
get_target_property(core_sources redlock_core SOURCES)
get_target_property(options_sources redlock_config SOURCES)
list(FILTER options_sources EXCLUDE REGEX no_databases)
get_target_property(url_sources redlock_url SOURCES)
get_target_property(storage_sources redlock_storage SOURCES)
get_target_property(record_sources redlock_record SOURCES)
get_target_property(redis_sources redlock_redis SOURCES)
add_library(redlock_fuzzed STATIC ${core_sources} ${options_sources} ${url_sources} ${storage_sources}
  ${record_sources} ${redis_sources}
  "${PROJECT_SOURCE_DIR}/src/databases/sql/access/facts.cpp" "${PROJECT_SOURCE_DIR}/src/databases/sql/table/hand_over_text.cpp" ${target_sources})
set_target_properties(redlock_fuzzed PROPERTIES UNITY_BUILD_BATCH_SIZE 8) # its layers use the same names
target_link_libraries(redlock_fuzzed PUBLIC tl::expected redlock_os redlock_external::libuv OpenSSL::Crypto redlock_flags PRIVATE redlock_hiredis)
if(redlock_with_agent)
  foreach(file keeper/commands/lock_place keeper/commands/reply keeper/commands/transaction keeper/commands/key_commands
      keeper/commands/member_commands keeper/commands/string_commands keeper/state/contents keeper/state/value
      server/request_parser server/base/digest server/base/ticket_text
      server/lua/cpu_ticks server/lua/heap server/lua/json server/lua/libraries
      server/lua/lua_values server/lua/script)
    target_sources(redlock_fuzzed PRIVATE "${PROJECT_SOURCE_DIR}/src/agent/${file}.cpp")
  endforeach()
  target_link_libraries(redlock_fuzzed PUBLIC PkgConfig::redlock_lua)
  if(redlock_cjson_FOUND)
    target_link_libraries(redlock_fuzzed PUBLIC PkgConfig::redlock_cjson)
    target_compile_definitions(redlock_fuzzed PRIVATE REDLOCK_HAS_CJSON)
  endif()
endif()
if(TARGET redlock_program)
  target_link_libraries(redlock_fuzzed PUBLIC nlohmann_json::nlohmann_json)
endif()
target_include_directories(redlock_fuzzed PUBLIC "${PROJECT_SOURCE_DIR}/include" "${PROJECT_SOURCE_DIR}/src" "${PROJECT_SOURCE_DIR}")
# The compiled sources include headers that the build generates.
target_include_directories(redlock_fuzzed PRIVATE "$<TARGET_PROPERTY:redlock_redis,INCLUDE_DIRECTORIES>")
target_compile_options(redlock_fuzzed PRIVATE -fsanitize=fuzzer-no-link,${sanitizers} -fno-sanitize-recover=all)

foreach(target ${targets})
  add_executable(fuzz_${target} libfuzzer_main.cpp)
  target_compile_definitions(fuzz_${target} PRIVATE REDLOCK_FUZZ_TARGET=${target})
  target_compile_options(fuzz_${target} PRIVATE -fsanitize=fuzzer-no-link,${sanitizers})
  target_link_options(fuzz_${target} PRIVATE -fsanitize=fuzzer,${sanitizers})
  target_link_libraries(fuzz_${target} PRIVATE redlock_fuzzed)
  # libFuzzer writes new inputs to a directory of the build, never into the source tree. The memory limit is 64 MiB above
  # what a run without input takes under the sanitizers. ASan gets a smaller quarantine, so that freed memory does not
  # exceed the limit.
  set(found "${CMAKE_CURRENT_BINARY_DIR}/found/${target}")
  file(MAKE_DIRECTORY "${found}")
  redlock_command_test(fuzz_${target} GROUP fuzz LABELS computes NEEDS fuzz_${target} ENVIRONMENT ASAN_OPTIONS=quarantine_size_mb=8
    COMMAND $<TARGET_FILE:fuzz_${target}> -max_total_time=${REDLOCK_FUZZ_SECONDS} -rss_limit_mb=96 -malloc_limit_mb=16
    -timeout=10 -max_len=4096 -artifact_prefix=${found}/ ${found} "${CMAKE_CURRENT_SOURCE_DIR}/corpus/${target}")
endforeach()
