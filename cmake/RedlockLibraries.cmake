# The libraries that users link. Within the project each layer is a static library of its own, so that a wrong include is a
# link error. The shared library and the installed ones are made of the same object files, without compiling them again.
# redlock::testing and redlock::prometheus use only exported names, and are always static libraries: the first is for unit
# tests and never deployed, and the second is small. So are the drivers of databases: who wants none links no client library.
include("${CMAKE_CURRENT_LIST_DIR}/RedlockVersion.cmake")

set(redlock_parts "")
if(NOT redlock_has_only_lock)
  set(redlock_parts testing)
endif()
if(redlock_with_prometheus)
  list(APPEND redlock_parts prometheus)
endif()
set(redlock_prometheus_needs PkgConfig::redlock_prometheus)
foreach(driver IN LISTS redlock_drivers)
  list(APPEND redlock_parts ${driver})
  set(redlock_${driver}_needs PkgConfig::redlock_${redlock_${driver}_client} redlock_external::libuv)
endforeach()
list(APPEND redlock_mariadb_needs OpenSSL::Crypto)

set(redlock_lock_layers core config settings client redis os net api c)
set(redlock_all_layers ${redlock_lock_layers})
foreach(layer storage storage_redis record url sql rules admin databases)
  if(TARGET redlock_${layer})
    list(APPEND redlock_all_layers ${layer})
  endif()
endforeach()

function(redlock_library target kind) # SHARED or STATIC, then the layers
  list(TRANSFORM ARGN REPLACE ".+" "$<TARGET_OBJECTS:redlock_\\0>" OUTPUT_VARIABLE objects)
  if("url" IN_LIST ARGN) # a linker would take the first definition that it finds in an archive, even a weak one
    list(TRANSFORM objects REPLACE ".+" "$<FILTER:\\0,EXCLUDE,/no_databases[.]cpp[.]o$>")
  endif()
  add_library(${target} ${kind} ${redlock_hiredis_object} ${objects})
  set_target_properties(${target} PROPERTIES OUTPUT_NAME redlock EXPORT_NAME redlock LINKER_LANGUAGE CXX)
  target_compile_features(${target} INTERFACE cxx_std_20)
  target_compile_options(${target} INTERFACE ${redlock_public_options})
  target_include_directories(${target} INTERFACE "$<BUILD_INTERFACE:${PROJECT_SOURCE_DIR}/include>")
  target_link_libraries(${target} INTERFACE tl::expected
    PRIVATE ${redlock_hiredis_library} redlock_external::libuv OpenSSL::SSL OpenSSL::Crypto Threads::Threads ${redlock_system_libraries})
endfunction()

# The functions of the C interface, separated as in a linker's version script.
file(STRINGS include/redlock/c.h redlock_c_symbols REGEX "^REDLOCK_C_API")
list(TRANSFORM redlock_c_symbols REPLACE "^[^(]* (redlock_[a-z_]+)\\(.*" "\\1")
list(FILTER redlock_c_symbols INCLUDE REGEX "^redlock_[a-z_]+$")

if(redlock_has_shared)
  redlock_library(redlock_shared SHARED ${redlock_all_layers})
  set_target_properties(redlock_shared PROPERTIES VERSION ${PROJECT_VERSION} SOVERSION ${redlock_abi}
    EXCLUDE_FROM_ALL $<NOT:$<BOOL:${REDLOCK_INSTALL}>>)
  if(redlock_is_linux)
    configure_file(cmake/libredlock.map.in cmake/libredlock.map @ONLY)
    set_target_properties(redlock_shared PROPERTIES LINK_DEPENDS "${PROJECT_BINARY_DIR}/cmake/libredlock.map")
    target_link_options(redlock_shared PRIVATE "LINKER:--version-script=${PROJECT_BINARY_DIR}/cmake/libredlock.map")
    target_link_options(redlock_shared PRIVATE LINKER:-z,nodelete) # a look-up may still run after dlclose()
    if(PROJECT_IS_TOP_LEVEL AND NOT REDLOCK_SANITIZE) # the runtime of a sanitizer is only in the program
      target_link_options(redlock_shared PRIVATE LINKER:-z,defs)
    endif()
  endif()
endif()

if(REDLOCK_INSTALL OR redlock_as_shared)
  # They link nothing here: redlock-config.cmake adds the shared or the static library, whichever the user chose.
  foreach(part IN LISTS redlock_parts)
    add_library(redlock_${part}_shipped STATIC $<TARGET_OBJECTS:redlock_${part}>)
    set_target_properties(redlock_${part}_shipped PROPERTIES OUTPUT_NAME redlock-${part} EXPORT_NAME ${part} LINKER_LANGUAGE CXX
      EXCLUDE_FROM_ALL $<NOT:$<BOOL:${REDLOCK_INSTALL}>>)
    if(part IN_LIST redlock_drivers)
      target_link_libraries(redlock_${part}_shipped INTERFACE -Wl,--undefined=redlock_${part}_driver)
    endif()
  endforeach()
endif()

# The same target names as in an installed redlock. redlock::async also links libuv, for programs with their own loop.
if(redlock_as_shared)
  add_library(redlock::redlock ALIAS redlock_shared)
  add_library(redlock_shared_async INTERFACE)
  target_link_libraries(redlock_shared_async INTERFACE redlock_shared redlock_external::libuv)
  add_library(redlock::async ALIAS redlock_shared_async)
  foreach(part IN LISTS redlock_parts)
    add_library(redlock_shared_${part} INTERFACE)
    target_link_libraries(redlock_shared_${part} INTERFACE redlock_${part}_shipped redlock_shared ${redlock_${part}_needs})
    add_library(redlock::${part} ALIAS redlock_shared_${part})
  endforeach()
else()
  add_library(redlock::redlock ALIAS redlock)
  add_library(redlock::async ALIAS redlock)
  foreach(part IN LISTS redlock_parts)
    add_library(redlock::${part} ALIAS redlock_${part})
  endforeach()
endif()
