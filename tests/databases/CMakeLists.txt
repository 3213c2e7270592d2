# Tests with PostgreSQL, MariaDB and SQLite; scripts/servers runs those of MariaDB with MySQL, too.
# ThreadSanitizer runs none with our drivers: the client libraries are not
# built for it, so it takes a file descriptor that they close, and that another thread gets anew, for a race.
redlock_test(record_test GROUP quick FOLDERS record LINK redlock_record)
redlock_test(database_url_test GROUP quick FOLDERS url LINK redlock_url)
redlock_test(sql_test GROUP quick FOLDERS sql LINK redlock_sql)

if(NOT TARGET redlock_sqlite OR NOT TARGET redlock_mariadb OR NOT TARGET redlock_postgresql OR NOT TARGET redlock_program)
  message(STATUS "redlock: the tests of databases are left out: they need all three drivers, and the CLI")
  return()
endif()

# Each driver alone. The dialect_*contract.cpp have the tests that all of them must pass.
set(contract drivers/dialect_contract.cpp drivers/dialect_guard_contract.cpp drivers/dialect_queue_contract.cpp)
foreach(database sqlite mariadb postgresql)
  file(GLOB sources CONFIGURE_DEPENDS drivers/${database}*_test.cpp)
  string(REPLACE sqlite "" label ${database})
  redlock_test(${database}_test GROUP main LABELS ${label} SOURCES ${contract} ${sources} LINK redlock_${database} redlock_fixtures)
endforeach()

# locks/ and contract/ test through the public classes; contract/ has what every kind of node must do, Redis too.
# Many processes and restarted servers take minutes with sanitizers, and the other tests run the same code there.
if(REDLOCK_SANITIZE)
  set(without WITHOUT "/(crowd_test|full_disk_test|(postgresql_)?outage_test).cpp")
endif()
redlock_test(databases_test GROUP main SECONDS 100 LABELS postgresql mariadb FOLDERS locks ${without} NEEDS redlock_program clock_shim disk_shim
  LINK redlock_fixtures redlock_sqlite redlock_mariadb redlock_postgresql)
target_compile_definitions(databases_test PRIVATE REDLOCK_PROGRAM="$<TARGET_FILE:redlock_program>"
  REDLOCK_CLOCK_SHIM="$<TARGET_FILE:clock_shim>" REDLOCK_DISK_SHIM="$<TARGET_FILE:disk_shim>")
redlock_test(contract_test GROUP main SECONDS 120 LABELS redis postgresql mariadb FOLDERS contract
  LINK redlock::testing redlock_fixtures redlock_sqlite redlock_mariadb redlock_postgresql)

# The CLI in an application's database, alongside its backups, migrations and poolers.
redlock_python_test(database_neighbors GROUP main SECONDS 50 FILE test_neighbors.py NEEDS redlock_program
  ENVIRONMENT "REDLOCK=$<TARGET_FILE:redlock_program>")
redlock_python_test(database_poolers GROUP main SECONDS 15 FILE test_poolers.py NEEDS redlock_program
  ENVIRONMENT "REDLOCK=$<TARGET_FILE:redlock_program>")
redlock_python_test(database_clusters GROUP main SECONDS 20 FILE test_clusters.py NEEDS redlock_program
  ENVIRONMENT "REDLOCK=$<TARGET_FILE:redlock_program>")
redlock_python_test(database_rivals GROUP main SECONDS 40 FILE test_rivals.py NEEDS redlock_program
  ENVIRONMENT "REDLOCK=$<TARGET_FILE:redlock_program>")
redlock_python_test(database_replicas GROUP main SECONDS 40 FILE test_replicas.py NEEDS redlock_program
  ENVIRONMENT "REDLOCK=$<TARGET_FILE:redlock_program>")

# How protected resources check fencing tokens.
redlock_test(resources_test GROUP main LABELS redis postgresql mariadb threads FOLDERS resources LINK redlock_fixtures PkgConfig::redlock_sqlite3)
target_compile_definitions(resources_test PRIVATE REDLOCK_DOCS="${PROJECT_SOURCE_DIR}/docs")
redlock_python_test(fencing_recipes GROUP main SECONDS 80 FILE resources/test_recipes.py)
