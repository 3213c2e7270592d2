#include "databases/sql/table/cleaner.h"

#include <string>
#include <utility>
#include <variant>

#include "lock/os/clocks.h"
#include "storage/core/value_request.h"

namespace redlock::sql {
namespace {

// A new connection costs the server more than a page of rows does. So a busy client lets the work add up for
// this long.
constexpr core::Millis kCleanerPause{5000};
constexpr core::Millis kPageTimeout{15000};

}  // namespace

bool may_add_rows(const core::Request& request, const core::Reply& reply, bool has_tables) {
  if (reply.kind != core::ReplyKind::granted) return false;
  if (const auto value = core::value_request(request))
    return value->step == core::ValueRequest::Step::write || value->step == core::ValueRequest::Step::promise;
  const bool takes = std::holds_alternative<core::AcquireRequest>(request) ||
                     std::holds_alternative<core::EnterRequest>(request);
  return takes && (has_tables || reply.fencing != core::kNoFencing);
}

Cleaner::Cleaner(net::HostContext& shared, Link& link, const Driver& driver)
    : link_(link),
      driver_(driver),
      debt_(shared.random.bits()),
      timer_(shared.loop, *shared.lifetime, [this] { on_timer(); }) {}

void Cleaner::on_new_row() {
  debt_.add_row();
  if (!pauses_) begin();
}

void Cleaner::on_timer() {
  pauses_ = false;
  if (!is_busy()) return begin();
  debt_.forgive();
  end();
}

void Cleaner::begin() {
  if (is_busy() || !debt_.is_due() || link_.connection() == nullptr) return;
  Connection::Events events;
  events.ready = [this] { next_page(); };
  events.ended = [this](Cause, const std::string&) {
    debt_.forgive();
    end();
  };
  auto opened = link_.connections().open(std::move(events));
  if (!opened) return debt_.forgive();
  connection_ = std::move(*opened);
  timer_.set(os::read_clocks() + kPageTimeout);
}

void Cleaner::next_page() {
  if (!debt_.is_due()) return end();
  timer_.set(os::read_clocks() + kPageTimeout);
  const auto done = [this](Swept swept) {
    if (swept != Swept::page) debt_.forgive();
    next_page();
  };
  sweep(*connection_, *driver_.dialect, debt_.take_page(), done);
}

void Cleaner::end() {
  if (connection_) link_.connections().close(std::move(connection_));
  pauses_ = true;
  timer_.set(os::read_clocks() + kCleanerPause);
}

void Cleaner::close() {
  if (connection_) link_.connections().close(std::move(connection_));
  timer_.close();
}

}  // namespace redlock::sql
