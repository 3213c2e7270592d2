# Tests of the agent. Those in commands/ start real agents and servers, and talk to them like a Redis client.
redlock_test(keeper_test GROUP quick LABELS extra FOLDERS keeper keeper/commands keeper/deferred keeper/jobs keeper/locks
  ../storage LINK redlock_keeper redlock_sim_world)
if(redlock_with_agent)
  redlock_test(agent_test GROUP quick FOLDERS server session LINK redlock_agent redlock_sim_world)
  redlock_test(agent_sockets_test GROUP main SECONDS 3 LABELS redis FOLDERS sockets NEEDS clock_shim
    LINK redlock_agent redlock_sim_world redlock_fixtures)
  target_compile_definitions(agent_sockets_test PRIVATE REDLOCK_CLOCK_SHIM="$<TARGET_FILE:clock_shim>")
endif()

# The agent's many processes take long with sanitizers.
if(redlock_with_agent AND TARGET redlock_program AND NOT REDLOCK_SANITIZE)
  file(GLOB files CONFIGURE_DEPENDS RELATIVE "${CMAKE_CURRENT_SOURCE_DIR}" commands/test_*.py)
  foreach(file IN LISTS files)
    string(REGEX REPLACE "commands/test(.*)\\.py" "agent\\1" name ${file})
    set(labels "")
    if(name STREQUAL agent_same_answers) # only newer servers have all of the agent's commands
      set(labels LABELS redis)
    endif()
    set(group main)
    if(name MATCHES "^agent_(own_commands|node_faults|scripts)$")
      set(group basic)
    endif()
    redlock_python_test(${name} GROUP ${group} SECONDS 30 ${labels} FILE ${file} NEEDS redlock_program
      ENVIRONMENT "REDLOCK_PROGRAM=$<TARGET_FILE:redlock_program>")
  endforeach()
  redlock_python_test(endurance_cluster GROUP endurance SECONDS 95 FILE commands/endurance_cluster.py NEEDS redlock_program
    ENVIRONMENT "REDLOCK_PROGRAM=$<TARGET_FILE:redlock_program>")
  redlock_python_test(endurance_holders GROUP endurance SECONDS 700 FILE commands/endurance_holders.py NEEDS redlock_program
    ENVIRONMENT "REDLOCK_PROGRAM=$<TARGET_FILE:redlock_program>")
  redlock_python_test(endurance_credentials GROUP endurance SECONDS 125 FILE commands/endurance_credentials.py NEEDS redlock_program
    ENVIRONMENT "REDLOCK_PROGRAM=$<TARGET_FILE:redlock_program>")
endif()
