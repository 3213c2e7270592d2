# Generates a header with the Lua scripts: each FOLDER/NAME.lua becomes `inline constexpr std::string_view kName`. Comments
# and indentation are removed, since servers receive and keep the text. A line `--include OTHER` is replaced by the text of OTHER.lua.
#
# Without a build:  cmake -D FOLDER=DIRECTORY -D HEADER=FILE -P EmbedLua.cmake

function(redlock_read_lua folder name result)
  set(file "${folder}/${name}.lua")
  set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS "${file}")
  file(READ "${file}" text)
  set(text "\n${text}")
  string(REGEX MATCHALL "\n--include [a-z_/]+" includes "${text}")
  foreach(line IN LISTS includes)
    string(REPLACE "\n--include " "" other "${line}")
    redlock_read_lua("${folder}" "${other}" part)
    string(REGEX REPLACE "\n$" "" part "${part}")
    string(REPLACE "${line}\n" "\n${part}\n" text "${text}")
  endforeach()
  string(REGEX REPLACE "\n *--[^\n]*" "" text "${text}")
  string(REGEX REPLACE "\n +" "\n" text "${text}")
  string(SUBSTRING "${text}" 1 -1 text)
  set(${result} "${text}" PARENT_SCOPE)
endfunction()

function(redlock_write_lua_header folder header)
  file(GLOB files ${ARGN} "${folder}/*.lua")
  set(constants "")
  foreach(file IN LISTS files)
    get_filename_component(name "${file}" NAME_WE)
    redlock_read_lua("${folder}" "${name}" text)
    string(REPLACE "_" ";" words "${name}")
    set(constant k)
    foreach(word IN LISTS words)
      string(SUBSTRING "${word}" 0 1 first)
      string(SUBSTRING "${word}" 1 -1 rest)
      string(TOUPPER "${first}" first)
      string(APPEND constant "${first}${rest}")
    endforeach()
    string(APPEND constants "inline constexpr std::string_view ${constant} = R\"lua(${text})lua\";\n\n")
  endforeach()
  file(CONFIGURE OUTPUT "${header}" @ONLY CONTENT "// Generated from ${folder}.
#pragma once

#include <string_view>

namespace redlock::redis::lua {

${constants}}  // namespace redlock::redis::lua
")
endfunction()

function(redlock_embed_lua target folder header)
  set(generated "${CMAKE_CURRENT_BINARY_DIR}/generated")
  redlock_write_lua_header("${folder}" "${generated}/${header}" CONFIGURE_DEPENDS)
  target_include_directories(${target} PRIVATE "${generated}")
endfunction()

if(CMAKE_SCRIPT_MODE_FILE)
  redlock_write_lua_header("${FOLDER}" "${HEADER}")
endif()
