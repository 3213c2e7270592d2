# Derives the SONAME from the version, and which versions find_package(redlock X.Y) accepts. docs/reference/compatibility.md explains the
# rules, and tests/release/package/test_versions.py tests them with other versions.

# Before 1.0 each minor version may change the ABI, for example by a new member of a structure. Later only major versions
# may.
if(PROJECT_VERSION_MAJOR EQUAL 0)
  set(redlock_abi "0.${PROJECT_VERSION_MINOR}")
else()
  set(redlock_abi "${PROJECT_VERSION_MAJOR}")
endif()

# The changelog has the upgrade steps within a major version. Another major version may have another API.
include(CMakePackageConfigHelpers)
write_basic_package_version_file("${PROJECT_BINARY_DIR}/redlock-config-version.cmake" COMPATIBILITY SameMajorVersion)
