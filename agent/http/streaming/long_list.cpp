// SPDX-License-Identifier: MPL-2.0
#include "agent/http/streaming/long_list.h"

#include <algorithm>
#include <memory>
#include <optional>
#include <utility>

#include "agent/http/blocking.h"
#include "agent/http/streams.h"
#include "core/base/limits.h"
#include "net/http/zip.h"

namespace agent::http {
namespace {

using core::server::QueryAnswer;

constexpr std::uint64_t kRowsInPiece = 400;
// Whole allocations contain their job, which may have megabytes. So their first page is short, and the size
// of each page follows from the bytes of the one before.
constexpr std::uint64_t kWholeRowsInFirstPiece = 16;
constexpr std::uint64_t kWholePieceBytes = core::limits::kMiB;
// The heap takes blocks of 256 KiB and more from the system each time, which costs as much as encoding them.
constexpr std::uint64_t kPieceBytes = 160 * core::limits::kKiB;

// Reads the next page while the client receives a piece. Kept by the query or the compression under way, and
// by Streams while it waits for the client.
class LongList : public std::enable_shared_from_this<LongList> {
 public:
  LongList(const Call& call, core::server::Query query) : call_(call), query_(std::move(query)) {}

  void read() {
    call_.gateway().query(query_, [self = shared_from_this()](const core::Result<QueryAnswer>& page) {
      if (self->query_.next_token.empty()) return self->begin(page);
      if (page.ok()) self->send(*page, ',');
    });
  }

 private:
  void begin(const core::Result<QueryAnswer>& page) {
    if (!page.ok()) return call_.fail(page.error());
    if (page->next_token.empty()) return call_.answer(*page, "", nullptr, starts_at_zero(query_));
    auto head = Response::json(core::Bytes());
    add_meta(head.headers, *page);
    if (net::http::accepts_gzip(call_.request().headers.find("Accept-Encoding").value_or(""))) {
      head.headers.set("Content-Encoding", "gzip");
      gzip_ = std::make_shared<net::http::Gzip>();
    }
    call_.start(std::move(head));
    const auto go_on = [weak = weak_from_this()] {
      if (const auto self = weak.lock()) self->resume();
    };
    call_.responder().on_drained(go_on);
    call_.responder().on_gone(go_on);
    query_.min_index = 0;
    query_.cancellation = nullptr;
    query_.stale = page->state != nullptr || query_.stale;
    query_.state = page->state;
    send(*page, '[');
  }

  void send(const QueryAnswer& page, char opening) {
    query_.next_token = page.next_token;
    const auto bytes = query_.is<cs::ListNodeAllocs>() ? kWholePieceBytes : kPieceBytes;
    query_.per_page = std::clamp<std::uint64_t>(query_.per_page * bytes / page.json->size(), 1,
                                                std::min(2 * query_.per_page, kRowsInPiece));
    const bool last = page.next_token.empty();
    core::Bytes piece = *page.json;
    piece.front() = piece == "[]" ? ' ' : opening;
    if (!last) piece.pop_back();
    if (!gzip_) return write(std::move(piece));
    static_cast<void>(call_.api().streams.compressor.submit(
        [gzip = gzip_, piece = std::move(piece), last] { return gzip->add(piece, last); },
        [self = shared_from_this()](core::Result<core::Bytes> compressed) {
          if (compressed.ok()) self->write(std::move(*compressed));
        }));
  }

  void write(core::Bytes piece) {
    const auto& responder = call_.responder();
    if (responder.gone()) return;
    if (full_) {
      held_ = std::move(piece);
      return call_.api().streams.keep(shared_from_this());
    }
    full_ = !piece.empty() && !responder.write(std::move(piece));
    query_.next_token.empty() ? responder.finish() : read();
  }

  void resume() {
    full_ = false;
    if (!held_) return;
    call_.api().streams.drop(this);
    write(*std::exchange(held_, std::nullopt));
  }

  Call call_;
  core::server::Query query_;              // for the next page
  std::shared_ptr<net::http::Gzip> gzip_;  // null: not compressed; shared with the job on the thread
  bool full_ = false;                      // the client has not read the last piece yet
  std::optional<core::Bytes> held_;        // the next one, which waits for that
};

}  // namespace

void read_long_list(const Call& call, core::server::Query query) {
  const bool whole = query.per_page == 0 && query.next_token.empty() && !query.reverse;
  if (!whole || pretty(call.request()) || call.old_client() || call.request().query.has("at") ||
      call.api().streams.crowded())
    return call.read(std::move(query), "");
  query.per_page = query.is<cs::ListNodeAllocs>() ? kWholeRowsInFirstPiece : kRowsInPiece;
  end_with_client(call.responder(), query);
  std::make_shared<LongList>(call, std::move(query))->read();
}

}  // namespace agent::http
