// SPDX-License-Identifier: MPL-2.0
#include "net/http/server/router.h"

#include <algorithm>
#include <tuple>
#include <utility>

#include "core/base/assert.h"

namespace net::http {
namespace {

// The path as received, still percent-encoded.
std::string_view raw_path(std::string_view target) {
  if (const auto scheme = target.starts_with('/') ? target.npos : target.find("://"); scheme != target.npos) {
    target.remove_prefix(scheme + 3);
    target.remove_prefix(std::min(target.find('/'), target.size()));
  }
  return target.substr(0, target.find('?'));
}

std::string with_query(std::string_view path, const Request& request) {
  auto location = percent_encode(path, true);
  if (const auto question = request.target.find('?'); question != std::string::npos)
    location += request.target.substr(question);
  return location;
}

// Whether a segment of the path is "." or "..". Those sent as "%2E" are not dot segments.
bool has_steps(std::string_view path) {
  if (path.find('.') == std::string_view::npos) return false;
  while (!path.empty()) {
    path.remove_prefix(1);
    const auto part = path.substr(0, path.find('/'));
    if (part == "." || part == "..") return true;
    path.remove_prefix(part.size());
  }
  return false;
}

Response no_such_path() { return Response::text(404, "no such path"); }

std::string names(Methods methods) {
  std::string out;
  for (const auto method : {Method::get, Method::head, Method::post, Method::put, Method::delete_,
                            Method::options, Method::patch})
    if ((methods & bit(method)) != 0) out.append(out.empty() ? "" : ", ").append(to_string(method));
  return out;
}

}  // namespace

void Router::add(std::vector<Entry>& entries, Methods methods, Handler handler) {
  for (const auto& entry : entries) ASSERT((entry.methods & methods) == 0);
  entries.push_back({methods, std::move(handler)});
}

void Router::add(std::string_view path, Methods methods, Handler handler) {
  ASSERT(path.starts_with('/'));
  const auto colon = path.find(':');
  if (colon == std::string_view::npos) return add(fixed_[std::string(path)], methods, std::move(handler));
  const auto before = path.substr(0, colon);
  const auto last = path.rfind(':');
  const auto behind = path.substr(std::min(path.find('/', last), path.size()));
  const auto end = std::min(path.find('/', colon), last);
  const auto inside = path.substr(end, last - end);
  auto place = std::find_if(places_.begin(), places_.end(), [&](const Place& p) {
    return p.before == before && p.inside == inside && p.behind == behind;
  });
  if (place == places_.end())
    place = places_.insert(place, {.before = std::string(before),
                                   .inside = std::string(inside),
                                   .behind = std::string(behind),
                                   .entries = {}});
  add(place->entries, methods, std::move(handler));
}

void Router::call(const std::vector<Entry>& entries, Request&& request, Responder&& responder) {
  Methods all = 0;
  for (const auto& entry : entries) {
    if ((entry.methods & bit(request.method)) != 0)
      return entry.handler(std::move(request), std::move(responder));
    all |= entry.methods;
  }
  auto refusal = Response::text(405, "Invalid method");
  refusal.headers.add("Allow", names(all));
  responder.send(std::move(refusal));
}

// An id may be empty only at the end of the path, and never begins with a slash: "/v1/job//web" is redirected
// to "/v1/job/web".
const Router::Place* Router::find(std::string_view path) const {
  const Place* best = nullptr;
  for (const auto& place : places_) {
    const auto fixed = place.before.size() + place.behind.size();
    if (path.size() < fixed + (place.behind.empty() ? 0 : 1)) continue;
    // Nearly all places differ from the path in one of these two characters.
    if (path[place.before.size() - 1] != place.before.back() ||
        (!place.behind.empty() && path.back() != place.behind.back()))
      continue;
    if (!path.starts_with(place.before) || !path.ends_with(place.behind)) continue;
    if (path.size() > fixed && path[place.before.size()] == '/') continue;
    const auto id = path.substr(place.before.size(), path.size() - fixed);
    if (!place.inside.empty() && id.find(place.inside) == id.npos) continue;
    const auto longer = [&] {
      return std::tuple(place.before.size(), place.behind.size(), place.inside.size()) >
             std::tuple(best->before.size(), best->behind.size(), best->inside.size());
    };
    if (best == nullptr || longer()) best = &place;
  }
  return best;
}

void Router::dispatch(Request request, Responder responder) const {
  if (!request.path.starts_with('/')) return responder.send(no_such_path());
  if (const auto route = fixed_.find(request.path); route != fixed_.end())
    return call(route->second, std::move(request), std::move(responder));
  const auto path = raw_path(request.target);
  if (const auto* const place = has_steps(path) ? nullptr : find(path)) {
    const auto id =
        path.substr(place->before.size(), path.size() - place->before.size() - place->behind.size());
    if (path == request.path && path.find('%') == path.npos)
      request.path.resize(place->before.size() + id.size());
    else
      request.path = place->before + percent_decode(id).value_or("");
    request.rest_at = place->before.size();
    return call(place->entries, std::move(request), std::move(responder));
  }
  if (const auto clean = clean_path(request.path); clean != request.path)
    return responder.send(Response::redirect(301, with_query(clean, request)));
  if (find(request.path + "/") != nullptr)
    return responder.send(Response::redirect(301, with_query(request.path + "/", request)));
  responder.send(no_such_path());
}

}  // namespace net::http
