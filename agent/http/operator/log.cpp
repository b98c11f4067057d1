// SPDX-License-Identifier: MPL-2.0
// /v1/operator/log: the committed entries of this server's log, one line of JSON each.
#include <algorithm>
#include <utility>

#include "agent/gateway_log.h"
#include "agent/http/routes.h"
#include "agent/http/streams.h"
#include "agent/offline/entry_line.h"
#include "core/base/backoff.h"
#include "core/base/fields.h"
#include "core/base/text/integer.h"
#include "core/base/time.h"
#include "core/model/log/event.h"
#include "net/uv/timer.h"

namespace agent::http {
namespace {

using namespace std::chrono_literals;

// How soon a following stream checks for more entries: at first, and after a long time without any.
constexpr core::Duration kNextLookSoon = 50ms;
constexpr core::Duration kNextLookLate = 1s;

struct Wanted {
  core::Index from;
  bool follow = false;
  EntryTypes types;  // empty: all
};

// Kept alive by the connection's on_gone until the stream is over, and by a running read.
class LogStream : public std::enable_shared_from_this<LogStream> {
 public:
  LogStream(const Call& call, Wanted wanted)
      : call_(call),
        loop_(call.api().streams.loop),
        wanted_(std::move(wanted)),
        timer_(loop_, [this] { read(); }) {}

  void begin() {
    call_.responder().on_gone([self = shared_from_this()] { self->timer_.disarm(); });
    read();
  }

 private:
  void read() {
    call_.gateway().read_log(wanted_.from, [self = shared_from_this()](core::Result<LogPage> page) {
      self->on_page(std::move(page));
    });
  }

  void on_page(core::Result<LogPage> page) {
    if (call_.responder().gone()) return;
    auto text = page.ok() ? lines(*page) : core::Result<std::string>(page.error());
    if (!text.ok()) return started_ ? call_.responder().finish() : call_.fail(text.error());
    if (!std::exchange(started_, true)) start();
    const bool room = text->empty() || call_.responder().write(std::move(*text));
    const bool end = page->entries.empty() || wanted_.from > page->committed;
    if (end && !wanted_.follow) return call_.responder().finish();
    if (!room) return call_.responder().on_drained([this] { read(); });
    if (!end) return read();
    if (!page->entries.empty()) idle_.reset();
    timer_.arm(loop_.now() + idle_.next());
  }

  core::Result<std::string> lines(const LogPage& page) {
    std::string out;
    for (const auto& entry : page.entries) {
      TRY(const auto line, entry_line(entry, wanted_.types));
      out += line;
      wanted_.from = entry.id.index.next();
    }
    return out;
  }

  void start() {
    auto head = Response::empty(200);
    head.headers.set("Content-Type", "application/x-ndjson");
    call_.start(std::move(head));
  }

  Call call_;
  net::uv::Loop& loop_;
  Wanted wanted_;
  net::uv::Timer timer_;
  core::Backoff idle_{kNextLookSoon, kNextLookLate};
  bool started_ = false;
};

core::Result<Wanted> wanted_by(const Request& request) {
  Wanted out;
  TRY(out.follow, bool_parameter(request, "follow", false));
  if (const auto from = request.query.get("from")) {
    const auto index = core::parse_integer<std::uint64_t>(*from);
    if (!index)
      return core::Error{core::Errc::invalid, "Invalid from: \"" + std::string(*from) + "\" is not an index"};
    out.from.value = *index;
  }
  std::string_view types = request.query.get("type").value_or("");
  while (!types.empty()) {
    const auto comma = std::min(types.find(','), types.size());
    const auto type = types.substr(0, comma);
    if (!is_entry_type(type))
      return core::Error{core::Errc::invalid,
                         "Invalid type: there is no event \"" + std::string(type) + "\""};
    out.types.emplace(type);
    types.remove_prefix(std::min(comma + 1, types.size()));
  }
  return out;
}

}  // namespace

core::Status operator_log(const Call& call) {
  TRY(auto wanted, wanted_by(call.request()));
  std::make_shared<LogStream>(call, std::move(wanted))->begin();
  return core::ok_status();
}

}  // namespace agent::http
