# Mutants of the core that the simulator and the search must find. All are in one copy of the core, which is compiled
# once: `sim_mutants --break N` and `search_mutants --break N` activate mutant N. scripts/mutants tries those of patches/.
include(copies.cmake)

redlock_mutated_core(
  FILE core/guard.cpp OLD "if (reading.settling) return {" NEW "if (reading.settling && broken != 1) return {"
  FILE client/node_guard.cpp OLD "if (verdict.cause == Cause::none) return reply" NEW "if (verdict.cause == Cause::none || broken == 2) return reply"
  FILE core/guard.cpp OLD "reading.mark.history == reading.history &&" NEW "(broken == 3 || reading.mark.history == reading.history) &&"
  FILE core/guard_clock.cpp OLD "if (jump) {" NEW "if (jump && broken != 4) {"
  FILE core/extend.cpp OLD "reply.kind == ReplyKind::granted && reply.counted<semicolon>"
    NEW "reply.kind == ReplyKind::granted && (reply.counted || (broken == 5 && reply.cause == Cause::settling))<semicolon>"
  FILE core/votes.cpp OLD "REDLOCK_ASSERT(!is_grant || (reply.kind != ReplyKind::unknown && reply.counted))<semicolon>" NEW " "
  FILE core/guard.cpp OLD "&& reading.mark.lost == reading.lost" NEW "&& (broken == 6 || reading.mark.lost == reading.lost)"
  FILE core/guard.cpp OLD "(mark.history != reading.history && reading.was_replica)" NEW "(mark.history != reading.history && reading.was_replica && broken != 7)"
  FILE core/guard.cpp OLD "if (!reading.master) return" NEW "if (!reading.master && broken != 8) return"
  FILE core/guard.cpp OLD "mark.server != found.server<semicolon>" NEW "(mark.server != found.server && broken != 9)<semicolon>"
  FILE core/guard.cpp OLD "reading.mark.server == state.server &&" NEW "(broken == 9 || reading.mark.server == state.server) &&"
  FILE core/guard_clock.cpp OLD "    owe(state)<semicolon>\n    verify(node, out)<semicolon>" NEW "    if (broken != 10) owe(state)<semicolon>\n    verify(node, out)<semicolon>"
  FILE core/clock_offset.h OLD "      take(new_low, new_high, received)<semicolon>" NEW "      if (broken == 11) new_low = low, new_high = high<semicolon>\n      take(new_low, new_high, received)<semicolon>"
  FILE core/clock_offset.h OLD "const Micros new_low =" NEW "Micros new_low ="
  FILE core/clock_offset.h OLD "const Micros new_high =" NEW "Micros new_high ="
  FILE core/share.h OLD "if (other == share || other == Share::whole)" NEW "if (other == share || other == Share::whole || broken == 12)"
  FILE core/voters.cpp OLD "leaving) unlisted_.add(node)<semicolon>" NEW "leaving) broken == 13 ? void() : unlisted_.add(node)<semicolon>"
  FILE core/replacement.cpp OLD "|| waited != left.list) return left<semicolon>" NEW "|| (waited != left.list && broken != 14)) return left<semicolon>"
  FILE core/quorum.h OLD "return nodes / 2 + 1<semicolon>"
    NEW "return !std::is_constant_evaluated() && broken == 15 && nodes > 1 ? nodes / 2 : nodes / 2 + 1<semicolon>"
  FILE core/validity.h OLD "return Micros{ttl} / 100 + Micros{2000}<semicolon>"
    NEW "return !std::is_constant_evaluated() && broken == 16 ? Micros{0} : Micros{ttl} / 100 + Micros{2000}<semicolon>"
  FILE core/acquire.cpp OLD "Instant end = deadline()<semicolon>"
    NEW "Instant end = broken == 17 ? vote_end(now, setup_.ttl) : deadline()<semicolon>"
  # The agent
  FILE core/value.h OLD "return promised > write.epoch ||" NEW "return (broken != 18 && promised > write.epoch) ||"
  FILE keeper/round.cpp OLD "return counted - owned_by(request.token) - ahead() - with(request.version)<semicolon>"
    NEW "return (broken == 19 ? all() : counted) - owned_by(request.token) - ahead() - with(request.version)<semicolon>"
  FILE keeper/reading.cpp OLD "round.blocks(round.counted - holders)" NEW "round.blocks((broken == 20 ? round.all() - round.silent : round.counted) - holders)"
  FILE keeper/value.cpp OLD "life / 99 + Millis{3} + margin<semicolon>" NEW "broken == 21 ? -life / 10 : life / 99 + Millis{3} + margin<semicolon>"
  FILE keeper/lock.cpp OLD "known->free.add(node)<semicolon>" NEW "broken == 22 ? void() : known->free.add(node)<semicolon>"
  FILE keeper/locks.cpp OLD "if (is_renewed ||" NEW "if (broken == 23 || is_renewed ||"
  FILE keeper/changing.cpp OLD "ended.stray ||" NEW "broken == 24 ? false : ended.stray ||"
  FILE keeper/reading.cpp OLD "&& is_firm ?" NEW "&& (is_firm || broken == 25) ?"
  FILE keeper/operations.cpp OLD "if (states.size() !=" NEW "if (broken != 26 && states.size() !="
  FILE record/values.cpp OLD "if (result.applied &&" NEW "if (broken != 28 && result.applied &&"
  FILE keeper/changing.cpp OLD "holders - deleted())" NEW "holders - (broken == 29 ? NodeSet() : deleted()))"
  FILE record/values.cpp OLD "&& beside.settling" NEW "&& beside.settling && broken != 30"
  FILE keeper/taking.cpp OLD "bool Taking::ask_again() {" NEW "bool Taking::ask_again() {\n  if (broken == 31 && withdrawal_) return false<semicolon>"
  FILE keeper/changing.cpp OLD "is_refused_ = false<semicolon>" NEW "is_refused_ = is_refused_ && broken == 32<semicolon>"
  FILE keeper/job.cpp OLD "const bool last = has_quorum &&" NEW "if (broken == 27 && !round->silent.empty()) return<semicolon>\n  const bool last = has_quorum &&")

add_library(redlock_mutated_world OBJECT ${world_sources})
add_executable(sim_mutants $<TARGET_OBJECTS:redlock_mutated_world> "${run_source}")
add_executable(search_mutants ${search_sources})
add_executable(search_agents_mutants $<TARGET_OBJECTS:redlock_mutated_world> ${agents_sources})
foreach(program redlock_mutated_world sim_mutants search_mutants search_agents_mutants)
  target_compile_definitions(${program} PRIVATE REDLOCK_SIM_BREAKS)
  target_link_libraries(${program} PRIVATE redlock_mutated_core redlock_verify redlock_flags)
endforeach()

function(redlock_search_must_find what program)
  redlock_command_test(search_finds_${what} GROUP mutants NEEDS ${program}
    COMMAND $<TARGET_FILE:${program}> --expect-violation ${ARGN})
endfunction()
redlock_search_must_find(settling_vote_counted search_mutants --break 1 --space loss)
redlock_search_must_find(remembered_incarnation search_mutants --break 3 --space loss)
redlock_search_must_find(clock_step_ignored search_mutants --break 4 --space clock)
redlock_search_must_find(own_extension_while_settling search_mutants --break 5 --space healing)
redlock_search_must_find(promotion_taken_for_benign search_mutants --break 7 --space watched)
redlock_search_must_find(restart_unseen search_mutants --break 9 --space watched)
redlock_search_must_find(jump_not_settled search_mutants --break 10 --space clock-mended)
redlock_search_must_find(q_minus_1 search_mutants --break 15 --plain)
redlock_search_must_find(no_drift search_mutants --break 16 --plain)
redlock_search_must_find(late_t0 search_mutants --break 17 --plain) # T0 is when the last vote arrives
# These tests use the correct core, and scripts on the nodes that are broken on purpose.
redlock_search_must_find(settling_a_tick_short search_run --space loss --settle-ticks 3)
redlock_search_must_find(settling_begun_again_shorter search_run --space alarm --restart-shorter)
redlock_search_must_find(a_reader_that_ends_all_shares search_run --calls 1,1,1 --readers 3 --nodes 1 --ticks 6
  --first-share-ends-all)
redlock_search_must_find(clocks_unread_while_idle search_run --space silent-clock --unread)
redlock_search_must_find(check_before_vote search_run --space loss --apart --check-first)

redlock_command_test(search_finds_promise_not_kept GROUP mutants SECONDS 40 NEEDS search_agents_mutants
  COMMAND $<TARGET_FILE:search_agents_mutants> 3 18)
redlock_command_test(search_finds_take_withdrawn_after_it_was_seen GROUP mutants NEEDS search_agents_mutants
  COMMAND $<TARGET_FILE:search_agents_mutants> 2 25)

# The simulator must find each mutant within the given number of seeds.
function(redlock_sim_must_find what seeds)
  redlock_command_test(sim_finds_${what} GROUP mutants NEEDS sim_mutants COMMAND $<TARGET_FILE:sim_mutants> --count ${seeds} ${ARGN})
endfunction()
redlock_sim_must_find(q_minus_1 200 --break 15 --expect-two-holders)
redlock_sim_must_find(no_drift 8000 --break 16 --expect-two-holders)
redlock_sim_must_find(late_t0 8000 --break 17 --expect-two-holders)
redlock_sim_must_find(settling_vote_counted 200 --break 1 --expect-two-holders)
redlock_sim_must_find(check_not_looked_at 200 --break 2 --expect-two-holders)
redlock_sim_must_find(remembered_incarnation 4000 --break 3 --expect-two-holders)
redlock_sim_must_find(clock_step_ignored 2000 --break 4 --expect-two-holders)
# With this mutant, two holders are rare: the node must have forgotten a vote that another client needs for its
# majority. So the test looks for votes that must not count.
redlock_sim_must_find(own_extension_while_settling 200 --break 5 --expect-fault)
redlock_sim_must_find(eviction_unseen 4000 --break 6 --expect-two-holders)
redlock_sim_must_find(promotion_taken_for_benign 2000 --break 7 --expect-two-holders)
redlock_sim_must_find(replica_votes 200 --break 8 --expect-fault)
redlock_sim_must_find(restart_unseen 2000 --break 9 --expect-two-holders)
redlock_sim_must_find(jump_not_settled 2000 --break 10 --expect-two-holders)
redlock_sim_must_find(pairwise_clock_intervals 4000 --break 11 --expect-two-holders)
redlock_sim_must_find(permits_counted_together 2000 --break 12 --expect-two-holders)
redlock_sim_must_find(any_server_votes 2000 --lists --break 13 --expect-two-holders)
redlock_sim_must_find(new_node_votes_at_once 6000 --lists --break 14 --expect-two-holders)
redlock_sim_must_find(promise_not_kept 3000 --agents --break 18 --expect A2)
redlock_sim_must_find(silent_nodes_end_a_lock 300 --agents --break 19 --expect A2)
redlock_sim_must_find(unknown_taken_for_free 300 --agents --break 20 --expect A2) # rule A3
redlock_sim_must_find(key_shorter_than_promised 1000 --agents --break 21 --expect A1)
redlock_sim_must_find(missing_keys_never_set 1000 --agents --break 22 --expect A4)
redlock_sim_must_find(long_locks_not_taken_over 2000 --agents --break 23 --expect A1)
redlock_sim_must_find(no_tombstone 3000 --agents --break 24 --expect A2)
redlock_sim_must_find(take_withdrawn_after_it_was_seen 3000 --agents --break 25 --expect-fault)
redlock_sim_must_find(memory_answers 300 --agents --break 26 --expect A2)
redlock_sim_must_find(every_node_waited_for 300 --agents --break 27 --expect A4)
# Too few seeds have these histories.
redlock_sim_must_find(poller_stays_in_the_queue 1 --agents --from 200008520 --calls 8 --until 1500 --break 28 --expect A2)
redlock_sim_must_find(partial_release_answers_0 1 --agents --from 190803644705960 --break 29 --expect A2)
redlock_sim_must_find(released_lock_outlives_settling 1 --agents --from 420141812 --calls 8 --until 1500 --break 30 --expect A2)
redlock_sim_must_find(withdrawal_not_repeated 1 --agents --from 400330878 --break 31 --expect A4)
redlock_sim_must_find(refusal_remembered 1 --agents --from 420225505 --calls 8 --until 1500 --break 32 --expect A2)
# The correct core without a guard, and a script that lets nodes settle for only half the time.
redlock_sim_must_find(half_a_settling 2000 --settle-percent 50 --expect-two-holders)
redlock_sim_must_find(no_guard 500 --unguarded --expect-two-holders)
# A known limit of the protocol: fencing tokens lose their order if nodes forget them and the nodes' clocks are too far
# apart.
redlock_sim_must_find(clocks_too_far_apart 10000 --apart-percent 150 --expect S5)
redlock_python_test(sim_shrinks_what_it_finds GROUP mutants FILE ../sim/replays.py NEEDS sim_mutants
  ARGUMENTS $<TARGET_FILE:sim_mutants> --break 9 --count 2000 --expect-two-holders)
