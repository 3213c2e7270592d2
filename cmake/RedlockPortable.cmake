# The target redlock_portable: the program of the release archives, which needs only the C library. It is made of the same
# object files as the usual program. scripts/release fills the folder REDLOCK_PORTABLE: usr/ has Debian's development
# packages, and sources/ has the libraries that Debian ships only as shared ones.
set(sources "${REDLOCK_PORTABLE}/sources")
set(archives "${REDLOCK_PORTABLE}/usr/lib/${CMAKE_LIBRARY_ARCHITECTURE}")

file(GLOB_RECURSE prometheus_sources "${sources}/prometheus-cpp/core/src/*.cc")
add_library(redlock_foreign STATIC EXCLUDE_FROM_ALL ${prometheus_sources} "${sources}/fmtlib/src/format.cc")
target_compile_options(redlock_foreign PRIVATE -w -O2 -fstack-protector-strong -D_FORTIFY_SOURCE=2)
set_target_properties(redlock_foreign PROPERTIES UNITY_BUILD OFF)

# The layers are linked as files, since their targets would bring the shared libraries along.
get_directory_property(layers DIRECTORY src BUILDSYSTEM_TARGETS)
list(TRANSFORM redlock_drivers PREPEND redlock_ OUTPUT_VARIABLE linked_drivers)
list(REMOVE_ITEM layers redlock redlock_testing ${linked_drivers})
list(APPEND layers redlock_cli redlock_foreign)
list(TRANSFORM layers REPLACE ".+" "$<TARGET_FILE:\\0>" OUTPUT_VARIABLE files)
foreach(library uv_a lua5.1 lua5.1-cjson ssl crypto)
  list(APPEND files "${archives}/lib${library}.a")
endforeach()

add_executable(redlock_portable EXCLUDE_FROM_ALL src/cli/main.cpp)
add_dependencies(redlock_portable ${layers})
target_include_directories(redlock_portable PRIVATE include ${redlock_include_roots})
target_link_libraries(redlock_portable PRIVATE redlock_flags -Wl,--start-group ${files} -Wl,--end-group)
list(TRANSFORM redlock_drivers REPLACE ".+" "LINKER:--undefined=redlock_\\0_driver" OUTPUT_VARIABLE keep_drivers)
target_link_options(redlock_portable PRIVATE -static-libstdc++ -static-libgcc -s LINKER:--gc-sections,-z,relro,-z,now ${keep_drivers})
set_target_properties(redlock_portable PROPERTIES OUTPUT_NAME redlock RUNTIME_OUTPUT_DIRECTORY portable LINK_DEPENDS "${files}")
