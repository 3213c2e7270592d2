# Turns each file name.lua of a directory into a constant `const redis::Script& kNameScript`.
#
# A server runs a script from the top for every request, and pays for each variable and function that it defines. So that
# names cost nothing, the text is prepared here:
#   - A line `--include PATH`, with a path below src, is replaced by that file. Each file is included only once, so the first
#     such line must be in a block that encloses all uses of the file's functions.
#   - An unindented line `local NAME = VALUE`, with a name in capitals, defines a constant for the whole script. The name is
#     replaced by the text of the value, or by its result if that is integer arithmetic. A string.rep() of one
#     character and a constant count is replaced by its result, too.
#   - Unindented functions that nothing calls are dropped; such a function must end with an unindented `end`. Comments and
#     indentation are dropped, too.
# Each script is prepared twice: after parts/on_server.lua, and after parts/in_slot.lua for a slot of a cluster.
#
# Without a build:  cmake -D ROOT=$PWD/src -D DIRECTORY=PATH (-D OUTPUT=FILE | -D TEXTS=DIRECTORY) -P EmbedLua.cmake
# TEXTS receives name.lua and name.slot.lua. With -D PRELUDE=FILE, they begin with that file.
cmake_policy(VERSION 3.25)

function(_redlock_lua_include root text result)
  set(included "")
  while(text MATCHES "\n *--include ([^\n]+)")
    set(path "${CMAKE_MATCH_1}")
    set(part "")
    if(NOT path IN_LIST included)
      list(APPEND included "${path}")
      set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS "${root}/${path}")
      file(READ "${root}/${path}" part)
    endif()
    string(FIND "${text}" "${CMAKE_MATCH_0}" begin)
    string(LENGTH "${CMAKE_MATCH_0}" length)
    math(EXPR end "${begin} + ${length}")
    string(SUBSTRING "${text}" 0 ${begin} before)
    string(SUBSTRING "${text}" ${end} -1 after)
    set(text "${before}\n${part}${after}")
  endwhile()
  set(${result} "${text}" PARENT_SCOPE)
endfunction()

function(_redlock_lua_fold_constants text result)
  while(text MATCHES "\nlocal ([A-Z][A-Z0-9_]*) = ([^\n]+)")
    set(name "${CMAKE_MATCH_1}")
    set(value "${CMAKE_MATCH_2}")
    string(REPLACE "${CMAKE_MATCH_0}\n" "\n" text "${text}")
    if(text MATCHES "\nlocal ${name} = ")
      message(FATAL_ERROR "the Lua constant ${name} has two values")
    elseif(value MATCHES "^[-+*() 0-9]+$")
      math(EXPR value "${value}")
    elseif(value MATCHES "^[-+*() 0-9A-Z_]+$")
      message(FATAL_ERROR "the Lua constant ${name} uses one that is defined later")
    endif()
    string(REPLACE "\\" "\\\\" value "${value}")
    string(REGEX REPLACE "([^A-Za-z0-9_.'])${name}([^A-Za-z0-9_])" "\\1${value}\\2" text "${text}")
  endwhile()
  string(REPLACE " '' .. '" " '" text "${text}") # the empty tag
  while(text MATCHES "string\\.rep\\('(.)', ([0-9]+)\\)")
    string(REPEAT "${CMAKE_MATCH_1}" ${CMAKE_MATCH_2} repeated)
    string(REPLACE "${CMAKE_MATCH_0}" "'${repeated}'" text "${text}")
  endwhile()
  set(${result} "${text}" PARENT_SCOPE)
endfunction()

# A function can call only earlier ones, so one pass from the end finds all that are unused.
function(_redlock_lua_drop_unused text result)
  string(REGEX MATCHALL "\nlocal function [a-z_]+" heads "${text}")
  list(REVERSE heads)
  foreach(head IN LISTS heads)
    string(REPLACE "\nlocal function " "" name "${head}")
    string(REGEX MATCHALL "[^a-z_]${name}[^a-z_]" mentions "${text}")
    if(NOT mentions MATCHES "^ ${name}\\($")
      continue()
    endif()
    string(FIND "${text}" "${head}(" begin)
    string(SUBSTRING "${text}" 0 ${begin} before)
    string(SUBSTRING "${text}" ${begin} -1 after)
    string(FIND "${after}" "\nend\n" end)
    string(SUBSTRING "${after}" ${end} -1 after)
    string(SUBSTRING "${after}" 4 -1 after)
    set(text "${before}${after}")
  endforeach()
  if(NOT text MATCHES "slot_tag.*slot_tag")
    string(REGEX REPLACE "\nlocal slot_tag = [^\n]*" "" text "${text}")
  endif()
  set(${result} "${text}" PARENT_SCOPE)
endfunction()

function(_redlock_lua_prepare root path variant result)
  _redlock_lua_include("${root}" "\n--include lock/redis/scripts/parts/${variant}.lua\n--include ${path}\n" text)
  string(REGEX REPLACE "\n *--[^\n]*|  +-- [^\n]*" "" text "${text}")
  _redlock_lua_fold_constants("${text}" text)
  _redlock_lua_drop_unused("${text}" text)
  string(REGEX REPLACE "\n[ \n]+" "\n" text "${text}")
  string(SUBSTRING "${text}" 1 -1 text)
  set(${result} "${text}" PARENT_SCOPE)
endfunction()

function(_redlock_lua_constant_name name result)
  string(REPLACE "_" ";" terms "${name}")
  set(constant k)
  foreach(term IN LISTS terms)
    string(SUBSTRING "${term}" 0 1 first)
    string(SUBSTRING "${term}" 1 -1 rest)
    string(TOUPPER "${first}" first)
    string(APPEND constant "${first}${rest}")
  endforeach()
  set(${result} "${constant}Script" PARENT_SCOPE)
endfunction()

# The text becomes an array of characters, because MSVC limits a string literal to 16,380 bytes, and adjacent literals to
# 65,535 in total. Use TEXTS to read it. The object is not const, so that a test can replace it with a mutant.
function(_redlock_lua_definition name text in_slot result)
  string(SHA1 hash "${text}")
  string(LENGTH "${text}" size)
  string(HEX "${text}" characters)
  string(REGEX REPLACE "(..)" "'\\\\x\\1'," characters "${characters}")
  string(REPLACE "'\\x0a'," "'\\n',\n" characters "${characters}")
  set(${result} "static constexpr char ${name}_text[] = {\n${characters}'\\0'};
static constinit Script ${name}{{${name}_text, ${size}}, \"${hash}\", ${in_slot}};\n" PARENT_SCOPE)
endfunction()

function(_redlock_lua_write_definitions root directory output)
  file(GLOB paths ${ARGN} RELATIVE "${root}" "${root}/${directory}/*.lua")
  set(code "")
  foreach(path IN LISTS paths)
    get_filename_component(name "${path}" NAME_WE)
    _redlock_lua_prepare("${root}" "${path}" on_server text)
    _redlock_lua_prepare("${root}" "${path}" in_slot slot_text)
    set(in_slot nullptr)
    if(NOT slot_text STREQUAL text)
      _redlock_lua_definition(${name}_in_slot "${slot_text}" nullptr definition)
      string(APPEND code "${definition}")
      set(in_slot "&${name}_in_slot")
    endif()
    _redlock_lua_constant_name(${name} constant)
    _redlock_lua_definition(${name}_on_server "${text}" "${in_slot}" definition)
    string(APPEND code "${definition}constinit const Script& ${constant} = ${name}_on_server;\n\n")
  endforeach()
  file(CONFIGURE OUTPUT "${output}" @ONLY CONTENT "// Generated from src/@directory@.
#include \"lock/redis/scripts.h\"

namespace redlock::redis {

@code@}  // namespace redlock::redis
")
endfunction()

# `directory` is a path below src. One source of the target must include `output`.
function(redlock_embed_lua target directory output)
  set(generated "${CMAKE_CURRENT_BINARY_DIR}/generated")
  _redlock_lua_write_definitions("${PROJECT_SOURCE_DIR}/src" "${directory}" "${generated}/${output}" CONFIGURE_DEPENDS)
  target_include_directories(${target} PRIVATE "${generated}")
endfunction()

if(CMAKE_SCRIPT_MODE_FILE AND TEXTS)
  set(prelude "")
  if(PRELUDE)
    file(READ "${PRELUDE}" prelude)
  endif()
  file(GLOB paths RELATIVE "${ROOT}" "${ROOT}/${DIRECTORY}/*.lua")
  foreach(path IN LISTS paths)
    get_filename_component(name "${path}" NAME_WE)
    _redlock_lua_prepare("${ROOT}" "${path}" on_server text)
    file(WRITE "${TEXTS}/${name}.lua" "${prelude}${text}")
    _redlock_lua_prepare("${ROOT}" "${path}" in_slot text)
    file(WRITE "${TEXTS}/${name}.slot.lua" "${prelude}${text}")
  endforeach()
elseif(CMAKE_SCRIPT_MODE_FILE)
  _redlock_lua_write_definitions("${ROOT}" "${DIRECTORY}" "${OUTPUT}")
endif()
