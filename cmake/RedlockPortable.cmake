# The binaries of the release archives, made of the same object files as the usual program:
#   redlock_portable     needs only glibc, and loads database client libraries on demand
#   redlock_standalone   is fully static, and contains SQLite
# scripts/release fills the folder REDLOCK_PORTABLE: usr/ has Debian's development packages, and sources/ has the
# libraries that Debian ships only as shared ones.
set(sources "${REDLOCK_PORTABLE}/sources")
set(archives "${REDLOCK_PORTABLE}/usr/lib/${CMAKE_LIBRARY_ARCHITECTURE}")

file(GLOB_RECURSE prometheus_sources "${sources}/prometheus-cpp/core/src/*.cc")
add_library(redlock_foreign STATIC EXCLUDE_FROM_ALL ${prometheus_sources} "${sources}/fmtlib/src/format.cc")
target_compile_options(redlock_foreign PRIVATE -w -O2 -fstack-protector-strong -D_FORTIFY_SOURCE=2)
set_target_properties(redlock_foreign PROPERTIES UNITY_BUILD OFF)

# The layers are linked as files, since their targets would bring the shared libraries along.
set(layers "")
foreach(directory src src/lock src/storage src/admin src/databases src/agent)
  get_directory_property(targets DIRECTORY ${directory} BUILDSYSTEM_TARGETS)
  list(APPEND layers ${targets})
endforeach()
list(TRANSFORM redlock_drivers PREPEND redlock_ OUTPUT_VARIABLE linked_drivers)
list(REMOVE_ITEM layers redlock redlock_lock redlock_testing redlock_on_demand ${linked_drivers})
list(APPEND layers redlock_cli redlock_foreign)
list(TRANSFORM layers REPLACE ".+" "$<TARGET_FILE:\\0>" OUTPUT_VARIABLE files)
foreach(library uv_a lua5.1 lua5.1-cjson ssl crypto)
  list(APPEND files "${archives}/lib${library}.a")
endforeach()

add_library(redlock_main OBJECT EXCLUDE_FROM_ALL src/cli/main.cpp)
target_include_directories(redlock_main PUBLIC include "${PROJECT_SOURCE_DIR}/src")
target_link_libraries(redlock_main PUBLIC redlock_flags)

# Builds NAME/redlock. LAYER is the target that contains the DRIVERS.
function(redlock_archive_binary name)
  cmake_parse_arguments(ARG "" LAYER "SOURCES;DRIVERS;ARCHIVES;OPTIONS" ${ARGN})
  list(APPEND files "$<TARGET_FILE:${ARG_LAYER}>" ${ARG_ARCHIVES})
  list(TRANSFORM ARG_DRIVERS REPLACE ".+" "LINKER:--undefined=redlock_\\0_driver")
  add_executable(redlock_${name} EXCLUDE_FROM_ALL ${ARG_SOURCES})
  add_dependencies(redlock_${name} ${layers} ${ARG_LAYER})
  target_link_libraries(redlock_${name} PRIVATE redlock_main -Wl,--start-group ${files} -Wl,--end-group)
  target_link_options(redlock_${name} PRIVATE ${ARG_OPTIONS} -s LINKER:--gc-sections,-z,relro,-z,now ${ARG_DRIVERS}
    LINKER:--undefined=redlock_database_urls)
  set_target_properties(redlock_${name} PROPERTIES OUTPUT_NAME redlock RUNTIME_OUTPUT_DIRECTORY ${name} LINK_DEPENDS "${files}")
endfunction()

redlock_archive_binary(portable SOURCES cmake/portable/find_object.cpp LAYER redlock_on_demand DRIVERS ${redlock_drivers}
  OPTIONS -static-libstdc++ -static-libgcc LINKER:--wrap=_dl_find_object)
redlock_archive_binary(standalone SOURCES cmake/portable/static_glibc.cpp src/databases/on_demand/static_binary.cpp
  LAYER redlock_sqlite DRIVERS sqlite ARCHIVES "${archives}/libsqlite3.a" OPTIONS -static-pie LINKER:--wrap=dlopen)
