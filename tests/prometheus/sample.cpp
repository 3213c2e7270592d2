// Prints the metrics of two clients, in the text format of Prometheus. test_text.py reads them.
#include <prometheus/registry.h>
#include <prometheus/text_serializer.h>

#include <iostream>
#include <memory>

#include "events.h"
#include "redlock/prometheus.h"

using namespace redlock::prometheus;

int main() {
  const auto registry = std::make_shared<::prometheus::Registry>();
  const auto first = make_observer(registry, {.labels = {{"client", "one \"quoted\""}}});
  const auto second = make_observer(registry, {.labels = {{"client", "two"}}});
  for (const auto& observer : {first, second}) {
    for (const char* name :
         {"order:stock:4711", "say \"hello\"", "back\\slash", "line\nbreak", "gr\xc3\xb6\xc3\x9f", "\xff"})
      observer->on_lock(acquired(name, 2ms));
    observer->on_lock(refused("order:stock:1", redlock::ErrorCode::contended));
    observer->on_lock(ended(redlock::LockEventKind::released, "order:stock:4711", 20ms, 9s));
    observer->on_lock(extension(redlock::LockEventKind::extended, 4ms));
    observer->on_node(node_event("127.0.0.1:7001", true, 3));
  }
  ::prometheus::TextSerializer().Serialize(std::cout, registry->Collect());
}
