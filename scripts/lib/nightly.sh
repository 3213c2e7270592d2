# shellcheck shell=bash
# The parts of `scripts/test nightly`. To be sourced after parts.sh.
# shellcheck disable=SC2034,SC2154,SC2317  # scripts/test reads the list, sets the seed, and calls the parts by name

nightly=(sweep fuzz chaos-nodes chaos-failovers mutants search newest-redis databases old-and-new-full outside endurance asan tsan
  tools bench lint builds files deploy windows macos managers nuget)

# ---- commands

# Sweeps every scenario, even after one has failed. Each SEED has its own range of a million simulator seeds.
sweep_scenarios() { # SEED
  local scenario status=0 from=(--from $(($1 * 1000000))) programs=build/dev/tests/model
  for scenario in '' --{several,ring,lists,agents,libraries,resumes,durable,cluster,one-shard,replicas,isolation,development} \
    --{deletions,restarts,cohorts,adoptions,slow,contention,turns,overload,flood,routine,upkeep} '--'{routine,cluster}' --agents' \
    '--replicas --'{agents,one-shard} \
    '--restarts --'{ttls,agents,cluster,lists,several}; do
    # shellcheck disable=SC2086  # up to two options
    scripts/sweep --minutes 1 "${from[@]}" $scenario "$programs/sim_run" && continue
    say "FAILED: scripts/sweep --minutes 1 ${from[*]} $scenario $programs/sim_run"
    status=1
  done
  "$programs/sim_tables" "${from[@]}" --count 100000 && return "$status"
}

chaos_processes() { chaos_server=${3:-} chaos_run "$1" "$2" --processes; } # SEED SERIES [SERVER]

check_workflows() {
  find_tool actionlint actionlint || { (($? == 77)) && say 'SKIPPED: the workflows, which need actionlint or micromamba'; return; }
  actionlint .github/workflows/*.yml
}

# Makes those files of a release that this machine can make.
make_files() {
  local parts=(packages amd64 arm64) status=0 release=(scripts/release --allow-dirty --out build/dist/test)
  rm -rf build/dist/test
  if find_tool helm kubernetes-helm; then parts+=(chart); else say 'SKIPPED: the chart, which needs helm or micromamba'; fi
  if ((EUID == 0)); then
    "${release[@]}" "${parts[@]}" image || status=$?
    ((status == 77)) || return "$status"
  fi
  say 'SKIPPED: the image, which needs root and a Docker engine'
  "${release[@]}" "${parts[@]}"
}

build_windows() { scripts/cross-libraries windows && build windows all; }

build_macos() {
  find_tool zig zig || { (($? == 77)) && say 'SKIPPED: the macOS build, which needs zig or micromamba'; return; }
  scripts/cross-libraries macos && build macos all
}

# The release artifacts are the only build with -O3.
no_release_warnings() { ! grep -a 'warning: ' build/logs/release/build-*.log | grep -v "statically linked"; }

# ---- parts

# Chaos series mostly wait, so those of the queue `either` run two at a time. A control must show a violation, which only seed 1
# is known to cause.
in_containers() { step --after build-dev containers "chaos-$2" chaos_suite "$@"; } # SEED SERIES
in_processes() { # QUEUE SEED SERIES [SERVER]
  local queue=${1/either/chaos-$((${#steps[@]} % 2))}
  step --after build-dev "$queue" "chaos-$3" chaos_processes "${@:2}"
}

part_sweep() {
  needs dev sim_run sim_tables
  step --after build-dev cpu sweep sweep_scenarios "$seed"
}
part_chaos-nodes() {
  local series
  needs dev chaos_programs
  for series in guarded sentinel agent agent-several cohorts single-waiter adoption overload flood many-readers isolation election \
    trees mistakes restarts rollout-three rollout-five replacement agent-restarts agent-applications; do
    in_containers "$seed" "$series"
  done
  # scripts/test all runs the other controls, with the same seed.
  for series in plain-one-node broken-quorum broken-drift broken-overload; do in_containers 1 "$series"; done
  if [[ $(node --version 2>/dev/null) =~ ^v([0-9]+) ]] && ((BASH_REMATCH[1] >= 26)); then
    step --after build-dev other npm-adapter chaos/adapters/npm-redlock/run --install-only build/dev/chaos/adapters/npm-redlock
    step --after npm-adapter containers chaos-agent-npm chaos_suite "$seed" agent-npm
  else
    step other chaos-agent-npm say 'SKIPPED: it needs Node.js 26'
  fi
  if ((EUID == 0)); then in_containers "$seed" names; else step other chaos-names say 'SKIPPED: it needs root'; fi
  in_processes other "$seed" rotation redis-8.0
  in_processes other "$seed" agents-emptied
}
part_chaos-failovers() {
  local series
  needs dev chaos_programs
  for series in cluster cluster-one-shard; do in_processes either "$seed" "$series" redis-next; done
  in_processes either 1 plain-cluster redis-next
  for series in sites upkeep hung-master{,-agent} {returning,temporary}-replica sync-loop costs-{0,1,2,3} agents-{sentinel,address,cluster} \
    leases-{restart,standby,reshard,failover,one-shard,crash,crash-five,promotion,noreplicas}; do
    in_processes either "$seed" "$series"
  done
  for series in unproven-{sites,agent,alternating,temporary} plain-agents-sentinel; do in_processes either 1 "$series"; done
  for series in upkeep-sentinel sentinel-minority leases-{one-replica,two-replicas,hostname}; do in_processes quiet "$seed" "$series"; done
  in_processes alone "$seed" cluster-five
}
part_newest-redis() { server_tests redis redis-next; }
part_databases() {
  local server series
  server_tests postgresql postgresql-18
  # The oldest and the newest MySQL; the chaos run uses 8.4.
  for server in mariadb-11 mysql-8.0 mysql-9; do server_tests mariadb "$server"; done
  needs dev chaos_programs
  for series in restarts-database agents-standby postgresql{,-rival} mariadb sqlite; do in_processes either "$seed" "$series"; done
  for series in plain-database plain-agents-standby hidden-rival; do in_processes either 1 "$series"; done
  if command -v micromamba >/dev/null; then in_processes either "$seed" mysql; else step other chaos-mysql say 'SKIPPED: it needs micromamba'; fi
}
part_old-and-new-full() { comparison old-and-new-full --seed "$seed"; }
part_lint() {
  step cpu lint scripts/check --all clients tidy
  step other workflows check_workflows
}
part_search() { groups search dev computing search; }
part_mutants() {
  groups mutants dev computing mutants
  needs dev chaos_programs
  step --after build-dev other chaos-mutants scripts/mutants
}
part_endurance() {
  needs dev tests_endurance
  step --after build-dev endurance endurance "${run_tests[@]}" build/dev endurance -L '^endurance$' "${waiting[@]}"
}
part_outside() { groups outside dev 'waiting timed' outside; }
part_tools() { groups tools dev 'waiting timed' tools; }
part_bench() {
  needs dev benchmarks
  step --after build-dev alone bench scripts/bench --build build/dev
}
part_builds() { groups builds dev computing builds; }
part_files() {
  needs dev tests_files
  step --after build-dev cpu make-files make_files
  step --after make-files other release-warnings no_release_warnings
  step --after make-files containers files "${run_tests[@]}" build/dev files -L '^files$'
}
part_deploy() {
  needs dev tests_deploy redlock_program chaos_judge
  step --after build-dev containers deploy "${run_tests[@]}" build/dev deploy -L '^deploy$' -j 4
  step --after build-dev quiet kubernetes tests/deploy/kubernetes/run
}
part_windows() {
  needs dev tests_windows chaos_proxy chaos_worker chaos_judge clock_shim
  step --after build-dev cpu build-windows build_windows
  local wine=(--after build-windows wine) session=(scripts/wine --session)
  step "${wine[@]}" windows "${session[@]}" "${run_tests[@]}" build/windows windows -j $(($(cores) * 2)) -LE '^timed$'
  step "${wine[@]}" windows-package "${session[@]}" "${run_tests[@]}" build/dev windows-package -L '^windows$'
  step "${wine[@]}" chaos-windows "${session[@]}" "${chaos[@]}" --processes --seed "$seed" --series windows
  step --after build-windows alone windows-timed "${session[@]}" "${run_tests[@]}" build/windows windows-timed -L '^timed$'
}
part_macos() {
  step cpu build-macos build_macos
  needs posix threads_test redis_test
  tests posix posix 'waiting timed' -R '^(threads|redis)_test\.'
}
part_managers() { groups managers dev computing managers; }
part_nuget() {
  needs dev tests_dotnet chaos_proxy chaos_worker chaos_judge clock_shim
  step --after build-dev cpu nuget with_dotnet scripts/nuget
  step --after nuget wine dotnet scripts/wine --session "${run_tests[@]}" build/dev dotnet -L '^dotnet$'
  step --after nuget other chaos-dotnet with_dotnet "${chaos[@]}" --processes --seed "$seed" --series dotnet
}
part_asan() { groups asan asan 'waiting computing timed' quick basic main outside; }
part_tsan() { groups tsan tsan 'waiting timed' threads; }
part_fuzz() { groups fuzz asan computing fuzz; }
