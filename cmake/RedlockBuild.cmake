# Compiler options of all targets.
if(PROJECT_IS_TOP_LEVEL AND NOT CMAKE_BUILD_TYPE AND NOT CMAKE_CONFIGURATION_TYPES)
  message(STATUS "redlock: no build type was chosen; it is Release")
  set(CMAKE_BUILD_TYPE Release CACHE STRING "Debug, Release, RelWithDebInfo or MinSizeRel" FORCE)
endif()

add_library(redlock_flags INTERFACE)
target_compile_features(redlock_flags INTERFACE cxx_std_20)
set(CMAKE_CXX_EXTENSIONS OFF)
# The static layers and the shared library use the same object files. REDLOCK_API marks the symbols that the shared library
# exports.
set(CMAKE_POSITION_INDEPENDENT_CODE ON)
set(CMAKE_CXX_VISIBILITY_PRESET hidden)
set(CMAKE_VISIBILITY_INLINES_HIDDEN ON)

option(REDLOCK_WERROR "Warnings are errors" OFF)
if(MSVC)
  target_compile_options(redlock_flags INTERFACE /W3 /permissive- /utf-8 /EHsc /bigobj $<$<BOOL:${REDLOCK_WERROR}>:/WX>)
  # The DLL's classes have members of the standard library, which it does not export.
  target_compile_options(redlock_flags INTERFACE /wd4251 /wd4275)
else()
  target_compile_options(redlock_flags INTERFACE -Wall -Wextra -Wpedantic $<$<BOOL:${REDLOCK_WERROR}>:-Werror>)
  # g++ 12 with -O3 warns of overlaps in "text" + std::string that do not exist (GCC bug 105651).
  target_compile_options(redlock_flags INTERFACE $<$<CXX_COMPILER_ID:GNU>:-Wno-restrict>)
  # g++ 12 with -Os warns of the constructor of libstdc++'s own stop_source, wherever that is inlined.
  target_compile_options(redlock_flags INTERFACE $<$<AND:$<CXX_COMPILER_ID:GNU>,$<CONFIG:MinSizeRel>>:-Wno-maybe-uninitialized>)
  # g++ 14 warns of the code for more than 16 elements in std::sort(), which our arrays of at most 15 nodes never reach.
  if(CMAKE_CXX_COMPILER_ID STREQUAL "GNU" AND CMAKE_CXX_COMPILER_VERSION VERSION_GREATER_EQUAL 14)
    target_compile_options(redlock_flags INTERFACE -Wno-array-bounds)
  endif()
  # Keeps the path of the source tree out of the binaries, so that clones in different directories share a compiler cache.
  target_compile_options(redlock_flags INTERFACE "-fmacro-prefix-map=${PROJECT_SOURCE_DIR}/=")
endif()
if(MINGW)
  target_compile_options(redlock_flags INTERFACE -Wa,-mbig-obj)
endif()
if(WIN32)
  target_compile_definitions(redlock_flags INTERFACE _WIN32_WINNT=0x0A00 NOMINMAX WIN32_LEAN_AND_MEAN NOGDI _CRT_SECURE_NO_WARNINGS)
endif()
if(REDLOCK_GENERIC_POSIX)
  target_compile_definitions(redlock_flags INTERFACE REDLOCK_GENERIC_POSIX)
endif()

# Before version 20, libc++ has std::stop_token only with this flag, which users of the headers then need too.
set(redlock_public_options "")
if(CMAKE_CXX_COMPILER_ID MATCHES "Clang" AND APPLE)
  set(redlock_public_options -fexperimental-library)
  target_compile_options(redlock_flags INTERFACE ${redlock_public_options}) # precompiled headers must have it too
endif()

# The files of src/lock/os/systems for this system, and the system's libraries that they call.
set(redlock_system_libraries "")
if(WIN32)
  set(redlock_system_files windows generic)
  set(redlock_system_libraries ws2_32 crypt32)
elseif(APPLE)
  set(redlock_system_files posix macos generic)
elseif(REDLOCK_GENERIC_POSIX)
  set(redlock_system_files posix linux generic)
else()
  set(redlock_system_files posix linux linux_fast_paths)
endif()

# In another project, BUILD_SHARED_LIBS decides between the shared and the static library, as for find_package.
set(redlock_as_shared OFF)
if(BUILD_SHARED_LIBS AND NOT PROJECT_IS_TOP_LEVEL)
  set(redlock_as_shared ON)
endif()

# The libraries to install. Windows gets only one, since the object files of a DLL say what it exports.
set(redlock_types shared static)
if(REDLOCK_LIBRARY_TYPE MATCHES "^(shared|static)$")
  set(redlock_types ${REDLOCK_LIBRARY_TYPE})
elseif(REDLOCK_LIBRARY_TYPE)
  message(FATAL_ERROR "redlock: REDLOCK_LIBRARY_TYPE is '${REDLOCK_LIBRARY_TYPE}', but must be shared or static")
elseif(WIN32 AND BUILD_SHARED_LIBS)
  set(redlock_types shared)
elseif(WIN32)
  set(redlock_types static)
endif()
set(redlock_has_shared ${redlock_as_shared})
if(REDLOCK_INSTALL AND "shared" IN_LIST redlock_types)
  set(redlock_has_shared ON)
endif()
if(WIN32 AND redlock_has_shared)
  target_compile_definitions(redlock_flags INTERFACE REDLOCK_BUILDS_DLL)
endif()

# Most of the time for a small source goes into the standard headers and their templates. So by default a target is one
# translation unit, and its files must not define the same name twice. The release artifacts are compiled file by file: g++
# inlines less in a large unit, which makes the library a little slower.
#
# The optimizer takes most of the remaining time. -O3 gains almost nothing over -O2, and -O1 is enough for cold code,
# which accounts for little of a lock's cost.
set(redlock_cold_code_options "")
set(redlock_has_ample_memory OFF)
if(REDLOCK_UNITY)
  set(CMAKE_UNITY_BUILD ON)
  set(CMAKE_UNITY_BUILD_BATCH_SIZE 0)
  add_compile_options($<$<CXX_COMPILER_ID:GNU>:-Wno-subobject-linkage>) # it takes an included source for a header
  string(REPLACE -O3 -O2 CMAKE_CXX_FLAGS_RELEASE "${CMAKE_CXX_FLAGS_RELEASE}")
  if(NOT MSVC)
    set(redlock_cold_code_options $<$<CONFIG:Release,RelWithDebInfo>:-O1>)
  endif()
  # Fewer garbage collections make g++ a tenth faster, for up to 400 MiB more per compiler.
  cmake_host_system_information(RESULT cores QUERY NUMBER_OF_LOGICAL_CORES)
  cmake_host_system_information(RESULT mebibytes QUERY TOTAL_PHYSICAL_MEMORY)
  math(EXPR needed "${cores} * 3000")
  if(CMAKE_CXX_COMPILER_ID STREQUAL "GNU" AND PROJECT_IS_TOP_LEVEL AND mebibytes GREATER needed)
    add_compile_options(--param=ggc-min-heapsize=524288)
    set(redlock_has_ample_memory ON)
  endif()
endif()

set(REDLOCK_SANITIZE "" CACHE STRING "Sanitizers for the whole build, e.g. address,undefined")
if(REDLOCK_SANITIZE)
  add_compile_options(-fsanitize=${REDLOCK_SANITIZE} -fno-omit-frame-pointer -fno-sanitize-recover=all)
  add_link_options(-fsanitize=${REDLOCK_SANITIZE})
endif()

# Every unit includes these headers. g++ ignores the precompiled header where a dependency's flags do not fit it, whereas
# clang would fail. Other projects do without, since their compiler cache may not support precompiled headers.
if(REDLOCK_UNITY AND PROJECT_IS_TOP_LEVEL AND redlock_is_linux AND CMAKE_CXX_COMPILER_ID STREQUAL "GNU")
  file(CONFIGURE OUTPUT standard_headers.cpp CONTENT "")
  add_library(redlock_standard_headers OBJECT EXCLUDE_FROM_ALL "${PROJECT_BINARY_DIR}/standard_headers.cpp")
  target_link_libraries(redlock_standard_headers PRIVATE redlock_flags tl::expected)
  target_precompile_headers(redlock_standard_headers PRIVATE <algorithm> <array> <charconv> <chrono> <condition_variable> <deque>
    <functional> <map> <memory> <mutex> <optional> <set> <span> <stop_token> <string> <system_error> <thread> <unordered_map>
    <variant> <vector> <tl/expected.hpp>)
  set(CMAKE_PCH_WARN_INVALID OFF)
endif()
function(redlock_reuse_standard_headers)
  if(TARGET redlock_standard_headers)
    foreach(target IN LISTS ARGN)
      target_precompile_headers(${target} REUSE_FROM redlock_standard_headers)
    endforeach()
  endif()
endfunction()

# A project that adds this one compiles only the libraries that it links or installs.
set(redlock_only_if_linked "")
if(NOT PROJECT_IS_TOP_LEVEL)
  set(redlock_only_if_linked EXCLUDE_FROM_ALL)
endif()

# redlock_layer(name directory [COLD] [WITHOUT subdirectory] [LINK target...]) adds the static library of one directory of src.
# It contains all .cpp files of the directory and one level below. It may include only the layers that it links; scripts/checks/layers checks that as well.
function(redlock_layer name directory)
  cmake_parse_arguments(ARG COLD WITHOUT "LINK" ${ARGN})
  get_filename_component(directory "${directory}" ABSOLUTE)
  file(GLOB sources CONFIGURE_DEPENDS "${directory}/*.cpp" "${directory}/*/*.cpp")
  if(ARG_WITHOUT) # a subdirectory that is a layer of its own
    file(GLOB others "${directory}/${ARG_WITHOUT}/*.cpp")
    list(REMOVE_ITEM sources ${others})
  endif()
  add_library(redlock_${name} STATIC ${redlock_only_if_linked} ${sources})
  redlock_reuse_standard_headers(redlock_${name})
  if(ARG_COLD)
    target_compile_options(redlock_${name} PRIVATE ${redlock_cold_code_options})
  endif()
  # A project that adds this one sees only the public headers. Otherwise our admin/admin.h could hide a file of the same name there.
  set(inside PRIVATE)
  if(PROJECT_IS_TOP_LEVEL)
    set(inside PUBLIC)
  endif()
  target_include_directories(redlock_${name} PUBLIC "$<BUILD_INTERFACE:${PROJECT_SOURCE_DIR}/include>"
    ${inside} "$<BUILD_INTERFACE:${PROJECT_SOURCE_DIR}/src>")
  target_link_libraries(redlock_${name} PUBLIC ${ARG_LINK} PRIVATE $<BUILD_INTERFACE:redlock_flags>)
  target_compile_features(redlock_${name} PUBLIC cxx_std_20)
  target_compile_options(redlock_${name} PUBLIC ${redlock_public_options})
endfunction()
