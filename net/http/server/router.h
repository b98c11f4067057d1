// SPDX-License-Identifier: MPL-2.0
// Maps method and path to a handler. A route's path is fixed, or contains one ":id", which matches everything
// between the text before and the text after it: "/v1/job/:id/summary". Ids may contain slashes, so of
// several matching routes the one with the longest fixed text wins. "/v1/job/:id/versions/:tag/tag" has two:
// its id is "ID/versions/TAG". A slash sent as %2F belongs to the id and
// never separates segments. The handler finds the id, and nothing after it, in Request::rest().
//
// The router itself answers 404 "no such path" for an unknown path; 405 "Invalid method" for a method that
// the path does not have; and 301 to the cleaned path for "//" and "..", or to "/v1/job/" for "/v1/job".
#pragma once

#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "net/http/server/server.h"

namespace net::http {

// A set of methods: one bit each.
using Methods = unsigned;
constexpr Methods bit(Method method) { return 1u << static_cast<unsigned>(method); }
inline constexpr Methods kGet = bit(Method::get);
inline constexpr Methods kPut = bit(Method::put);
inline constexpr Methods kWrite = bit(Method::put) | bit(Method::post);
inline constexpr Methods kDelete = bit(Method::delete_);
inline constexpr Methods kAny = ~0u;

class Router {
 public:
  // REQUIRES: a path that starts with '/', and no earlier route for the same path and method.
  void add(std::string_view path, Methods methods, Handler handler);

  void dispatch(Request request, Responder responder) const;

 private:
  struct Entry {
    Methods methods;
    Handler handler;
  };
  struct Place {                         // a path with an id in it
    std::string before, inside, behind;  // `inside`: text that the id has in it
    std::vector<Entry> entries;
  };

  static void add(std::vector<Entry>& entries, Methods methods, Handler handler);
  static void call(const std::vector<Entry>& entries, Request&& request, Responder&& responder);
  const Place* find(std::string_view path) const;

  std::map<std::string, std::vector<Entry>, std::less<>> fixed_;
  std::vector<Place> places_;
};

}  // namespace net::http
