// Commands that belong together are sent in one write.
//
// A Redis user with few permissions may be refused some of the commands. The answer then lacks only the
// information from those commands.
#include "admin/access/redis_admin.h"

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <string_view>
#include <utility>

#include "admin/access/ask.h"
#include "admin/access/key_probe.h"
#include "admin/access/take_over.h"
#include "admin/base/verdict.h"
#include "admin/base/wait_queue.h"
#include "admin/rules/replacement.h"
#include "lock/config/node_parameters.h"
#include "lock/core/messages/holder_note.h"
#include "lock/net/redis/redis_node.h"
#include "lock/redis/codec.h"
#include "lock/redis/guard_wire.h"
#include "lock/redis/holder_note.h"
#include "lock/redis/info.h"
#include "lock/redis/scripts.h"
#include "redlock/node_url.h"

namespace redlock::admin {
namespace {

using core::Millis;
using Type = redis::Value::Type;

// Returns how many keys the database has, from the reply to INFO keyspace: "db0:keys=12,expires=3,...". The
// reply does not list empty databases.
std::size_t number_of_keys(std::string_view info, std::uint32_t database) {
  constexpr std::string_view kBegin = "keys=";
  std::string_view line = redis::info_field(info, "db" + std::to_string(database));
  if (!line.starts_with(kBegin)) return 0;
  line.remove_prefix(kBegin.size());
  return redis::parse_number<std::size_t>(line.substr(0, line.find(','))).value_or(0);
}

// Returns the node's time from its reply to TIME, or this machine's time if TIME was refused. The time only
// serves to skip expired queue entries. Those expire four seconds after their client has died, so a small
// offset does not matter.
Millis clock_or_ours(const redis::Value& time) {
  if (time.type == Type::array && !time.items.empty())
    if (const auto seconds = redis::parse_number<std::int64_t>(time.items.front().text))
      return std::chrono::seconds{*seconds};
  return std::chrono::duration_cast<Millis>(std::chrono::system_clock::now().time_since_epoch());
}

HolderAnswer read_holders_of(const HolderQuestion& question, const redis::Value* replies, Millis now) {
  HolderAnswer answer;
  const redis::Value& queue = *replies++;
  const redis::Value& later = *replies++;
  const std::string_view rest = later.type == Type::bulk ? std::string_view(later.text) : std::string_view();
  if (queue.type == Type::bulk || queue.type == Type::nil) answer.waiting.emplace();
  if (queue.type == Type::bulk)
    for (const std::string_view client : redis::waiting_clients(queue.text, rest, now))
      answer.waiting->emplace_back(client);
  for (std::size_t i = 0; i < question.tokens.size(); ++i)
    answer.holders.push_back(core::read_holder_text((replies++)->text));
  return answer;
}

TakenOver read_taken_over(const net::RawAnswer& answer) {
  redis::TakenOver taken;
  taken.cause = answer.cause;
  taken.text = answer.text;
  if (answer.cause == Cause::none) taken = redis::read_take_over(answer.values.front());
  TakenOver result;
  result.done = taken.cause == Cause::none && taken.done;
  result.of_agent = taken.of_agent;
  NodeKey& key = result.before;
  if (taken.cause != Cause::none) {
    key = failed_key(taken.cause, taken.text);
  } else if (taken.type == "none") {
    key.state = KeyState::free;
  } else if (taken.type != "string") {
    key.state = KeyState::wrong_type;
    key.type = redis::clean_text(taken.type);
  } else {
    read_owner(key, taken.owner, taken.ttl);
  }
  key.elapsed = answer.elapsed;
  return result;
}

// Reads the reply to SCAN.
KeyPage read_page(const net::RawAnswer& answer, bool is_slot) {
  if (answer.cause != Cause::none) return {.cause = answer.cause, .text = redis::clean_text(answer.text)};
  const redis::Value& value = answer.values.front();
  if (value.type != Type::array || value.items.size() != 2 || value.items[0].type != Type::bulk ||
      value.items[0].text.empty() || value.items[1].type != Type::array) {
    const bool refused = value.type == Type::error;
    return {.cause = refused ? redis::cause_of_error(value.text) : Cause::protocol,
            .text = redis::clean_text(value.text)};
  }
  KeyPage page;
  for (const redis::Value& key : value.items[1].items) {
    const std::string_view name = is_slot ? redis::without_tag(key.text) : key.text;
    if (key.type == Type::bulk && !name.starts_with(core::kOwnKeys)) page.keys.emplace_back(name);
  }
  if (value.items[0].text != "0") page.next = value.items[0].text;
  return page;
}

std::string master_of(const net::Slot& slot) {
  const auto owner = slot.watch.owner(os::read_clocks());
  const auto address = slot.survey.trusts_any_member()
                           ? slot.survey.reported_owner(slot.number, core::Micros{0})
                       : owner ? slot.survey.address_of(*owner, core::Micros{0})
                               : std::nullopt;
  return address ? printable(slot.survey.name_of(*address).label()) : "";
}

void add_slot_facts(net::Slot& slot, NodeProbe& probe) {
  slot.watch.complete(probe.found);
  if (slot.survey.trusts_any_member()) return;
  core::Reading& reading = probe.found.reading;
  reading.sent = reading.received = os::read_clocks();
  const auto is_recent = [&](const std::optional<core::Instant>& named) {
    return named && core::elapsed(*named, reading.received) <= core::kNamedFor;
  };
  if (reading.failed != Cause::none)
    return probe.fail(reading.failed, "the node's INFO output has no commandstats section");
  if (!is_recent(reading.ownership->majority))
    return probe.fail(Cause::no_owner, slot.survey.failure(slot.number).text);
  const bool is_marked = reading.mark.server == probe.found.server && reading.lost == reading.mark.lost &&
                         reading.mark.history == reading.history;
  if (const auto silent = slot.survey.failed_witnesses();
      !is_marked && !is_recent(reading.ownership->sole) && !silent.empty())
    probe.fail(Cause::no_owner,
               "the node's quarantine cannot start until more cluster masters respond (" + silent + ")");
}

class RedisAdmin final : public NodeAdmin {
 public:
  RedisAdmin(net::UvHost& host, core::Node node, const NodeUrl& url, const ClientOptions& options)
      : host_(host),
        node_(node),
        link_(dynamic_cast<net::RedisNode&>(host.link(node))),
        slot_(link_.slot()),
        database_(url.database),
        wants_replica_proof_(options::wants_replica_proof(url)),
        prefix_(options.prefix),
        timeout_(options.connect_timeout) {}

  // Each node gets the three commands for a key in one write, but not as a transaction. So the key may change
  // between two commands. The result may then combine one owner with the time left of the next owner. That is
  // acceptable, since any result may be outdated when it is printed. A transaction (MULTI) would cost two
  // more replies. A Lua script would need a permission that a read-only operator does not have.
  void read_key(const std::string& key, Done<NodeKey> done) override {
    const Question question = Question().add({"TYPE", key}).add({"GET", key}).add({"PTTL", key});
    send(question, [done = std::move(done)](const net::RawAnswer& answer) {
      NodeKey found;
      if (answer.cause == Cause::none)
        admin::read_key(answer.values, found);
      else
        found = failed_key(answer.cause, answer.text);
      found.elapsed = answer.elapsed;
      done(std::move(found));
    });
  }

  void describe(std::vector<HolderQuestion> questions, Done<std::vector<HolderAnswer>> done) override {
    Question question = Question().add({"TIME"});
    for (const HolderQuestion& each : questions) {
      question.add({"GET", std::string(redis::kQueuePrefix) + each.key});
      question.add({"GET", std::string(redis::kLaterPrefix) + each.key});
      for (const std::string& token : each.tokens) question.add({"GET", redis::holder_note_key(token)});
    }
    send(question, [questions = std::move(questions), done = std::move(done)](const net::RawAnswer& answer) {
      std::vector<HolderAnswer> answers;
      if (answer.cause == Cause::none) {
        const redis::Value* next = answer.values.data();
        const Millis now = clock_or_ours(*next++);
        for (const HolderQuestion& each : questions) {
          answers.push_back(read_holders_of(each, next, now));
          next += 2 + each.tokens.size();
        }
      }
      done(std::move(answers));
    });
  }

  void take_over(const std::string& key, const TakeOver& request, Done<TakenOver> done) override {
    std::string resp;
    redis::append_take_over(resp, link_.tag(), key, {request.token, request.ttl, request.owners});
    link_.run_script(
        redis::kTakeOverScript, resp, timeout_,
        [done = std::move(done)](const net::RawAnswer& answer) { done(read_taken_over(answer)); });
  }

  void remove(const std::string& key, Token token, Done<bool> done) override {
    const core::Request request = core::RemoveRequest{token, core::HandOver::ours_or_free};
    std::string resp;
    redis::Encoder().append(request, key, true, resp, link_.tag());
    link_.run_script(*redis::script_of(request), resp, timeout_,
                     [request, done = std::move(done)](const net::RawAnswer& answer) {
                       if (answer.cause != Cause::none) return done(false);
                       const auto reply = redis::interpret(request, answer.values.data()).reply;
                       done(reply.kind != core::ReplyKind::failed && reply.kind != core::ReplyKind::unknown);
                     });
  }

  // A user that may not run INFO may still be allowed to search. Only the number of keys is unknown then.
  void count_keys(Done<Size> done) override {
    const Question question = Question().add({"INFO", "keyspace"});
    send(question, [database = database_, done = std::move(done)](const net::RawAnswer& answer) {
      Size size{answer.cause, redis::clean_text(answer.text), 0, answer.elapsed};
      if (answer.cause == Cause::none) size.keys = number_of_keys(answer.values.front().text, database);
      done(std::move(size));
    });
  }

  void find_keys(const std::string& pattern, const std::string& from, Done<KeyPage> done) override {
    const std::string_view cursor = from.empty() ? "0" : std::string_view(from);
    const Question question =
        Question().add({"SCAN", cursor, "MATCH", pattern, "COUNT", std::to_string(kKeysPerPage)});
    send(question, [slot = slot_, done = std::move(done)](const net::RawAnswer& answer) {
      done(read_page(answer, slot != nullptr));
    });
  }

  void read_index(core::IndexRange range, Done<IndexPage> done) override {
    read_redis_index(host_, node_, range, std::max(timeout_, kIndexTimeout), std::move(done));
  }

  void probe(bool guarded, Done<NodeProbe> done) override {
    probe_server(
        link_, redis::Verifier(link_.tag()), guarded, timeout_,
        [&link = link_, slot = slot_, database = database_, wants_proof = wants_replica_proof_, guarded,
         timeout = timeout_, done = std::move(done)](NodeProbe found) {
          found.wants_replica_proof = wants_proof;
          found.found.set_lock_space(database);
          found.found.naming = link.naming();
          found.certificates = link.certificate_chain();
          if (!found.certificates.empty())
            found.certificate_expiry =
                std::ranges::min(found.certificates, {}, &net::CertificateDates::not_after).not_after;
          if (slot != nullptr) found.master = master_of(*slot);
          if (slot != nullptr && found.known()) add_slot_facts(*slot, found);
          guarded ? add_link_ages(link, std::move(found), timeout, done) : done(std::move(found));
        });
  }

  void check_writes(Done<WriteError> done) override {
    check_redis_writes(host_, node_, prefix_, timeout_, std::move(done));
  }

  void read_clock(Done<ClockAnswer> done) override {
    send(Question().add({"TIME"}), [done = std::move(done)](const net::RawAnswer& answer) {
      done({answer.cause == Cause::none ? redis::read_time(answer.values.front()) : std::nullopt,
            answer.elapsed});
    });
  }

  void write_mark(const MarkOrder& order, Done<MarkAnswer> done) override {
    if (order.expected.empty() && link_.naming() != core::Naming::confirmed)
      return done({{}, true, Cause::other, std::string(core::kUnconfirmedServer)});
    const redis::Tag& tag = link_.tag();
    std::string resp;
    int replies = 1;
    if (order.as_client) {
      redis::append_order(resp, tag, *order.as_client);
    } else if (order.reconfigure) {
      core::GuardOrder settling;
      settling.mark = order.mark;
      settling.grace = order.grace;
      settling.receipt = order.receipt;
      settling.record = order.record;
      redis::append_order(resp, tag, settling, true);
      if (order.settles_anew) {
        settling.record.reset();
        settling.why = core::Why::endless;
        redis::append_order(resp, tag, settling, false);
        ++replies;
      }
      // The set of nodes may have changed, so replace or delete the stored list of the nodes that vote.
      order.voters.empty() ? redis::append_command(resp, {"DEL", tag.key(redis::kVotersKey)})
                           : redis::append_command(resp, {"SET", tag.key(redis::kVotersKey), order.voters});
      ++replies;
    } else {
      redis::append_init(resp, tag, order.mark, order.expected, order.receipt, order.record);
    }
    send(resp, replies, [done = std::move(done)](const net::RawAnswer& answer) {
      if (answer.cause != Cause::none) return done({{}, false, answer.cause, redis::clean_text(answer.text)});
      const redis::Value& value = answer.values.front();
      const auto result = redis::read_order_result(value);
      if (result == core::OrderResult::done || result == core::OrderResult::unneeded)
        return done({result, true, Cause::none, {}});
      done({{}, true, redis::cause_of_error(value.text), redis::clean_text(value.text)});
    });
  }

  void write_voters(const core::Voters::Write& write, Done<Written> done) override {
    const Question question = Question().add({"EVAL", redis::kVotersScript.for_node(link_.tag()).text(), "1",
                                              redis::kVotersKey, write.expected, write.text, "operator"});
    send(question, [done = std::move(done), text = write.text](const net::RawAnswer& answer) {
      Written written = written_of(answer);
      written.done = written.done && redis::read_voters(answer.values.front()) == text;
      done(std::move(written));
    });
  }

  void settle_for_ever(core::Micros now, Done<Written> done) override {
    const Millis end = std::chrono::floor<Millis>(now) + core::kSettlesForEver;
    send(Question().add({"SET", redis::kSettlingKey, std::to_string(end.count()), "PX",
                         std::to_string(core::kSettlesForEver.count())}),
         [done = std::move(done)](const net::RawAnswer& answer) { done(written_of(answer)); });
  }

 private:
  static Written written_of(const net::RawAnswer& answer) {
    if (answer.cause != Cause::none) return {};
    const redis::Value& value = answer.values.front();
    return value.type == Type::error ? Written{false, redis::clean_text(value.text)} : Written{true, {}};
  }

  // The time for connecting does not count towards the timeout. A vote must arrive within the node timeout.
  // Here a late answer is still of use, so wait for the longer connect timeout.
  void send(const Question& question, std::function<void(net::RawAnswer)> done) {
    send_question(host_, node_, question, timeout_, std::move(done));
  }
  void send(const std::string& resp, int replies, std::function<void(net::RawAnswer)> done) {
    link_.raw(resp, replies, timeout_, std::move(done));
  }

  net::UvHost& host_;
  const core::Node node_;
  net::RedisNode& link_;
  net::Slot* const slot_;  // null unless the node is a slot of a cluster
  const std::uint32_t database_;
  const bool wants_replica_proof_;
  const std::string prefix_;
  const Millis timeout_;
};

}  // namespace

std::unique_ptr<NodeAdmin> make_redis_admin(net::UvHost& host, core::Node node, const NodeUrl& url,
                                            const ClientOptions& options) {
  return std::make_unique<RedisAdmin>(host, node, url, options);
}

}  // namespace redlock::admin
