#include "agent/server/messages/channels.h"

#include <algorithm>
#include <array>
#include <span>
#include <utility>
#include <vector>

#include "redlock/name.h"

namespace redlock::agent {
namespace {

constexpr const char* kLost = "redlock:lost";
constexpr std::size_t kMaxOfAClient = 20'000;
constexpr std::size_t kBytesOfASubscription = 256;
// Every message is matched against every pattern, so these limit its time.
constexpr std::size_t kMaxPatterns = 256;
constexpr std::size_t kMaxPatternBytes = 256;

// A notice is "KIND AGENT NUMBER SIZE " and then a name of that size, and the text.
constexpr char kMessage = 'm';
constexpr char kSignal = 's';
constexpr char kReleased = 'r';  // the text is the token

Reply confirmation(std::string what, Reply name, std::size_t count) {
  return Reply::push(
      {Reply::bulk(std::move(what)), std::move(name), Reply::integer(static_cast<std::int64_t>(count))});
}

}  // namespace

Channels::Channels(keeper::Keeper& keeper, SignalWaits& signals,
                   std::function<void(std::string_view)> announce)
    : keeper_(keeper),
      signals_(signals),
      id_(keeper.nodes.random().token.low),
      announce_(std::move(announce)),
      order_([this](const Notice& notice) { dispatch(notice); }),
      gap_alarm_(keeper.nodes),
      releases_(
          keeper, [this](const std::string& channel) { return by_name_.contains(channel); },
          std::bind_front(&Channels::publish, this)) {}

std::optional<std::string> Channels::refusal(std::uint64_t client, By by, const Arguments& args) const {
  const auto found = subscribers_.find(client);
  if (args.size() - 1 + (found == subscribers_.end() ? 0 : found->second.subscriptions.size()) >
      kMaxOfAClient)
    return "ERR a connection is limited to " + std::to_string(kMaxOfAClient) + " subscriptions";
  std::size_t patterns = by_pattern_.size();
  for (const std::string& name : std::span(args).subspan(1)) {
    if (name.starts_with("__keyspace@") || name.starts_with("__keyevent@"))
      return "ERR redlock agent does not send keyspace notifications; configure the client to poll for the "
             "lock";
    const std::size_t max_size = by == By::name ? keeper::Message::kMaxBytes : kMaxPatternBytes;
    if (name.size() > max_size)
      return "ERR '" + printable(name.substr(0, 40)) + "...' is longer than " + std::to_string(max_size) +
             " bytes";
    if (by == By::pattern && (!name.ends_with('*') || name.find_first_of("*?[\\") != name.size() - 1))
      return "ERR redlock agent supports only channel patterns with a single trailing wildcard, such as "
             "'locks:*'";
    if (by == By::pattern && !by_pattern_.contains(name) && ++patterns > kMaxPatterns)
      return "ERR an agent is limited to " + std::to_string(kMaxPatterns) + " distinct channel patterns";
  }
  return std::nullopt;
}

Reply Channels::subscribe(std::uint64_t client, By by, const Arguments& args, const OnReply& push) {
  if (args.size() < 2) return wrong_number(args);
  if (auto why = refusal(client, by, args)) return Reply::error(std::move(*why));
  Subscriber& subscriber = subscribers_.try_emplace(client, Subscriber{push}).first->second;
  std::vector<Reply> answers;
  for (const std::string& name : std::span(args).subspan(1)) {
    if (subscriber.subscriptions.emplace(by, name).second)
      subscriber.bytes += kBytesOfASubscription + 2 * name.size();
    clients(by)[name].insert(client);
    if (by == By::name && name == kLost)
      keeper_.locks.losses().report_to(std::bind_front(&Channels::report_loss, this));
    answers.push_back(confirmation(by == By::name ? "subscribe" : "psubscribe", Reply::bulk(name),
                                   subscriber.subscriptions.size()));
  }
  return Reply::several(std::move(answers));
}

void Channels::leave(std::uint64_t client, By by, const std::string& name) {
  const auto found = subscribers_.find(client);
  if (found == subscribers_.end() || found->second.subscriptions.erase({by, name}) == 0) return;
  found->second.bytes -= kBytesOfASubscription + 2 * name.size();
  if (found->second.subscriptions.empty()) subscribers_.erase(found);
  const auto others = clients(by).find(name);
  others->second.erase(client);
  if (!others->second.empty()) return;
  clients(by).erase(others);
  if (by == By::name && name == kLost) keeper_.locks.losses().report_to(nullptr);
}

Reply Channels::unsubscribe(std::uint64_t client, By by, const Arguments& args) {
  Arguments names(args.begin() + 1, args.end());
  if (names.empty() && has(client))
    for (const auto& [kind, name] : subscribers_.at(client).subscriptions)
      if (kind == by) names.push_back(name);
  const auto confirm = [&](Reply name) {
    return confirmation(by == By::name ? "unsubscribe" : "punsubscribe", std::move(name),
                        has(client) ? subscribers_.at(client).subscriptions.size() : 0);
  };
  if (names.empty()) return confirm(Reply::nil());
  std::vector<Reply> answers;
  for (const std::string& name : names) {
    leave(client, by, name);
    answers.push_back(confirm(Reply::bulk(name)));
  }
  return Reply::several(std::move(answers));
}

void Channels::end(std::uint64_t client) {
  if (!has(client)) return;
  const auto subscriptions = subscribers_.at(client).subscriptions;
  for (const auto& [by, name] : subscriptions) leave(client, by, name);
}

std::size_t Channels::held(std::uint64_t client) const {
  return has(client) ? subscribers_.at(client).bytes : 0;
}

// A push may close its connection. The subscriptions end later, so the sets do not change during these loops.
std::size_t Channels::deliver(const keeper::Message& message) {
  std::size_t count = 0;
  const auto send = [&](const std::set<std::uint64_t>& to, std::vector<Reply> parts) {
    parts.insert(parts.end(), {Reply::bulk(message.channel), Reply::bulk(message.text)});
    for (const std::uint64_t client : to) subscribers_.at(client).push(Reply::push(parts));
    count += to.size();
  };
  if (const auto found = by_name_.find(message.channel); found != by_name_.end())
    send(found->second, {Reply::bulk("message")});
  for (const auto& [pattern, to] : by_pattern_)
    if (message.channel.starts_with(std::string_view(pattern).substr(0, pattern.size() - 1)))
      send(to, {Reply::bulk("pmessage"), Reply::bulk(pattern)});
  return count;
}

std::size_t Channels::publish(const keeper::Message& message) {
  announce(kMessage, message.channel, message.text);
  return deliver(message);
}

void Channels::report_loss(const std::string& name, const std::string& owner) {
  deliver({kLost, LockPlace::of(name).key + " " + owner});
}

void Channels::signal(const std::string& name) {
  announce(kSignal, name, "");
  signals_.on_signal(name);
}

void Channels::announce_release(const std::string& name, Token token) {
  announce(kReleased, name, token.to_string());
}

void Channels::announce(char kind, const std::string& name, const std::string& text) {
  std::string notice(1, kind);
  for (const std::uint64_t number : {id_, ++notices_, std::uint64_t{name.size()}})
    (notice += ' ') += std::to_string(number);
  announce_(notice + ' ' + name + text);
}

void Channels::on_notice(std::string_view notice) {
  if (notice.size() < 2 || notice.size() > 2 * keeper::Message::kMaxBytes) return;
  std::string_view rest = notice.substr(2);
  std::array<std::uint64_t, 3> numbers{};
  for (std::uint64_t& number : numbers) {
    const std::size_t end = rest.find(' ');
    const auto read = parse_number<std::uint64_t>(rest.substr(0, end));
    if (!read || end == std::string_view::npos) return;
    number = *read;
    rest.remove_prefix(end + 1);
  }
  const auto [sender, number, size] = numbers;
  if (sender == id_ || size > rest.size()) return;
  const bool was_waiting = order_.is_waiting();
  order_.add(sender, number,
             {notice.front(), std::string(rest.substr(0, size)), std::string(rest.substr(size))},
             keeper_.nodes.now());
  if (!was_waiting && order_.is_waiting()) keeper_.nodes.later([this] { expire_gaps(); });
}

void Channels::expire_gaps() {
  if (const auto next = order_.expire(keeper_.nodes.now())) gap_alarm_.set(*next, [this] { expire_gaps(); });
}

void Channels::dispatch(const Notice& notice) {
  if (notice.kind == kMessage) deliver({notice.name, notice.text});
  if (notice.kind == kSignal) signals_.on_signal(notice.name);
  if (notice.kind != kReleased) return;
  if (const auto token = Token::parse(notice.text)) keeper_.leases.on_released(notice.name, *token);
}

}  // namespace redlock::agent
