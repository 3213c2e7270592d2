# shellcheck shell=bash disable=SC2034
# Python modules that predate the checks for formatting and types. Do not add new ones.

# Exempt from both checks.
unchecked=(
  bench/harness/{agent,agent_hung,choosing,clients,contention,core,figures,handover,holding,idle,latency,machine,main}
  bench/harness/{network,nodes,peers,processes,progress,promises,sets,start,storm,throughput,waiting} bench/report/{sheet,tables}
  bench/report/tests/{support,test_browser,test_make} bench/tests/{test_figures,test_processes,test_run}
  chaos/adapters/redis-py/{adapter,other_ways}
  chaos/harness/{adapters,agents,chaos,child,events,house,main,people,poller,programs,proxy,resp,scenarios,sentinels,series}
  chaos/harness/{settings,side_by_side,table,terminal,watcher,workers}
  chaos/harness/faults/{__init__,database,failover,memory,network,pause}
  chaos/harness/nodes/{containers,database_node,database_servers,image,node,processes,server} chaos/judge/test_judge
  chaos/report/{history,packing,page,reading,shapes,tables,violations,words}
  chaos/report/tests/{made_up,support,test_browser,test_make}
  chaos/tests/{test_child,test_cleanup,test_harness,test_proxy,test_side_by_side} chaos/worker/test_worker
  scripts/shared/{headless,metrics,relink,standalone}
  tests/model/sim/replays tests/outside/monitoring/{dashboard,picture,prometheus_server,real_run,test_dashboard,test_rules}
  tests/outside/order_service/{test_page,test_run}
  tests/cli/commands/{support,test_bench,test_break,test_commands,test_completion,test_config,test_connection_strings,test_errors}
  tests/cli/commands/{test_exporter,test_fixtures,test_guard,test_list,test_lock_space,test_pages,test_password_command}
  tests/cli/commands/{test_registry,test_replace,test_schema,test_secrets,test_sentinel,test_story,test_tls,test_units,test_usage}
  tests/cli/run/{test_at_least,test_holder,test_lost,test_metrics_file,test_run,test_several,test_shared,test_terminal}
  tests/cli/run/test_timed tests/release/cost/{compare,compare_observer}
  tests/release/package/{test_added,test_package,test_symbols,test_versions,use_installed} tests/prometheus/test_text
)
# Exempt from the type check only.
untyped=(
  chaos/harness/names tests/outside/clients/{replayed,test_frameworks} tests/agent/commands/{test_kills,test_own_commands}
  tests/cli/commands/{test_health,test_probe} tests/cli/run/{test_names,test_warden}
  tests/release/{test_portable,test_refusals}
)
# Exempt from the format check only.
unformatted=(
  examples/order_service/proof/{arguments,audit,balancer,customers,faults,lock_table,logs,main,nodes,programs,progress,safeguards}
  examples/order_service/proof/{sale,series,settings,shop,speed,summary} bench/harness/names
)
