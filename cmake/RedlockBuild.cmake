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
target_compile_options(redlock_flags INTERFACE -Wall -Wextra -Wpedantic $<$<BOOL:${REDLOCK_WERROR}>:-Werror>)
# g++ 12 with -O3 warns of overlaps in "text" + std::string that do not exist (GCC bug 105651).
target_compile_options(redlock_flags INTERFACE $<$<CXX_COMPILER_ID:GNU>:-Wno-restrict>)

# Most of the time for a small source goes into the standard headers and their templates. So in the builds for tests, a
# target is one translation unit, and its files must not define the same name twice. What is installed is compiled file by
# file: g++ inlines less in a large unit, which makes the library a little slower.
if(REDLOCK_UNITY)
  set(CMAKE_UNITY_BUILD ON)
  set(CMAKE_UNITY_BUILD_BATCH_SIZE 0)
  add_compile_options($<$<CXX_COMPILER_ID:GNU>:-Wno-subobject-linkage>) # it takes an included source for a header
endif()

set(REDLOCK_SANITIZE "" CACHE STRING "Sanitizers for the whole build, e.g. address,undefined")
if(REDLOCK_SANITIZE)
  add_compile_options(-fsanitize=${REDLOCK_SANITIZE} -fno-omit-frame-pointer -fno-sanitize-recover=all)
  add_link_options(-fsanitize=${REDLOCK_SANITIZE})
endif()

# An include starts with the name of a layer, as in "core/session.h", whichever group of src has that layer.
set(redlock_include_roots src/protocol src/transport src/databases src/library src/agent src)
list(TRANSFORM redlock_include_roots PREPEND "${PROJECT_SOURCE_DIR}/")

# redlock_layer(name directory [LINK target...]) adds the static library of one folder of src. It contains all .cpp files of the
# folder and one level below. It can include only the folders that it links; scripts/checks/layers checks that as well.
function(redlock_layer name directory)
  cmake_parse_arguments(ARG "" "" "LINK" ${ARGN})
  file(GLOB sources CONFIGURE_DEPENDS "${CMAKE_CURRENT_SOURCE_DIR}/${directory}/*.cpp"
    "${CMAKE_CURRENT_SOURCE_DIR}/${directory}/*/*.cpp")
  add_library(redlock_${name} STATIC ${sources})
  # A project that adds this one sees only the public headers. Otherwise our core/base/time.h could hide a file of the same name
  # there.
  set(inside PRIVATE)
  if(PROJECT_IS_TOP_LEVEL)
    set(inside PUBLIC)
  endif()
  target_include_directories(redlock_${name} PUBLIC "$<BUILD_INTERFACE:${PROJECT_SOURCE_DIR}/include>"
    ${inside} "$<BUILD_INTERFACE:${redlock_include_roots}>")
  target_link_libraries(redlock_${name} PUBLIC ${ARG_LINK} PRIVATE $<BUILD_INTERFACE:redlock_flags>)
  target_compile_features(redlock_${name} PUBLIC cxx_std_20)
endfunction()
