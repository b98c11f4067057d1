// SPDX-License-Identifier: MPL-2.0
#include "agent/http/web.h"

#include <array>
#include <memory>
#include <string>
#include <string_view>
#include <utility>

#include "core/base/digests/digest.h"
#include "net/http/zip.h"

// Compressed files, from agent/ui/files.S.
extern "C" const char ui_index_html[], ui_index_html_end[], ui_app_js[], ui_app_js_end[], ui_app_css[],
    ui_app_css_end[], ui_editor_js[], ui_editor_js_end[], ui_editor_css[], ui_editor_css_end[], ui_icon_svg[],
    ui_icon_svg_end[];

namespace agent::http {
namespace {

struct WebFile {
  std::string_view name, type;
  net::uv::SharedBytes gzip;
  std::string etag;
};

WebFile web_file(std::string_view name, std::string_view type, const char* begin, const char* end) {
  auto bytes = std::make_shared<const core::Bytes>(begin, end);
  auto etag = '"' + core::to_hex(core::digest({*bytes})) + '"';
  return {.name = name, .type = type, .gzip = std::move(bytes), .etag = std::move(etag)};
}

// The first one is the page itself. It answers every path that is not a file: the page shows what the path
// names.
using WebFiles = std::array<WebFile, 6>;
WebFiles web_files() {
  return {web_file("index.html", "text/html; charset=utf-8", ui_index_html, ui_index_html_end),
          web_file("app.js", "text/javascript; charset=utf-8", ui_app_js, ui_app_js_end),
          web_file("app.css", "text/css; charset=utf-8", ui_app_css, ui_app_css_end),
          web_file("editor.js", "text/javascript; charset=utf-8", ui_editor_js, ui_editor_js_end),
          web_file("editor.css", "text/css; charset=utf-8", ui_editor_css, ui_editor_css_end),
          web_file("icon.svg", "image/svg+xml", ui_icon_svg, ui_icon_svg_end)};
}

// The pages load nothing from elsewhere, run no script but these, and cannot be framed: what users
// wrote into jobs and logs cannot become code.
constexpr std::string_view kPolicy =
    "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'; connect-src 'self'; "
    "base-uri 'none'; form-action 'none'; frame-ancestors 'none'";

void send_file(const Call& call, const WebFile& file) {
  const bool known =
      call.request().headers.find("If-None-Match").value_or("").find(file.etag) != std::string_view::npos;
  auto response = Response::empty(known ? 304 : 200);
  response.headers.set("ETag", file.etag);
  response.headers.set("Cache-Control", "no-cache");
  response.headers.set("Content-Security-Policy", kPolicy);
  response.headers.set("Referrer-Policy", "no-referrer");
  response.headers.set("X-Content-Type-Options", "nosniff");
  if (!known) {
    response.headers.set("Content-Type", file.type);
    response.headers.set("Vary", "Accept-Encoding");
    if (net::http::accepts_gzip(call.request().headers.find("Accept-Encoding").value_or(""))) {
      response.headers.set("Content-Encoding", "gzip");
      response.body = net::http::Body(file.gzip);
    } else if (auto plain = net::http::gunzip(*file.gzip); plain.ok()) {
      response.body = net::http::Body(std::move(*plain));
    }
  }
  call.send(std::move(response));
}

}  // namespace

void add_web_pages(net::http::Router& router, const Api& api) {
  const auto files = std::make_shared<const WebFiles>(web_files());
  router.add("/ui/:path", net::http::kGet, [&api, files](Request request, Responder responder) {
    const Call call(api, std::move(request), std::move(responder));
    const auto* found = files->data();
    for (const auto& file : *files)
      if (file.name == call.id()) found = &file;
    send_file(call, *found);
  });
  router.add("/", net::http::kGet, [&api](Request request, Responder responder) {
    // With the query: `nomad ui -authenticate` of other releases opens this address with a secret in it.
    const auto query = request.target.find('?');
    const auto page = "/ui/" + (query == request.target.npos ? "" : request.target.substr(query));
    Call(api, std::move(request), std::move(responder)).send(Response::redirect(307, page));
  });
}

}  // namespace agent::http
