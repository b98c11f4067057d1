// SPDX-License-Identifier: MPL-2.0
// Has a server apply its log again, and compares the digests: with what it has stored, or with another
// server's.
#include "cli/common/history_answers.h"

namespace cli {
namespace {

constexpr std::string_view kReplayFailing = "Error replaying the log";

struct Digests {
  core::Index index;
  std::string log, state, stored;
  bool same_as(const Digests& other) const { return log == other.log && state == other.state; }
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Index", &Digests::index);
    visit("LogDigest", &Digests::log);
    visit("StateDigest", &Digests::state);
    visit("StoredDigest", &Digests::stored);
  }
};

// Each server speaks for itself, also without a leader.
template <class T>
core::Result<T> of_server(const Call& call, const Api& api, std::string_view path,
                          Api::Parameters parameters = {}) {
  parameters.emplace_back("stale", "true");
  const auto reply = api.get(path, std::move(parameters));
  if (!reply.ok()) return core::within(kReplayFailing, reply.error());
  return call.shown<T>(kReplayFailing, reply->body.root());
}

core::Result<bool> verify_stored(const Call& call) {
  TRY(const auto reach, of_server<HistoryReach>(call, call.api, "/v1/history"));
  for (auto after = reach.begins; after < reach.ends;) {
    TRY(const auto found,
        of_server<Digests>(call, call.api, "/v1/operator/replay", {{"verify_after", to_string(after)}}));
    if (found.index <= after) break;
    const auto stretch = "Entries " + to_string(after.next()) + " to " + to_string(found.index) +
                         " give the state " + found.state;
    if (!found.stored.empty() && found.stored != found.state)
      return call.say(stretch + ", but " + found.stored + " is stored"), false;
    call.say(stretch +
             (found.stored.empty() ? "; an earlier release stored it in another form" : ", as stored"));
    after = found.index;
  }
  return true;
}

// Replays begin at a snapshot, so they do not show what differs in a server's database alone.
core::Result<bool> database_is_replayed(const Call& call, const Api& server, core::Index end) {
  TRY(const auto found,
      of_server<Digests>(call, server, "/v1/operator/replay", {{"verify_after", to_string(end)}}));
  if (found.stored.empty() || found.stored == found.state) return true;
  call.say(server.address() + " has stored the state " + found.stored + " at entry " +
           to_string(found.index) + ", but the log gives " + found.state);
  return false;
}

// The log's digest covers all entries before, so servers that differ at one entry differ at all later ones.
core::Result<bool> compare_with(const Call& call, const Api& other) {
  TRY(const auto own, of_server<HistoryReach>(call, call.api, "/v1/history"));
  TRY(const auto theirs, of_server<HistoryReach>(call, other, "/v1/history"));
  auto low = std::max(own.begins, theirs.begins), high = std::min(own.ends, theirs.ends);
  if (low > high)
    return core::invalid("Cannot compare: the retained logs of the two servers have no entry in common");
  const auto agree_at = [&](core::Index index) -> core::Result<bool> {
    TRY(const auto here,
        of_server<Digests>(call, call.api, "/v1/operator/replay", {{"at", to_string(index)}}));
    TRY(const auto there, of_server<Digests>(call, other, "/v1/operator/replay", {{"at", to_string(index)}}));
    return here.same_as(there);
  };
  TRY(const bool same, agree_at(high));
  if (same) {
    TRY(const bool here, database_is_replayed(call, call.api, own.ends));
    TRY(const bool there, database_is_replayed(call, other, theirs.ends));
    if (here && there)
      call.say(other.address() + " has the same log and the same state up to entry " + to_string(high));
    return here && there;
  }
  const auto oldest = low;
  while (low < high) {
    const core::Index middle{low.value + (high.value - low.value) / 2};
    TRY(const bool agree, agree_at(middle));
    agree ? low = middle.next() : high = middle;
  }
  call.say(other.address() + " differs from entry " + to_string(low) + " on" +
           (low == oldest ? ", or an earlier one" : ""));
  return false;
}

core::Result<int> operator_replay(Call& call) {
  if (!call.has("verify") && !call.has("against")) {
    TRY(const auto found, of_server<Digests>(call, call.api, "/v1/operator/replay"));
    call.out(call.key_values(
        {{"Index", to_string(found.index)}, {"Log digest", found.log}, {"State digest", found.state}}));
    return 0;
  }
  if (call.looks_back()) return call.misused("-at cannot be combined with -verify or -against");
  bool sound = true;
  if (call.has("verify")) {
    TRY(sound, verify_stored(call));
  }
  for (const auto& address : call.all("against")) {
    TRY(const bool same, compare_with(call, call.api.at(address)));
    sound = sound && same;
  }
  return sound ? 0 : 2;
}

}  // namespace

Commands operator_replay_commands() {
  return {{{"operator replay",
            "Replays a server's Raft log and compares the digests",
            {},
            {flag("verify",
                  "Replay the whole retained log, and compare with each snapshot and with the database."),
             option("against", "url", "Compare the digests with those of this server; may be repeated.")},
            "Replays a server's Raft log on a copy of its state, and prints the digests of the log and the "
            "state. The server keeps serving requests. The command needs a management token. The exit code "
            "is 2 if -verify or -against finds digests that differ."},
           operator_replay}};
}

}  // namespace cli
