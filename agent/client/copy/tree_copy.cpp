// SPDX-License-Identifier: MPL-2.0
#include "agent/client/copy/tree_copy.h"

#include "net/http/target.h"

namespace agent::client::copy {
namespace {

using core::Errc;

// The source may have to list millions of files, or write a large one out.
constexpr core::Duration kListedWithin = std::chrono::minutes(15), kReadWithin = std::chrono::minutes(2);

// Only the answers of an agent that has passed the probe say whether another attempt can help.
core::Error refusal_of_source(const net::http::Response& answer, bool probed) {
  const auto code = answer.status == 429             ? Errc::busy
                    : probed && answer.status == 413 ? Errc::too_large
                    : probed && answer.status == 501 ? Errc::unsupported
                    : probed                         ? Errc::io
                                                     : Errc::unavailable;
  return {code, "the source: " + answer.body.text().substr(0, core::limits::kVolumeErrorBytesMax)};
}

}  // namespace

template <class Work, class Then>
void TreeCopy::on_disk(Work work, Then then) {
  const auto submitted =
      disk_.submit([receiver = pass_.receiver, work = std::move(work)] { return work(*receiver); },
                   lifetime_.guard([this, then](auto result) {
                     result.ok() ? then(std::move(*result)) : done_(result.error());
                   }));
  if (!submitted.ok()) done_(submitted.error());
}

TreeCopy::TreeCopy(net::uv::Loop& loop, ServerLink& link, net::uv::Worker& disk, Pass pass,
                   net::uv::Done<std::uint64_t> done)
    : disk_(disk),
      pass_(std::move(pass)),
      number_(static_cast<std::uint64_t>(loop.wall().ns)),
      done_(std::move(done)),
      port_(loop, link, pass_.peer, pass_.through_servers) {
  ask({.kind = Request::Kind::probe}, [this](const core::Bytes& echo) {
    if (echo != pass_.id)
      return done_(core::Error{Errc::unavailable, "another program answers at the source's address"});
    on_disk([](TreeReceiver& receiver) { return receiver.begin(); }, [this](core::Unit) { scan({}); });
  });
}

void TreeCopy::ask(Request request, Answered then) {
  const auto kind = request.kind;
  request.pass = number_;
  request.last = pass_.last;
  net::http::Outgoing out;
  out.method = net::http::Method::put;
  out.target = std::string(kCopyPath) + net::http::percent_encode(pass_.id);
  out.headers.set("Content-Type", "application/octet-stream");
  out.body = encode(request);
  if (kind == Request::Kind::scan || kind == Request::Kind::read)
    out.timeout = kind == Request::Kind::scan ? kListedWithin : kReadWithin;
  else
    out.timeout = PeerPort::kAnswersWithin * (pass_.through_servers ? 5 : 1);
  port_.send(std::move(out), lifetime_.guard([this, kind, then](core::Result<net::http::Response> answer) {
    if (kind == Request::Kind::end) return then({});  // it only frees the source's memory
    if (!answer.ok()) return done_(core::Error{Errc::unavailable, "the source: " + answer.error().detail});
    if (answer->status != 200) return done_(refusal_of_source(*answer, kind != Request::Kind::probe));
    then(answer->body.text());
  }));
}

void TreeCopy::scan(Position at) {
  ask({.kind = Request::Kind::scan, .roots = pass_.receiver->roots(), .at = at}, [this](core::Bytes batch) {
    on_disk([batch = std::move(batch)](TreeReceiver& receiver) { return receiver.take(batch); },
            [this](TreeReceiver::Wanted wanted) {
              wanted_ = std::move(wanted);
              reads_done_ = 0;
              read_next();
            });
  });
}

void TreeCopy::read_next() {
  if (reads_done_ == wanted_.reads.size()) return wanted_.next ? scan(*wanted_.next) : finish();
  const auto& ranges = wanted_.reads[reads_done_++];
  ask({.kind = Request::Kind::read, .ranges = ranges}, [this, ranges](core::Bytes data) {
    on_disk([ranges, data = std::move(data)](TreeReceiver& receiver) { return receiver.write(ranges, data); },
            [this](std::uint64_t bytes) {
              bytes_ += bytes;
              read_next();
            });
  });
}

void TreeCopy::finish() {
  on_disk([last = pass_.last](TreeReceiver& receiver) { return receiver.finish(last); },
          [this](core::Unit) {
            if (!pass_.last) return done_(bytes_);
            ask({.kind = Request::Kind::end}, [this](const core::Bytes&) { done_(bytes_); });
          });
}

}  // namespace agent::client::copy
