# What is installed, and where.
include(GNUInstallDirs)
include(CMakePackageConfigHelpers)

set(redlock_kinds ${redlock_types})
if("static" IN_LIST redlock_types)
  redlock_library(redlock_static STATIC ${redlock_all_layers})
  redlock_library(redlock_lock_only STATIC ${redlock_lock_layers})
  set_target_properties(redlock_lock_only PROPERTIES OUTPUT_NAME redlock-lock EXPORT_NAME lock)
  list(APPEND redlock_kinds lock_only)
endif()
foreach(kind IN LISTS redlock_kinds)
  install(TARGETS redlock_${kind} EXPORT redlock-${kind}
    RUNTIME COMPONENT runtime
    LIBRARY COMPONENT runtime NAMELINK_COMPONENT development
    ARCHIVE COMPONENT development
    INCLUDES DESTINATION "${CMAKE_INSTALL_INCLUDEDIR}")
endforeach()
foreach(part IN LISTS redlock_parts)
  install(TARGETS redlock_${part}_shipped EXPORT redlock-${part} ARCHIVE COMPONENT development)
endforeach()

install(DIRECTORY include/redlock TYPE INCLUDE COMPONENT development FILES_MATCHING PATTERN "*.h")

# Users of the static library need hiredis only if the library has no private copy of it.
set(redlock_hiredis_module "")
set(redlock_hiredis_requirement "")
if(redlock_hiredis_library)
  set(redlock_hiredis_module hiredis>=0.14)
  set(redlock_hiredis_requirement ", hiredis")
endif()

# Files for find_package(redlock). The public headers need tl::expected. Only the static library needs the other packages.
set(package_dir "${CMAKE_INSTALL_LIBDIR}/cmake/redlock")
foreach(set ${redlock_kinds} ${redlock_parts})
  install(EXPORT redlock-${set} NAMESPACE redlock:: DESTINATION "${package_dir}" FILE redlock-${set}.cmake COMPONENT development)
endforeach()
configure_package_config_file(cmake/redlock-config.cmake.in redlock-config.cmake INSTALL_DESTINATION "${package_dir}")
install(FILES "${PROJECT_BINARY_DIR}/redlock-config.cmake" "${PROJECT_BINARY_DIR}/redlock-config-version.cmake" cmake/RedlockFind.cmake
  DESTINATION "${package_dir}" COMPONENT development)

# Files for pkg-config. The path to the headers is relative to the .pc file, so that the installed tree can be moved.
file(RELATIVE_PATH include_from_pc "${CMAKE_INSTALL_FULL_LIBDIR}/pkgconfig" "${CMAKE_INSTALL_FULL_INCLUDEDIR}")
list(TRANSFORM redlock_parts PREPEND redlock- OUTPUT_VARIABLE pcs)
foreach(pc redlock ${pcs})
  set(template ${pc})
  string(REPLACE "redlock-" "" driver ${pc})
  if(driver IN_LIST redlock_drivers)
    set(template redlock-driver)
    set(client ${redlock_${driver}_client})
    if(driver STREQUAL "mariadb")
      string(APPEND client ", libcrypto")
    endif()
  endif()
  configure_file(cmake/${template}.pc.in ${pc}.pc @ONLY)
  install(FILES "${PROJECT_BINARY_DIR}/${pc}.pc" DESTINATION "${CMAKE_INSTALL_LIBDIR}/pkgconfig" COMPONENT development)
endforeach()

if(REDLOCK_BUILD_CLI)
  install(TARGETS redlock_program RUNTIME COMPONENT tools)
  find_program(REDLOCK_GZIP gzip REQUIRED)
  set(page "${PROJECT_BINARY_DIR}/redlock.1.gz")
  add_custom_command(OUTPUT "${page}" DEPENDS docs/man/redlock.1 VERBATIM
    COMMAND "${REDLOCK_GZIP}" -9nc "${PROJECT_SOURCE_DIR}/docs/man/redlock.1" > "${page}")
  add_custom_target(redlock_man_page ALL DEPENDS "${page}")
  install(FILES "${page}" DESTINATION "${CMAKE_INSTALL_MANDIR}/man1" COMPONENT tools)
  install(FILES "${PROJECT_SOURCE_DIR}/docs/redlock.schema.json" DESTINATION "${CMAKE_INSTALL_DOCDIR}" COMPONENT tools)

  # The systemd units refer to /usr/bin/redlock, and the program reads its settings from /etc. So both are installed only
  # with the prefix /usr.
  install(FILES "${PROJECT_SOURCE_DIR}/docs/redlock.conf" DESTINATION "${CMAKE_INSTALL_DOCDIR}/examples" COMPONENT tools)
  if(CMAKE_INSTALL_PREFIX STREQUAL "/usr")
    install(DIRECTORY "${PROJECT_SOURCE_DIR}/src/cli/units/" DESTINATION lib/systemd/system COMPONENT tools)
    install(PROGRAMS deploy/systemd/hand-over DESTINATION libexec/redlock COMPONENT tools)
    install(FILES deploy/systemd/redlock.sysusers DESTINATION lib/sysusers.d RENAME redlock.conf COMPONENT tools)
    install(FILES "${PROJECT_SOURCE_DIR}/docs/redlock.conf" DESTINATION ../etc/redlock COMPONENT tools)
  endif()

  # Shell completions, written by the program itself, in the folder where each shell expects them. Debian uses another one
  # for zsh.
  set(place_bash bash-completion/completions)
  set(place_zsh zsh/site-functions)
  set(place_fish fish/vendor_completions.d)
  if(CMAKE_INSTALL_PREFIX STREQUAL "/usr")
    set(place_zsh zsh/vendor-completions)
  endif()
  foreach(file bash/redlock zsh/_redlock fish/redlock.fish)
    get_filename_component(shell "${file}" DIRECTORY)
    set(completion "${PROJECT_BINARY_DIR}/completions/${file}")
    add_custom_command(OUTPUT "${completion}" DEPENDS redlock_program VERBATIM
      COMMAND "${CMAKE_COMMAND}" -E make_directory "${PROJECT_BINARY_DIR}/completions/${shell}"
      COMMAND redlock_program completion ${shell} > "${completion}")
    list(APPEND completions "${completion}")
    install(FILES "${completion}" DESTINATION "${CMAKE_INSTALL_DATAROOTDIR}/${place_${shell}}" COMPONENT tools)
  endforeach()
  add_custom_target(redlock_completions ALL DEPENDS ${completions})
endif()
