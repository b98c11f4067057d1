// SPDX-License-Identifier: MPL-2.0
#include "core/client/disks/disk_copy.h"

#include "core/model/alloc/hand_over.h"

namespace core::client {
namespace {

constexpr Duration kDiskLookAgain = 300ms;
// Then the servers are asked again. After a restore the previous allocation may stay, and wait for the end of
// the one that asks here.
constexpr Duration kDiskPatience = 5s;

}  // namespace

DiskCopy::Output DiskCopy::step(const Input& input, Now now) {
  if (std::holds_alternative<Begin>(input)) {
    patience_ends_ = now.at + kDiskPatience;
    outbox_.call(last_ = Locate{});
  } else if (const auto* reply = std::get_if<Replied>(&input)) {
    if (std::holds_alternative<Ask>(last_))
      on_asked(reply->as<Asked>(), now.at);
    else if (!reply->result.ok())
      fail(reply->result.error());
    else if (std::holds_alternative<Locate>(last_))
      on_located(reply->as<Located>().value());
    else
      end_ = ok_status();
  } else if (ask_at_ && *ask_at_ <= now.at) {
    ask();
  }
  return {outbox_.take(), std::exchange(end_, std::nullopt)};
}

void DiskCopy::on_located(Located located) {
  if (located == Located::gone)
    end_ = Error{Errc::not_found, model::kDataNodeGone};
  else if (located == Located::unknown)
    fail({Errc::unavailable, "the server does not know this allocation yet"});
  else
    ask();
}

void DiskCopy::ask() {
  ask_at_.reset();
  outbox_.call(last_ = Ask{through_servers_});
}

void DiskCopy::on_asked(const Result<Asked>& asked, Instant now) {
  using enum Asked::Answer;
  const bool reached = asked.ok() && (asked->answer == ready || asked->answer == running);
  if (!reached && !std::exchange(through_servers_, true)) return ask();
  if (!asked.ok()) return ask_again(asked.error(), now);
  if (asked->answer == running) return ask_again({Errc::unavailable, "its tasks are still running"}, now);
  if (asked->answer == refused) return fail({Errc::unavailable, asked->text});
  if (asked->answer == gone)
    end_ = Error{Errc::not_found, "its node no longer has it"};
  else
    outbox_.call(last_ = Fetch{through_servers_});
}

void DiskCopy::ask_again(const Error& why, Instant now) {
  if (now >= patience_ends_) return fail(why);
  ask_at_ = now + kDiskLookAgain;
}

// A missing file or connection does not show that the data is gone.
void DiskCopy::fail(const Error& why) { end_ = Error{Errc::unavailable, why.detail}; }

}  // namespace core::client
