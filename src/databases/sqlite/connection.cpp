#include "databases/sqlite/connection.h"

#include <thread>
#include <utility>

namespace redlock::sqlite {
namespace {

constexpr std::uint64_t kLoopAwakeNs = 100'000;  // a little longer than a usual statement
// The last connection to a file checkpoints the WAL when it closes. If the process ends before that is done,
// a later process does it.
constexpr std::uint64_t kMaxCloseMs = 2000;

}  // namespace

Connection::Connection(uv_loop_t* loop, const std::string& path, Events events, bool read_only)
    : loop_(loop),
      events_(std::move(events)),
      bell_(os::make_bell(loop, [this] { deliver(); })),
      worker_(Worker::start(path, read_only, bell_)) {
  awake_.data = close_timer_.data = this;
  uv_idle_init(loop, &awake_);
  uv_timer_init(loop, &close_timer_);
}

void Connection::execute(const sql::Statement& statement, sql::Parameters parameters, Done done) {
  unanswered_.push_back(std::move(done));
  if (ended_) return;
  worker_->add({&statement, std::move(parameters)});
  stay_awake();
}

void Connection::stay_awake() {
  if (!several_processors()) return;
  awake_until_ = uv_hrtime() + kLoopAwakeNs;
  worker_->set_loop_awake(true);
  uv_idle_start(&awake_, [](uv_idle_t* handle) { static_cast<Connection*>(handle->data)->while_awake(); });
}

void Connection::while_awake() {
  if (unanswered_.empty() || uv_hrtime() > awake_until_) {
    uv_idle_stop(&awake_);
    worker_->set_loop_awake(false);
  } else if (!worker_->has_news()) {
    std::this_thread::yield();
  }
  if (worker_->has_news()) deliver();
}

bool Connection::listen(std::string_view channel, Done done) {
  auto inbox = std::make_unique<Inbox>(std::string(channel), events_.notified);
  if (closing_ || ended_ || !inbox->open(loop_, identity_)) return false;
  ++open_handles_;
  inboxes_.push_back(std::move(inbox));
  listening_.push_back(std::move(done));
  bell_->ring();
  return true;
}

// Each callback may close the connection.
void Connection::deliver() {
  Worker::News news = worker_->take_news();
  if (news.opened && !closing_) {
    identity_ = std::move(*news.opened);
    events_.ready();
  }
  for (const Done& done : std::exchange(listening_, {}))
    if (!closing_) done({sql::Outcome::End::done});
  for (sql::Outcome& outcome : news.outcomes)
    if (!closing_) answer(std::move(outcome));
  if (news.failure) end(*news.failure);
  file_closed_ = file_closed_ || news.closed;
  if (closing_ && news.closed) close_handles();
}

void Connection::answer(sql::Outcome outcome) {
  const Done done = std::move(unanswered_.front());
  unanswered_.pop_front();
  done(std::move(outcome));
}

void Connection::end(const Failure& failure) {
  ended_ = true;
  while (!closing_ && !unanswered_.empty()) answer({sql::Outcome::End::unknown, failure.cause, failure.text});
  if (!closing_) events_.ended(failure.cause, failure.text);
}

void Connection::close(std::function<void()> closed) {
  closing_ = true;
  closed_ = std::move(closed);
  for (const auto& inbox : inboxes_) inbox->close([this] { on_handle_closed(); });
  if (file_closed_) return close_handles();
  worker_->close();
  const auto give_up = [](uv_timer_t* timer) {
    auto& self = *static_cast<Connection*>(timer->data);
    self.worker_->abandon();
    self.close_handles();
  };
  uv_timer_start(&close_timer_, give_up, kMaxCloseMs, 0);
}

void Connection::close_handles() {
  const auto closed = [](uv_handle_t* handle) { static_cast<Connection*>(handle->data)->on_handle_closed(); };
  bell_->close([this] { on_handle_closed(); });
  uv_close(reinterpret_cast<uv_handle_t*>(&awake_), closed);
  uv_close(reinterpret_cast<uv_handle_t*>(&close_timer_), closed);
}

void Connection::on_handle_closed() {
  if (--open_handles_ != 0) return;
  const auto last = std::move(closed_);
  last();  // it may destroy this object
}

}  // namespace redlock::sqlite
