// SPDX-License-Identifier: MPL-2.0
#include "net/http/client/switched.h"

#include <optional>
#include <utility>

#include "net/http/client/connect.h"
#include "net/http/client/parser_response.h"
#include "net/http/wire.h"
#include "net/uv/timer.h"

namespace net::http {
namespace {

constexpr std::size_t kHeadBytesMax = 64 * core::limits::kKiB;

core::Error refusal_of(const Response& head, const core::Bytes& text) {
  const auto code = head.status == 404   ? core::Errc::not_found
                    : head.status == 403 ? core::Errc::denied
                                         : core::Errc::rejected;
  return {code, text.empty() ? "HTTP status " + std::to_string(head.status) : std::string(text)};
}

}  // namespace

struct Switching::State {
  uv::Loop& loop;
  uv::HostPort server;
  Outgoing request;
  Options options;
  uv::Done<Switched> done;
  core::Bytes head;     // until it is complete
  core::Bytes refusal;  // the body of an answer that does not switch
  std::optional<ResponseParser> parser;
  std::optional<Connect> connecting;
  std::optional<uv::Timer> limit;
  std::optional<uv::Stream> stream;

  State(uv::Loop& on, uv::HostPort to, Outgoing what, Options how, uv::Done<Switched> told)
      : loop(on), server(std::move(to)), request(std::move(what)), options(how), done(std::move(told)) {}

  void connect() {
    const auto connected = [this](core::Result<uv::Stream> made) {
      made.ok() ? ask(std::move(*made)) : end(std::move(made).error());
    };
    limit.emplace(loop, [this] { end(core::Error{core::Errc::timeout, "no answer in time"}); });
    limit->arm(loop.now() + options.timeout);
    connecting.emplace(loop, server, request, options.timeout, connected);
  }

  void ask(uv::Stream connected) {
    stream.emplace(std::move(connected));
    parser.emplace(ResponseParser::Options{}, [this](core::ByteView piece) {
      refusal.append(piece.substr(0, kHeadBytesMax - std::min(kHeadBytesMax, refusal.size())));
    });
    stream->read(
        [this](core::ByteView bytes) { on_bytes(bytes); },
        [this](const core::Status& status) {
          if (!status.ok()) return end(status.error());
          if (parser->head_complete()) return refuse();
          end(core::Error{core::Errc::unavailable, "the connection was closed before an answer came"});
        });
    core::Bytes out;
    append_head(out, {.method = request.method,
                      .target = request.target,
                      .host = host_header(server),
                      .headers = request.headers,
                      .body_bytes = request.body.size()});
    stream->write(out.append(request.body));
  }

  // The parser gets only the bytes up to the end of the head: it would take what follows for a body.
  void on_bytes(core::ByteView bytes) {
    if (parser->head_complete()) return feed(bytes);
    head.append(bytes);
    const auto found = head.find("\r\n\r\n");
    if (found == core::Bytes::npos && head.size() > kHeadBytesMax)
      return end(core::Error{core::Errc::too_large, "response headers are too large"});
    if (found == core::Bytes::npos) return;
    const auto behind = head.substr(found + 4);
    head.resize(found + 4);
    if (const auto fed = parser->feed(head); !fed.ok()) return end(fed.error());
    head.clear();
    if (!parser->head_complete()) return behind.empty() ? void() : on_bytes(behind);  // it was interim (1xx)
    answer = parser->take_head();
    if (answer.status == 101 || (options.switches_by_200 && answer.status == 200)) return switched(behind);
    if (parser->complete()) return refuse();
    if (!behind.empty()) feed(behind);
  }

  void feed(core::ByteView bytes) {
    const auto fed = parser->feed(bytes);
    if (!fed.ok() || parser->complete()) refuse();
  }

  void switched(core::Bytes behind) {
    auto taken = std::move(*stream);
    stream.reset();
    taken.read([](core::ByteView) {}, [](core::Status) {});
    taken.pause();
    end(Switched{std::move(answer), std::move(taken), std::move(behind)});
  }

  // A proxy's text is a page for browsers.
  void refuse() { end(refusal_of(answer, request.method == Method::connect ? core::Bytes() : refusal)); }

  // Callers return right after this: `done` may destroy this object.
  void end(core::Result<Switched> result) {
    limit.reset();
    connecting.reset();
    stream.reset();
    auto tell = std::exchange(done, nullptr);
    if (tell) tell(std::move(result));
  }

  Response answer;
};

Switching::Switching(uv::Loop& loop, const uv::HostPort& server, Outgoing request, Options options,
                     uv::Done<Switched> done)
    : state_(std::make_unique<State>(loop, server, std::move(request), options, std::move(done))) {
  state_->connect();
}
Switching::~Switching() = default;

}  // namespace net::http
